import { createClient } from '@lic/client/node';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { LicProcess } from '@lic/support/lic-process';
import { PostgresCluster, postgresPassword, whyNoPostgres } from '@lic/support/postgres';
import { runLic } from '@lic/support/run-lic';
import { tls } from '@lic/transport-tcp';
import { describe, expect, it } from 'vitest';

describe.skipIf(whyNoPostgres !== undefined)(`lic hosting serve on PostgreSQL (${whyNoPostgres ?? 'real'})`, () => {
  it("keeps a seat across a restart in an office's database, and never prints the password", async () => {
    await using cluster = await PostgresCluster.start();
    await using vendor = await HostingVendor.withoutHosting([{ name: 'compare', version: '1' }]);
    const url = await cluster.createDatabase();
    const key = await vendor.sell('example', '1y');
    expect(await runLic(['office', 'copy', vendor.office, url])).toMatchObject({ code: 0 });
    const files = ['--office-url', vendor.officeUrl, '--secret', vendor.directory.at('hosting.secret')];
    const serve = (data: string, listen = '127.0.0.1:0') => [
      ...['hosting', 'serve', ...files],
      ...['--data', data, '--listen', listen, '--json'],
    ];

    await using first = new LicProcess(...serve(url));
    const { address } = JSON.parse(await first.line('"ready"'));
    const { access } = await vendor.redeem(key);
    const options = { vendorKey: vendor.vendorKey, transports: [tls()], servers: [address], access };
    await using holder = createClient(options);
    const grant = await holder.checkout('compare');
    const outcome = new Promise((resolve) => {
      for (const type of ['resumed', 'lost', 'ended'] as const) grant.on(type, resolve);
    });
    await first.stop('SIGTERM');

    // The next process has another certificate.
    await using second = new LicProcess(...serve(url, new URL(address).host));
    expect(await outcome).toEqual({ type: 'resumed' });
    await using rival = createClient(options);
    await expect(rival.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
    expect(await runLic(['customers', '--office', url])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('example'),
    });

    const mistakes = [
      [cluster.url('absent'), 'Create it with `createdb`'],
      [url.replace('postgres:', 'postgre:'), 'URL that begins with postgres://'],
    ] as const;
    for (const [data, advice] of mistakes) {
      const { code, stdout, stderr } = await runLic(serve(data));
      expect(code).not.toBe(0);
      expect(stdout + stderr).toContain(advice);
      expect(stdout + stderr).not.toContain(postgresPassword);
    }
    expect([...first.lines, ...second.lines].join()).not.toContain(postgresPassword);
  });
});
