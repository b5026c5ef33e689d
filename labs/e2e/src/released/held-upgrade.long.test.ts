import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { it } from 'vitest';
import { outputOf } from './command-output.ts';
import { type Installation, upgradeRollBackAndFinalize } from './held-upgrade.ts';
import { describePreviousRelease } from './previous-release.ts';
import { missingForProducts, productFeatures, ReleasedProducts } from './released-products.ts';
import { today } from './releases.ts';
import { restartAs, setHold, snapshotsOf } from './rolling-upgrade.ts';

describePreviousRelease((released) => {
  it('is upgraded, rolled back, upgraded and finalized, while its clients in all languages work', {
    timeout: 1_800_000,
  }, async ({ skip }) => {
    skip(missingForProducts !== '', missingForProducts);
    await ReleasedProducts.build();
    await using triad = await TriadUnderTest.start(productFeatures, ['snapshotEntries=40'], 'tls', {}, released().lic);
    await using products = new ReleasedProducts({ addresses: triad.addresses('tls'), vendorKeys: [triad.vendorKey] });
    await products.start();
    const installation: Installation = {
      lic: async (command) => (await runLic([...command.split(' '), '--dir', triad.triadPath])).stdout,
      upgrade: (rank) => restartAs(triad, rank, today, { isHeld: true }),
      rollBack: (rank) => restartAs(triad, rank, released()),
      async removeHold(rank) {
        await setHold(triad, rank, false);
        await outputOf(today, ['serve', '--reread', '-c', triad.servers[rank - 1]?.config ?? '']);
      },
      kill: (rank) => triad.stopServer(rank, 'SIGKILL'),
      start: async (rank) => triad.startServer(rank),
      snapshotsOf: (rank) => snapshotsOf(triad, rank),
    };
    await upgradeRollBackAndFinalize(installation, products);
  });
});
