import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild } from '../build.ts';
import { streamTransport, triadClient } from '../contenders/triad.ts';
import type { AddressOrder } from './address-order.ts';
import { ProbeClient } from './probe-client.ts';

/** How long a restarted server needs until it has warmed up as a standby, as it has before a real failover. */
export const warmUpMs = 6_000;

/** From `kill -9` of the leader to the next granted checkout of a client that was connected to it. */
export async function killLeader(triad: TriadUnderTest, build = ownBuild, order?: AddressOrder): Promise<number> {
  const leader = await triad.healthyLeader();
  await using client = triadClient(triad, 'failover', streamTransport(triad), build, order);
  await client.withLicense('compare', () => {});
  triad.killServer(leader);
  const killedMs = performance.now();
  const grant = await client.checkout('compare');
  const tookMs = performance.now() - killedMs;
  await grant.checkin();
  triad.startServer(leader);
  return tookMs;
}

/**
 * From SIGSTOP of the leader to the first answer of its successor, for a client that sends commands back to back. The
 * leader's connections stay open, so only timeouts detect the loss.
 */
export async function freezeLeader(triad: TriadUnderTest, build = ownBuild, order?: AddressOrder): Promise<number> {
  const leader = await triad.healthyLeader();
  await using client = await ProbeClient.start(triad, build, order);
  await client.answeredAfter(performance.now());
  triad.pauseServer(leader);
  const frozenMs = performance.now();
  // The leader may already have answered the command in flight, so either that command or the next one has to wait.
  await client.answeredAfter(frozenMs);
  triad.resumeServer(leader);
  return client.longestWaitMs(frozenMs);
}
