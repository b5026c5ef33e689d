import { readFile, writeFile } from 'node:fs/promises';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import type { Version } from './releases.ts';

const holdLine = 'holdUpgrade: true\n';

/** Adds the key `holdUpgrade` to a server's configuration, or removes it. */
async function setHold(triad: TriadUnderTest, rank: number, isHeld: boolean): Promise<void> {
  const path = triad.servers[rank - 1]?.config ?? '';
  const withoutKey = (await readFile(path, 'utf8')).replace(holdLine, '');
  await writeFile(path, isHeld ? withoutKey + holdLine : withoutKey);
}

/** Restarts one server as another version, and waits until the triad is in sync again. */
export async function restartAs(
  triad: TriadUnderTest,
  rank: number,
  { lic }: Version,
  { isHeld = false } = {},
): Promise<void> {
  await triad.stopServer(rank);
  await setHold(triad, rank, isHeld);
  triad.lic = lic;
  triad.startServer(rank);
  await triad.healthyLeader();
}
