import { timingProfiles } from '@lic/core/internal';
import type { ConsensusTiming } from '@lic/interfaces';
import { usualLeaderTimeoutMsOf } from '@lic/interfaces/internal';
import { type Notice, notice } from '@lic/protocol';
import { noticeAt, noticeCodes } from '@lic/protocol/internal';
import { failoverBudget } from '../../cluster/replica/failover-budget.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import { pollMsMax } from '../../sessions/holds/active-clock.ts';
import { type NamedPath, pairNotices } from './path-notices.ts';
import { starvedShare } from './repeated-pauses.ts';

/** What a server has measured about its own speed. A server that has not answered has only its name. */
export interface ServerSpeed extends Pick<ServerFacts, 'writeMs' | 'pauses'> {
  readonly name: string;
}

/** The measurements that decide how long a failover would take. */
export interface TriadSpeed {
  readonly timing: ConsensusTiming;
  readonly servers: readonly ServerSpeed[];
  readonly paths: readonly NamedPath[];
}

const consequence = 'A failover could take longer than the checkout timeout.';

/**
 * Names the disks, paths and processes that are too slow together (guarantee F8 In sync). Each of them alone may be
 * slower than its bound, as long as a failover would still end in time.
 */
export function slowFailoverNotices(speed: TriadSpeed): readonly Notice[] {
  if (isFastEnough(speed)) return [];
  const { timing, servers, paths } = speed;
  // Custom timeouts may be too short even for values within the bounds.
  const writeMsMax = Math.min(failoverBudget.harmless.writeMs, timing.electionTimeoutMaxMs / 2);
  const roundTripMsMax = Math.min(failoverBudget.harmless.roundTripMs, timing.electionTimeoutMaxMs / 2);
  const slowDisks = servers.filter(({ writeMs = 0 }) => writeMs > writeMsMax);
  const longPaths = paths.filter((path) => path.roundTripMs - cpuWaitMs(path, servers) > roundTripMsMax);
  const slowLinks = pairNotices(longPaths, (other, path) => pathNotice(other, path, timing));
  return [...slowDisks.map(diskNotice), ...slowLinks, ...servers.flatMap(pauseNotices)];
}

/**
 * How much of a measured round trip the two processes may have spent waiting for a CPU, ms. A starved process can stall
 * before it reads a message and before it writes one, and a stall may have begun one poll before it was noticed. Rarer
 * pauses don't count, since the shortest of several round trips is reported.
 */
function cpuWaitMs({ from, to }: NamedPath, servers: readonly ServerSpeed[]): number {
  let waitMs = 0;
  for (const { name, pauses } of servers) {
    const isStarved = pauses !== undefined && pauses.share >= starvedShare;
    if (isStarved && (name === from || name === to)) waitMs += 2 * pauses.lengthMs + pollMsMax;
  }
  return waitMs;
}

function isFastEnough({ timing, servers, paths }: TriadSpeed): boolean {
  const { writes, roundTrips, detectionMsMax, totalMs } = failoverBudget;
  const writeMs = Math.max(0, ...servers.map((server) => server.writeMs ?? 0));
  const roundTripMs = Math.max(0, ...paths.map((path) => path.roundTripMs));
  const isVoteInTime = writeMs + roundTripMs < timing.electionTimeoutMaxMs;
  const detectionMs = Math.min(timing.electionTimeoutMinMs, detectionMsMax);
  const neededMs = detectionMs + writes * writeMs + roundTrips * roundTripMs;
  // A survivor may begin a pause at the moment of the loss.
  const pauseMs = Math.max(0, ...servers.map(({ pauses }) => pauses?.lengthMs ?? 0));
  return isVoteInTime && neededMs <= (totalMs - pauseMs) * runningShare(servers);
}

/** The share of the time in which both survivors run, if those are the two servers that pause most. */
function runningShare(servers: readonly ServerSpeed[]): number {
  const [worst = 0, second = 0] = servers.map(({ pauses }) => pauses?.share ?? 0).sort((a, b) => b - a);
  return (1 - worst) * (1 - second);
}

function diskNotice({ name, writeMs }: ServerSpeed): Notice {
  return noticeAt(name, notice('DISK_SLOW', `Disk writes take ${writeMs} ms on average. ${consequence}`));
}

function pathNotice(other: string, { roundTripMs }: NamedPath, timing: ConsensusTiming): Notice {
  const { advice } = noticeCodes.LINK_SLOW;
  const wouldWanHelp = timing.electionTimeoutMaxMs < timingProfiles.wan.electionTimeoutMaxMs;
  return notice('LINK_SLOW', `A round trip to ${other} takes ${roundTripMs} ms. ${consequence}`, {
    about: other,
    advice: wouldWanHelp ? `${advice} Distant servers need \`profile: wan\`.` : advice,
  });
}

/** Names the servers whose pauses may have caused an election, or a missing answer to a report. */
export function longPauseNotices({ timing, servers }: TriadSpeed): readonly Notice[] {
  return servers
    .filter(({ pauses }) => (pauses?.lengthMs ?? 0) > usualLeaderTimeoutMsOf(timing) / 2)
    .flatMap(pauseNotices);
}

function pauseNotices({ name, pauses }: ServerSpeed): readonly Notice[] {
  if (pauses === undefined) return [];
  const text = `The process is stalled at least ${Math.round(100 * pauses.share)}% of the time, in pauses of ${pauses.lengthMs} ms or more.`;
  return [noticeAt(name, notice('SERVER_PAUSING', text))];
}
