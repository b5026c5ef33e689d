// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { PostgresStore } from '@lic/office-postgres';
import { LicProcess } from '@lic/support/lic-process';
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { hasProxies, startProxy, withValues } from '@lic/support/proxy-programs';
import { inRepository } from '@lic/support/repository';
import { until } from '@lic/support/waiting';
import { Office, Sales } from '@lic/vendor';
import { expect, it } from 'vitest';
import { freePorts, writeCertificates } from '../operations/haproxy.ts';
import { BusyVendor } from './busy-vendor.ts';
import { ServedOffice } from './served-office.ts';

const guide = readFileSync(inRepository('docs/sell/service.md'), 'utf8');
/** The guide's bound for the repeat of a failed request, from the promotion. */
const recoveryMsMax = 5_000;

/** Starts `lic office serve` on a database, with the key and the secret of the directory that was moved there. */
async function serve({ folder }: ServedOffice, database: string) {
  const files = ['-k', folder.at('vendor.key'), '--secret', folder.at('office/office.secret')];
  const ports = ['--listen', '127.0.0.1:0', '--staff-listen', '127.0.0.1:0'];
  const service = new LicProcess('office', 'serve', '--office', database, ...files, ...ports, '--json');
  const { url, staffUrl } = JSON.parse(await service.line('"ready"'));
  return Object.assign(service, { port: new URL(url).port, staffPort: new URL(staffUrl).port });
}

/** Starts the guide's HAProxy before two services. */
async function balance({ folder: directory }: ServedOffice, services: readonly Awaited<ReturnType<typeof serve>>[]) {
  const [{ products: port, browsers: staffPort }, ca] = [await freePorts(), await writeCertificates(directory, [])];
  writeFileSync(directory.at('ca.pem'), ca);
  const servers = services.flatMap((one, at) => [
    [`office${at + 1}:8080`, `127.0.0.1:${one.port}`],
    [`office${at + 1}:8081 port 8080`, `127.0.0.1:${one.staffPort} port ${one.port}`],
  ]);
  const config = withValues(/```haproxy\n(.*?)```/s.exec(guide)?.[1] ?? '', {
    ...Object.fromEntries(servers),
    'bind :443': `bind 127.0.0.1:${port}`,
    'bind :8443': `bind 127.0.0.1:${staffPort}`,
    '/etc/lic-proxy': directory.path,
  });
  const proxy = await startProxy('haproxy', { directory, config, port: staffPort });
  return { ...proxy, ca, url: `https://127.0.0.1:${port}`, staffUrl: `https://127.0.0.1:${staffPort}` };
}

it('two services on PostgreSQL lose no answered change when a service and then the primary are killed', {
  timeout: 300_000,
}, async ({ skip }) => {
  skip(whyNoPostgres !== undefined || !hasProxies, whyNoPostgres ?? 'needs HAProxy');
  await using cluster = await PostgresCluster.start();
  const standby = await cluster.addStandby();
  const database = await cluster.createDatabase();
  await using served = await ServedOffice.make();
  const outputOf = async (command: string): Promise<string> => {
    const { code, stdout, stderr } = await served.lic(command);
    expect(code, stderr).toBe(0);
    return stdout.trim();
  };
  await served.writeCatalog({ activation: { earlyMoves: 1 } });
  await served.sell('regular');
  const [shopToken, token] = [await outputOf('office shop-token'), await outputOf('office staff add ann --role sales')];
  await outputOf(`office copy ${served.folder.at('office')} ${database} --move`);
  await using first = await serve(served, database);
  await using second = await serve(served, database);
  await using proxy = await balance(served, [first, second]);
  const clerk = {
    LIC_OFFICE: proxy.staffUrl,
    LIC_OFFICE_TOKEN: token,
    NODE_EXTRA_CA_CERTS: served.folder.at('ca.pem'),
  };

  const vendor = new BusyVendor({ ...proxy, shopToken, clerk });
  let promotedAtMs: number;
  {
    await using _ = vendor;
    await vendor.progress();
    expect(vendor.failures).toBe(0);
    await first.stop('SIGKILL');
    await vendor.progress();
    await cluster.primary.kill();
    const failures = vendor.failures;
    await until('requests fail without a primary', () => vendor.failures >= failures + 10);
    await standby.promote();
    promotedAtMs = performance.now();
    await vendor.progress();
  }
  const recoveryMs = Math.round(vendor.recoveredAtMs - promotedAtMs);
  process.stdout.write(`${JSON.stringify({ ...vendor.rounds, failures: vendor.failures, recoveryMs })}\n`);
  expect(recoveryMs).toBeLessThan(recoveryMsMax);

  await using store = new PostgresStore(database);
  const office = new Office(store, { secret: served.folder.at('office/office.secret') });
  const sales = new Sales(office);
  for (const { customer, key, signed, active } of vendor.desktops) {
    const { products, machines, needsApproval } = await sales.sale(customer);
    expect([await sales.key(customer), products, needsApproval]).toEqual([key, 'studio=2', false]);
    expect(signed.size, 'the machines sold plus one early move').toBe(3);
    expect(new Set(machines.map(({ hostId }) => hostId))).toEqual(signed);
    expect(new Set(machines.flatMap(({ hostId, isReleased }) => (isReleased ? [] : hostId)))).toEqual(active);
  }
  for (const [customer, licensed] of vendor.servers) {
    expect(licensed, 'one pool for one key').toHaveLength(1);
    expect((await sales.sale(customer)).servers.map(({ key }) => key)).toEqual(licensed);
  }
  expect((await sales.sale('regular')).products).toBe(`studio=${1 + vendor.rounds.clerk}`);
});
