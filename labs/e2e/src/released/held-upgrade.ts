// The whole procedure of docs/run/maintenance.md, for servers that are installed in any way.
import { ledgerVersions, oldestReleaseFor } from '@lic/core/internal/ledger';
import type { StatusReport } from '@lic/protocol';
import { previousRelease } from '@lic/support/releases';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';
import { keptIn, type ReleasedProducts } from './released-products.ts';
import { ranks, replaceSnapshots } from './rolling-upgrade.ts';

/** What an administrator does with three servers, which at first run the previous release. */
export interface Installation {
  /** Runs today's `lic` as an administrator, and resolves to its standard output, whatever its exit code. */
  lic(command: string): Promise<string>;
  /** Restarts a server with today's release, and with `holdUpgrade`. */
  upgrade(rank: number): Promise<unknown>;
  /** Restarts a server with the previous release, and without `holdUpgrade`. */
  rollBack(rank: number): Promise<unknown>;
  /** Removes `holdUpgrade`, without a restart. */
  removeHold(rank: number): Promise<unknown>;
  /** `kill -9`, after which the server stays down. */
  kill(rank: number): Promise<unknown>;
  start(rank: number): Promise<unknown>;
  snapshotsOf(rank: number): Promise<readonly string[]>;
}

/** Bounds a wait for the servers on a busy machine. */
const boundMs = 240_000;

/**
 * Upgrades with the hold, works through a snapshot and a failover, rolls back, upgrades again, and finalizes. After each
 * step, the products must work, and both they and the servers must have the same seats as at the start.
 */
export async function upgradeRollBackAndFinalize(site: Installation, products: ReleasedProducts): Promise<void> {
  const statusWhen = (what: string, isSo: (status: StatusReport) => boolean): Promise<StatusReport> => {
    let last: StatusReport | undefined;
    const probe = async () => {
      last = JSON.parse(await site.lic('status --json')) as StatusReport;
      return isSo(last) && last;
    };
    return until(what, probe, { boundMs, seen: () => last });
  };
  const inSync = () => statusWhen('all servers are in sync', ({ quorum, degraded }) => quorum && !degraded);
  const kept = keptIn(await inSync());

  const expectServing = async (ledgerVersion: number): Promise<StatusReport> => {
    await products.expectWork();
    const status = await inSync();
    expect(keptIn(status)).toEqual(kept);
    expect(status).toMatchObject({ ledgerVersion, oldestRelease: oldestReleaseFor(ledgerVersion) });
    expect(status.noticeDetails.filter(({ severity }) => severity === 'critical')).toEqual([]);
    return status;
  };
  const expectHeld = () => expectServing(previousRelease.ledgerVersion);
  const restartEach = async (restart: (rank: number) => Promise<unknown>): Promise<void> => {
    const { inControl } = await inSync();
    for (const rank of ranks.toSorted((a, b) => Number(a === inControl) - Number(b === inControl))) {
      await restart(rank);
      await expectHeld();
    }
  };
  const snapshotAndFailOver = async (): Promise<void> => {
    await replaceSnapshots((rank) => site.snapshotsOf(rank));
    const leader = Number((await inSync()).inControl);
    await site.kill(leader);
    await products.expectWork();
    await site.start(leader);
  };
  const showsHold = async () => (await inSync()).noticeDetails.some(({ code }) => code === 'UPGRADE_HELD');
  const hasNewerLedger = ledgerVersions.max > previousRelease.ledgerVersion;

  await restartEach((rank) => site.upgrade(rank));
  expect(await showsHold()).toBe(hasNewerLedger);
  await snapshotAndFailOver();
  await expectHeld();

  await restartEach((rank) => site.rollBack(rank));
  expect(await showsHold()).toBe(false);
  expect((await inSync()).servers.map(({ version }) => version)).toEqual(ranks.map(() => previousRelease.version));
  await snapshotAndFailOver();
  await expectHeld();

  await restartEach((rank) => site.upgrade(rank));
  for (const rank of ranks) {
    await expectHeld();
    await site.removeHold(rank);
  }
  await statusWhen('the upgrade is final', ({ ledgerVersion }) => ledgerVersion === ledgerVersions.max);
  await expectServing(ledgerVersions.max);
  await snapshotAndFailOver();
  await expectServing(ledgerVersions.max);

  await products.finish();
  const agreed = await statusWhen('all servers have the same state', ({ servers, stateHash, sessions }) =>
    servers.every((server) => sessions === 0 && server.stateHash === stateHash),
  );
  expect(agreed.grants).toEqual([]);
  expect(JSON.parse(await site.lic('report verify --json'))).toMatchObject({ holds: true, first: { record: 1 } });
}
