import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild } from '../build.ts';
import { streamTransport, triadClient } from '../contenders/triad.ts';

/** How long a restarted server needs until it has warmed up as a stand-by, as it has before a real failover. */
export const warmUpMs = 6_000;

/** From `kill -9` of the leader to the next granted checkout of a client that was connected to it. */
export async function killLeader(triad: TriadUnderTest, build = ownBuild): Promise<number> {
  const leader = await triad.healthyLeader();
  await using client = triadClient(triad, 'failover', streamTransport(triad), build);
  await client.withLicense('compare', () => {});
  triad.killServer(leader);
  const killedMs = performance.now();
  const grant = await client.checkout('compare');
  const tookMs = performance.now() - killedMs;
  await grant.checkin();
  triad.startServer(leader);
  return tookMs;
}
