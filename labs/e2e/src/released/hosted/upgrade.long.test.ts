import { createClient } from '@lic/client';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { HostingCluster, type HostingProcess, whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { previousRelease } from '@lic/support/releases';
import { runLic } from '@lic/support/run-lic';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { describePreviousRelease } from '../previous-release.ts';
import { today } from '../releases.ts';

const features = [{ name: 'cad', version: '1', count: 3 }];
/** A stopped process counts as running for ten minutes, which this statement skips. */
const ageOldProcesses = `update lic_hosting_processes set confirmed_at = confirmed_at - interval '10 minutes'
  where ledger_version_max = ${previousRelease.ledgerVersion}`;

describePreviousRelease((released) => {
  it('is upgraded process by process in PostgreSQL, while a seat is held', { timeout: 240_000 }, async ({ skip }) => {
    skip(whyNoHostingCluster !== undefined, whyNoHostingCluster);
    await using cluster = await HostingCluster.prepare({ features, balancing: 'standby' });
    const { vendor, postgres, processes, balancers } = cluster;
    const [first, second] = processes;
    if (first === undefined || second === undefined) throw new Error('A process is missing.');
    // A balancer with a standby needs no names, which the commands could not look up.
    await vendor.writeCatalog(...balancers.map(({ port }) => `tls://127.0.0.1:${port}`));
    for (const process of processes) process.lic = released().lic;
    await cluster.serve();

    const { key, adminSecret } = await vendor.sellWithAdmin('example');
    const clientWith = async (entered: string) => {
      const { addresses: servers, access } = await vendor.redeem(entered);
      const route = { servers, access, vendorKey: vendor.vendorKey, transports: [tls()] };
      return createClient({ ...route, identity: { user: 'bob', host: 'desk' }, controlWaitMs: 90_000 });
    };
    const lic = async (...args: readonly string[]) => {
      const home = { XDG_STATE_HOME: vendor.directory.at('state'), XDG_CONFIG_HOME: vendor.directory.at('config') };
      const access = { LIC_ACTIVATION: vendor.officeUrl, ACME_LICENSE_KEY: key, LIC_ADMIN_TOKEN: adminSecret };
      const { code, stdout, stderr } = await runLic(args, { ...home, ...access });
      return { code, text: stdout + stderr };
    };
    await using holder = await clientWith(key);
    const seat = await holder.checkout('cad');
    const untilServedBy = async (process: HostingProcess): Promise<void> => {
      await until('the holder has moved', async () => (await process.metric('lic_hosting_sessions')) === 1);
      await (await holder.checkout('cad')).checkin();
      expect(seat.holds).toBe(true);
    };
    const upgrade = async (process: HostingProcess, other: HostingProcess): Promise<void> => {
      expect(await process.child.stop('SIGTERM')).toBe(0);
      await untilServedBy(other);
      process.lic = today.lic;
      await process.start();
      await cluster.untilUp();
      await untilServedBy(first);
    };

    const added = await lic('user', 'add', 'ann');
    expect(added).toMatchObject({ code: 0 });
    await upgrade(first, second);
    // During this restart, the old process continues the log that the new one has written.
    await upgrade(first, second);
    await upgrade(second, first);
    const hasNewerLedger = ledgerVersions.max > previousRelease.ledgerVersion;
    if (hasNewerLedger) {
      await postgres.primary.sql(ageOldProcesses, 'seats');
      await first.child.line('upgraded the ledger version');
    }

    await using ann = await clientWith(String(/lic-user-\S+/.exec(added.text)));
    await ann.checkout('cad');
    expect(JSON.parse((await lic('status', '--json')).text)).toMatchObject({
      grants: [{ id: seat.id, user: 'bob' }, { user: 'ann' }],
    });
    expect(seat.holds).toBe(true);

    await second.child.stop('SIGTERM');
    second.lic = released().lic;
    if (hasNewerLedger) await expect(second.start()).rejects.toThrow('STORE_VERSION');
    else await second.start();
  });
});
