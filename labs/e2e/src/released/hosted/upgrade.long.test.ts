import { ledgerVersions } from '@lic/core/internal/ledger';
import type { StatusReport } from '@lic/protocol';
import { freeBasePort } from '@lic/support/free-ports';
import { HostingCluster, HostingProcess, whyNoHostingCluster } from '@lic/support/hosting-cluster';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { previousRelease } from '@lic/support/releases';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { outputOf } from '../command-output.ts';
import { describePreviousRelease } from '../previous-release.ts';
import { productFeatures as features, keptIn, missingForProducts, ReleasedProducts } from '../released-products.ts';
import { today } from '../releases.ts';
import { clientWith, upgradeOffice } from './office-upgrade.ts';

const timeout = 900_000;
/** A stopped process counts as running for ten minutes, which this statement skips. */
const ageOldProcesses = `update lic_hosting_processes set confirmed_at = confirmed_at - interval '10 minutes'
  where ledger_version_max = ${previousRelease.ledgerVersion}`;

const hasNewerLedger = ledgerVersions.max > previousRelease.ledgerVersion;

const homeIn = ({ directory }: HostingVendor): NodeJS.ProcessEnv => ({
  XDG_STATE_HOME: directory.at('state'),
  XDG_CONFIG_HOME: directory.at('config'),
});

/** A customer whose administrator has today's `lic`, and has issued a personal key. */
async function customerOf(vendor: HostingVendor) {
  const { key, adminSecret } = await vendor.sellWithAdmin('example');
  const lic = async (...args: readonly string[]): Promise<string> => {
    const access = { LIC_ACTIVATION: vendor.officeUrl, ACME_LICENSE_KEY: key, LIC_ADMIN_TOKEN: adminSecret };
    return outputOf(today, args, { ...homeIn(vendor), ...access });
  };
  const status = async (): Promise<StatusReport> => JSON.parse(await lic('status', '--json'));
  const personalKey = String(/lic-user-\S+/.exec(await lic('user', 'add', 'ann')));
  return {
    workstation: { variables: { ...homeIn(vendor), ACME_LICENSE_KEY: key } },
    kept: async () => keptIn(await status()),
    /** The new rules are active, and the personal key and the usage record have outlasted the upgrade. */
    async expectUpgraded(): Promise<void> {
      await using ann = await clientWith(vendor, personalKey);
      await ann.checkout('merge');
      expect(await status()).toMatchObject({ ledgerVersion: ledgerVersions.max, grants: [{ user: 'ann' }] });
      expect(JSON.parse(await lic('report', 'verify', '--json'))).toMatchObject({ holds: true, first: { record: 1 } });
    },
  };
}

describePreviousRelease((released) => {
  it('its office and hosting process are upgraded in directories, under load', { timeout }, async ({ skip }) => {
    skip(missingForProducts !== '', missingForProducts);
    await ReleasedProducts.build();
    await using vendor = await HostingVendor.withoutHosting(features, released().lic);
    await using hosting = new HostingProcess(await freeBasePort(), vendor, vendor.data);
    await vendor.writeCatalog(`tls://127.0.0.1:${hosting.port}`);
    await hosting.start();
    const customer = await customerOf(vendor);
    await using products = new ReleasedProducts({ activation: vendor.officeUrl, vendorKeys: [vendor.vendorKey] });
    await products.start(customer.workstation);
    const kept = await customer.kept();

    await upgradeOffice(vendor);
    await products.expectWork();
    expect(await hosting.child.stop('SIGTERM')).toBe(0);
    hosting.lic = today.lic;
    await hosting.start();
    await products.expectWork();
    // The new release also reads what it has added to the old one's data.
    await hosting.child.stop('SIGKILL');
    await hosting.start();
    await products.expectWork();

    expect(await customer.kept()).toEqual(kept);
    await products.finish();
    await customer.expectUpgraded();
  });

  it('its office and hosting processes are upgraded in PostgreSQL, under load', { timeout }, async ({ skip }) => {
    const missing = whyNoHostingCluster ?? missingForProducts;
    skip(missing !== '', missing);
    await ReleasedProducts.build();
    await using cluster = await HostingCluster.prepare({ features, balancing: 'standby', lic: released().lic });
    const { vendor, postgres, processes, balancers } = cluster;
    const [first, second] = processes;
    if (first === undefined || second === undefined) throw new Error('A process is missing.');
    // A balancer with a standby needs no names, which the commands could not look up.
    await vendor.writeCatalog(...balancers.map(({ port }) => `tls://127.0.0.1:${port}`));
    await vendor.moveOffice(await postgres.createDatabase('office'));
    await cluster.serve();
    const customer = await customerOf(vendor);
    await using products = new ReleasedProducts({ activation: vendor.officeUrl, vendorKeys: [vendor.vendorKey] });
    await products.start(customer.workstation);
    const kept = await customer.kept();

    const untilServedBy = async (process: HostingProcess): Promise<void> => {
      await until('the products have moved', async () => (await process.metric('lic_hosting_sessions')) > 0);
      await products.expectWork();
    };
    const upgrade = async (process: HostingProcess, other: HostingProcess): Promise<void> => {
      expect(await process.child.stop('SIGTERM')).toBe(0);
      await untilServedBy(other);
      process.lic = today.lic;
      await process.start();
      await cluster.untilUp();
      await untilServedBy(first);
    };

    await upgradeOffice(vendor);
    await upgrade(first, second);
    // During this restart, the old process continues the log that the new one has written.
    await upgrade(first, second);
    await upgrade(second, first);
    if (hasNewerLedger) {
      await postgres.primary.sql(ageOldProcesses, 'seats');
      await first.child.line('upgraded the ledger version');
    }
    await first.child.stop('SIGKILL');
    await untilServedBy(second);

    expect(await customer.kept()).toEqual(kept);
    await products.finish();
    await customer.expectUpgraded();

    first.lic = released().lic;
    if (hasNewerLedger) await expect(first.start()).rejects.toThrow('STORE_VERSION');
    else await first.start();
  });
});
