// The procedure of docs/run/maintenance.md, on real servers: upgrade all three, work, and roll all three back.
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ledgerVersions, oldestReleaseFor } from '@lic/core/internal/ledger';
import { hourMs } from '@lic/runtime/internal/durations';
import { previousRelease, releases } from '@lic/support/releases';
import { triadStatus } from '@lic/support/triad-status';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { GrantWatch } from '../grant-watch.ts';
import { Load } from '../load.ts';
import { outputOf } from './command-output.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';
import { ranks, replaceSnapshots, restartAs, snapshotsOf } from './rolling-upgrade.ts';
import { clientOf, features } from './seats.ts';

it('a rollback reaches the previous release from each ledger version that it supports', () => {
  const { version, ledgerVersion: newest } = releases.at(-1)!;
  for (const { ledgerVersion } of releases) expect(oldestReleaseFor(ledgerVersion)).toBe(version);
  expect(oldestReleaseFor(newest + 1)).not.toBe(version);
});

// Without a release for its ledger version, a server's status lacks that version, and `lic` takes it for an old server.
it("today's ledger version has an oldest release", () => {
  expect(oldestReleaseFor(ledgerVersions.max)).toBeDefined();
});

describePreviousRelease((released) => {
  const { ledgerVersion } = previousRelease;
  // Without a hold, the last restart would activate a newer ledger version, which rules out a rollback.
  const isHeld = ledgerVersion < ledgerVersions.max;

  it(`is upgraded ${isHeld ? 'with' : 'without'} a hold and rolled back under load, and no seat is lost`, {
    timeout: 240_000,
  }, async () => {
    const settings = ['failback=sticky', 'snapshotEntries=40'];
    await using triad = await TriadUnderTest.start(features, settings, 'tcp', {}, released().lic);
    const ask = (version: Version, ...args: readonly string[]) =>
      outputOf(version, [...args, '--dir', triad.triadPath]);
    await using ann = clientOf(released(), triad, 'tcp', 'ann');
    await using ben = clientOf(today, triad, 'tcp', 'ben');
    const watch = new GrantWatch();
    for (const client of [ann, ben]) watch.add(await client.checkout('compare'));
    // Both clients share one seat, so that any double grant shows.
    const load = new Load([ann, ben], { holdMs: 20, checkout: { wait: 60_000 } });

    const oldLeader = await triad.healthyLeader();
    for (const rank of ranks.filter((one) => one !== oldLeader)) await restartAs(triad, rank, today, { isHeld });
    const mixed = await ask(today, 'status');
    expect(mixed.includes('is on hold'), `an older leader shows the hold:\n${mixed}`).toBe(isHeld);
    // An upgraded server would refuse the releases that the older leader names, so neither it nor the command may.
    const limit = { oldestRelease: oldestReleaseFor(ledgerVersion) };
    const relay = triad.servers.filter(({ rank }) => rank !== oldLeader).map(({ config }) => config);
    expect(await triadStatus(relay, join(triad.triadPath, 'vendor/vendor.pub'))).toMatchObject(limit);
    const direct = ['--servers', ...triad.addresses('tcp', oldLeader), '--vendor-key', triad.vendorKey];
    expect(JSON.parse(await outputOf(today, ['status', '--json', ...direct]))).toMatchObject(limit);
    await restartAs(triad, oldLeader, today, { isHeld });

    const store = today.library.fileBorrowStore(join(triad.directory, 'laptop', 'compare.borrow'));
    await ben.borrow('compare', { store, for: hourMs });
    const policy = join(triad.directory, 'policy.yaml');
    await writeFile(policy, 'policy: 1\nfeatures:\n  compare:\n    reserve:\n      - { user: eve, count: 1 }\n');
    await ask(today, 'policy', 'apply', policy);
    await replaceSnapshots((rank) => snapshotsOf(triad, rank));
    const killed = await triad.healthyLeader();
    await watch.resumeAfter(() => triad.stopServer(killed, 'SIGKILL'));
    // The server also loses its disk, so all its data is written by today's release.
    await rm(join(triad.dataOf(serverNames[killed - 1] ?? ''), 'log'), { recursive: true });
    triad.startServer(killed);
    await triad.healthyLeader();
    await load.completes(10);
    const backup = join(triad.directory, 'backup.gz');
    await ask(today, 'backup', backup);
    expect(await triad.status()).toMatchObject({ ledgerVersion, ...limit });

    for (const rank of ranks) {
      await restartAs(triad, rank, released());
      await load.completes(4);
    }
    await load.stop();
    expect([watch.losses, load.errors, load.denials, load.atOnceMax]).toEqual([[], [], [], 1]);
    const { grants, pools, servers } = await triad.agreed();
    expect(servers.map(({ state }) => state).sort()).toEqual(['in-control', 'standby', 'standby']);
    expect(grants.filter(({ state }) => state === 'active').map(({ id }) => id)).toEqual(
      watch.grants.map(({ id }) => id),
    );
    expect(pools[0]).toMatchObject({ feature: 'compare', inUse: 3 });
    expect(await ask(released(), 'policy', 'show')).toContain('eve');
    await ben.returnBorrow(store);
    expect(JSON.parse(await ask(released(), 'report', 'verify', '--json'))).toMatchObject({ holds: true });
    await outputOf(released(), ['restore', backup, '--check']);
  });
});
