import { createClient } from '@lic/client';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { freeBasePort } from '@lic/support/free-ports';
import { HostingProcess } from '@lic/support/hosting-cluster';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { previousRelease } from '@lic/support/releases';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { describePreviousRelease } from '../previous-release.ts';
import { today } from '../releases.ts';

describePreviousRelease((released) => {
  it('serves an upgraded customer in a directory only if it knows the ledger version, and damages no data', async () => {
    await using vendor = await HostingVendor.withoutHosting([{ name: 'cad', version: '1', count: 1 }]);
    await using hosting = new HostingProcess(await freeBasePort(), vendor, vendor.data);
    await vendor.writeCatalog(`tls://127.0.0.1:${hosting.port}`);
    const restartAs = async (lic: string): Promise<void> => {
      expect(await hosting.child.stop('SIGTERM')).toBe(0);
      hosting.lic = lic;
      await hosting.start();
    };
    hosting.lic = released().lic;
    await hosting.start();
    const { addresses: servers, access } = await vendor.redeem(await vendor.sell('example', '1y'));
    const route = { servers, access, vendorKey: vendor.vendorKey, transports: [tls()] };
    const clientOf = (user: string, controlWaitMs = 90_000) =>
      createClient({ ...route, controlWaitMs, identity: { user, host: 'desk' } });
    await using holder = clientOf('bob');
    const seat = await holder.checkout('cad');
    const resumeAt = async (lic: string): Promise<void> => {
      const resumed = new Promise((resolve) => seat.on('resumed', resolve));
      await restartAs(lic);
      await resumed;
    };

    await resumeAt(today.lic);
    if (ledgerVersions.max === previousRelease.ledgerVersion) await resumeAt(released().lic);
    else {
      await restartAs(released().lic);
      const failure = await hosting.child.line("a customer's server can't run");
      expect(failure).toContain(`this server knows 1 to ${previousRelease.ledgerVersion}`);
      await using refused = clientOf('eve', 1_000);
      await expect(refused.checkout('cad')).rejects.toMatchObject({ code: 'NO_SERVER' });
    }

    await resumeAt(today.lic);
    expect(seat.holds).toBe(true);
    await using other = clientOf('ann');
    await expect(other.checkout('cad')).rejects.toMatchObject({ code: 'NO_SEATS' });
  });
});
