import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { serverNames, type TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import type { Version } from './releases.ts';

export const ranks = [1, 2, 3] as const;

const holdLine = 'holdUpgrade: true\n';

/** Adds the key `holdUpgrade` to a server's configuration, or removes it. */
export async function setHold(triad: TriadUnderTest, rank: number, isHeld: boolean): Promise<void> {
  const path = triad.servers[rank - 1]?.config ?? '';
  const withoutKey = (await readFile(path, 'utf8')).replace(holdLine, '');
  await writeFile(path, isHeld ? withoutKey + holdLine : withoutKey);
}

/** Starts a stopped server as some version. */
export async function startAs(
  triad: TriadUnderTest,
  rank: number,
  { lic }: Version,
  { isHeld = false } = {},
): Promise<void> {
  await setHold(triad, rank, isHeld);
  triad.lic = lic;
  triad.startServer(rank);
}

/** Restarts one server as another version, and waits until the triad is in sync again. */
export async function restartAs(
  triad: TriadUnderTest,
  rank: number,
  version: Version,
  { isHeld = false } = {},
): Promise<void> {
  await triad.stopServer(rank);
  await startAs(triad, rank, version, { isHeld });
  await triad.healthyLeader();
}

/** The names of a server's snapshot files. */
export async function snapshotsOf(triad: TriadUnderTest, rank: number): Promise<readonly string[]> {
  const files = await readdir(join(triad.dataOf(serverNames[rank - 1] ?? ''), 'log'));
  return files.filter((file) => file.endsWith('.snap'));
}

/** Waits until each server has only snapshots that it has written after this call. */
export async function replaceSnapshots(list: (rank: number) => Promise<readonly string[]>): Promise<void> {
  const waits = ranks.map(async (rank) => {
    const before = await list(rank);
    await until(`server ${rank} has replaced its snapshots`, async () => {
      const now = await list(rank);
      return now.length > 0 && !now.some((file) => before.includes(file));
    });
  });
  await Promise.all(waits);
}
