import type { ConsensusTiming } from '@lic/interfaces';
import { usualLeaderTimeoutMsOf } from '@lic/interfaces/internal';
import { type Notice, notice } from '@lic/protocol';
import type { ControlChange, ControlReason } from '@lic/protocol/internal';
import { minuteMs } from '@lic/runtime/internal/durations';
import { controlChangesMax } from '../../cluster/leadership/control-history.ts';
import { failoverBudget } from '../../cluster/replica/failover-budget.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';

/** A series of elections ends after this long without another one, ms. That is four default holds. */
export const calmMs = 5 * minuteMs;
/** One outage can cause a few elections: when it begins, while it lasts, and when it ends. */
const electionsMin = 5;
/** A shorter series delays a reclaim by less than one default hold, ms. */
const lastingMs = minuteMs;

const unplanned: ReadonlySet<string> = new Set<ControlReason>(['election', 'failover']);

type Evidence = Pick<ServerFacts, 'noticeDetails' | 'writeMs' | 'longestPauseMs' | 'uptimeMs'>;

/** The inputs of {@link frequentElectionNotices}. */
export interface ElectionFacts {
  /** The changes of the leader that all servers share, newest first. */
  readonly changes: readonly ControlChange[];
  /** Wall time, ms. */
  readonly nowMs: number;
  readonly timing: ConsensusTiming;
  /** The facts of the servers that have answered, by name. */
  readonly servers: ReadonlyMap<string, Evidence>;
  readonly isLogShared: boolean;
}

/**
 * Reports a series of unplanned elections. Each new leader restarts all holds (guarantee L3 Hold), so such a series
 * keeps the seats of vanished clients, although the triad looks healthy between two elections.
 */
export function frequentElectionNotices(facts: ElectionFacts): readonly Notice[] {
  const series = currentSeries(facts);
  const newest = series.at(0);
  const oldest = series.at(-1);
  if (newest === undefined || oldest === undefined || series.length < electionsMin) return [];
  // Very frequent elections push their own beginning out of the history.
  const isCut = facts.changes.length >= controlChangesMax && oldest === facts.changes.findLast(isUnplanned);
  if (!isCut && timeOf(newest) - timeOf(oldest) < lastingMs) return [];
  const count = `There were ${isCut ? 'at least ' : ''}${series.length} unplanned elections since ${oldest.since.slice(11, 16)} UTC.`;
  const consequence =
    'Each election restarts the timeout for reclaiming seats, so the seats of crashed clients may not be freed.';
  return [notice('FREQUENT_ELECTIONS', `${count} Likely cause: ${likelyCause(series, facts)}. ${consequence}`)];
}

const isUnplanned = ({ reason }: ControlChange): boolean => unplanned.has(reason);
const timeOf = ({ since }: ControlChange): number => Date.parse(since);
/** A change without a predecessor is a leader that had stepped down, and was elected again. */
const loserOf = ({ from, server }: ControlChange): string => from ?? server;

/** The unplanned elections since the triad was last calm, newest first. */
function currentSeries({ changes, nowMs }: ElectionFacts): readonly ControlChange[] {
  const series: ControlChange[] = [];
  let laterMs = nowMs;
  for (const change of changes.filter(isUnplanned)) {
    // A leader whose clock was far ahead must not keep the notice alive.
    if (Math.abs(laterMs - timeOf(change)) >= calmMs) break;
    series.push(change);
    laterMs = timeOf(change);
  }
  return series;
}

/** Looks at the servers that have lost control first. Standbys can depose a leader only by failing together. */
function likelyCause(series: readonly ControlChange[], facts: ElectionFacts): string {
  const { servers, nowMs, timing, isLogShared } = facts;
  const lastLosses = series.filter((one) => series.find((other) => loserOf(other) === loserOf(one)) === one);
  const slow = (name: string): string | undefined => slownessOf(name, servers.get(name), timing);
  const ofLosers = lastLosses.flatMap((loss) => {
    const name = loserOf(loss);
    const hasRestarted = (servers.get(name)?.uptimeMs ?? Infinity) < nowMs - timeOf(loss);
    return hasRestarted ? `${name} keeps crashing or being killed` : (slow(name) ?? []);
  });
  const causes = ofLosers.length > 0 ? ofLosers : [...servers.keys()].flatMap((name) => slow(name) ?? []);
  if (causes.length > 0) return causes.sort().join('; ');

  const network = isLogShared ? 'a slow or unreachable shared log' : 'network interruptions between the servers';
  const unknown = lastLosses.map(loserOf).filter((name) => !servers.has(name));
  return unknown.length === 0 ? network : `crashes or pauses of ${unknown.sort().join(' and ')}, or ${network}`;
}

function slownessOf(name: string, evidence: Evidence | undefined, timing: ConsensusTiming): string | undefined {
  const { noticeDetails = [], writeMs = 0, longestPauseMs = 0 } = evidence ?? {};
  const hasDiskNotice = noticeDetails.some(({ code }) => code === 'DISK_SLOW' || code === 'CONTROL_GIVEN_UP');
  // A measured pause is a lower bound.
  if (longestPauseMs > usualLeaderTimeoutMsOf(timing) / 2)
    return `the process on ${name} is stalling, possibly for lack of CPU time or memory`;
  return hasDiskNotice || writeMs > failoverBudget.harmless.writeMs ? `the disk of ${name} is too slow` : undefined;
}
