import { once } from 'node:events';
import { appendFile, readFile, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { type Client, createClient } from '@lic/client';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { lic } from '@lic/command/src/testing/lic.ts';
import { slowProfile } from '@lic/support/patient-profile';
import { hasProxies } from '@lic/support/proxy-programs';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { describe, expect, it, onTestFinished } from 'vitest';
import { only, type RunningHaproxy, startManualHaproxy, writeCertificates } from './haproxy.ts';
import { named } from './page.ts';

/** Changes that give the configuration in the manual of 0.4.0, which sites still have. */
const asReleased = { 'verify none': 'ca-file /etc/lic-proxy/servers.pem', ' on-marked-down shutdown-sessions': '' };

/** A product that reaches nothing but the proxy. */
function productBehind({ products }: RunningHaproxy, vendorKey: string): Client {
  const transports = [tls({ proxy: only(products, '127.0.0.7') })];
  const identity = { user: 'ann', host: 'desk' };
  return createClient({ servers: [`tls://127.0.0.1:${products}`], transports, vendorKey, identity });
}

async function checkOutBehind(proxy: RunningHaproxy, { vendorKey }: InProcessTriad): Promise<void> {
  await using product = productBehind(proxy, vendorKey);
  expect(await product.checkout('compare')).toMatchObject({ holds: true });
}

async function startTriad(): Promise<InProcessTriad> {
  const features = [{ name: 'compare', version: '1.0', count: 5 }];
  const settings = { lease: '10s', failback: 'auto', profile: slowProfile, failbackAfter: '8s' } as const;
  const triad = await InProcessTriad.start(features, { ...settings, trustedProxies: ['127.0.0.1'] }, { tls: true });
  await writeCertificates(
    triad.folder,
    triad.ranks.map((rank) => triad.at(rank, 'data')),
  );
  return triad;
}

const startBefore = (triad: InProcessTriad, changes = {}) =>
  startManualHaproxy(
    triad.folder,
    triad.ranks.map((rank) => triad.port(rank)),
    changes,
  );

/** The commands that `lic status` advises for refused certificates. */
async function advisedCommands(triad: InProcessTriad): Promise<readonly string[]> {
  const { stdout } = await triad.lic('status');
  expect(stdout).toContain('compare');
  return [...stdout.matchAll(/`([^`]+)`.*\(PROXY_REFUSES_CERTIFICATE\)$/gm)].map(([, command = '']) => command);
}

function untilAdvised(triad: InProcessTriad, count: number): Promise<readonly string[]> {
  return until(`${count} refused certificates`, async () => {
    const commands = await advisedCommands(triad);
    return commands.length === count && commands;
  });
}

describe.skipIf(!hasProxies)('behind HAProxy (needs haproxy)', { timeout: 180_000 }, () => {
  it('products keep their seats when the leader freezes, and the proxy ends its connections', async () => {
    const features = [{ name: 'compare', version: '1.0', count: 20, leaseSeconds: 30 }];
    await using triad = await TriadUnderTest.startWithTls(features, [
      'trustedProxies=["127.0.0.1"]',
      'failback=sticky',
      'profile=lan',
    ]);
    await using directory = await TemporaryDirectory.make();
    await writeCertificates(
      directory,
      triad.servers.map(({ name }) => triad.dataOf(name)),
    );
    const ports = triad.servers.map(({ rank }) => triad.basePort + 10 * (rank - 1));
    await using released = await startManualHaproxy(directory, ports, asReleased);
    await using current = await startManualHaproxy(directory, ports);
    await triad.healthyLeader();
    await Promise.all([released.checks(), current.checks()]);

    const outcomes: Promise<string>[] = [];
    const products = Array.from({ length: 15 }, () => productBehind(released, triad.vendorKey));
    for (const product of products) {
      onTestFinished(() => product.close());
      const grant = await product.checkout('compare');
      outcomes.push(
        new Promise((resolve) => {
          for (const event of ['resumed', 'lost'] as const) grant.on(event, () => resolve(event));
        }),
      );
    }
    const leader = await triad.healthyLeader();
    // A released client waits for a minute on such a connection.
    const waiting = connect(current.products, '127.0.0.1').on('error', () => {});
    await once(waiting.resume(), 'connect');
    triad.pauseServer(leader);
    try {
      // These notice the freeze long before HAProxy does, so their next connection leads to the frozen server.
      const checkouts = Promise.allSettled(products.slice(0, 5).map((product) => product.checkout('compare')));
      expect(await Promise.all(outcomes)).toEqual(outcomes.map(() => 'resumed'));
      expect((await checkouts).filter(({ status }) => status === 'rejected')).toEqual([]);
      await until('HAProxy to end the connection', () => waiting.closed, { boundMs: 20_000 });
    } finally {
      waiting.destroy();
      triad.resumeServer(leader);
    }
  });

  it('checkouts go on after the disk of the primary was replaced, and status says what to pin', async () => {
    await using triad = await startTriad();
    {
      await using proxy = await startBefore(triad, asReleased);
      await triad.stop(1);
      await rm(triad.at(1, 'data'), { recursive: true });
      await triad.start(1);
      await triad.inSync();
      const [command = ''] = await untilAdvised(triad, 1);
      // For a second after a declined failback, the leader does not ask that server again.
      await until('the refusal of a transfer', async () =>
        (await triad.lic('transfer', 'lic1')).stderr.includes('a proxy rejects its certificate'),
      );
      await checkOutBehind(proxy, triad);

      const printed = await outputOf(['sh', '-c', command], '/');
      expect(printed).not.toContain('PRIVATE KEY');
      await appendFile(triad.folder.at('servers.pem'), `${printed}\n`);
    }
    await using reloaded = await startBefore(triad, asReleased);
    await untilAdvised(triad, 0);
    await triad.until('the failback', ({ inControl }) => inControl === 1);
    await checkOutBehind(reloaded, triad);
  });

  it('checkouts go on after a restore, and status names each new certificate', async () => {
    await using triad = await startTriad();
    await using proxy = await startBefore(triad);
    const backup = triad.folder.at('backup.gz');
    expect(await triad.lic('backup', backup)).toMatchObject({ code: 0 });
    expect(gunzipSync(await readFile(backup)).toString()).not.toContain('PRIVATE KEY');
    await triad.stopAll();
    for (const rank of triad.ranks) await rm(triad.at(rank, 'data'), { recursive: true });
    expect(await lic('restore', backup, '-c', triad.at(1, 'config.yaml'), '--yes')).toMatchObject({ code: 0 });
    for (const rank of triad.ranks) await triad.start(rank);
    await triad.inSync();
    await checkOutBehind(proxy, triad);
    expect(await untilAdvised(triad, 3)).toEqual(
      triad.ranks.map((rank) => named('openssl x509 -in DATA/tls.pem').replace('DATA', triad.at(rank, 'data'))),
    );
  });
});
