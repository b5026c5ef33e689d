import { failoverBudget } from '../../cluster/replica/failover-budget.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import type { ActiveClock } from '../../sessions/holds/active-clock.ts';

/** The recent past from which the next pauses are predicted, ms. */
const windowMs = 40_000;
/** Fewer pauses are single events, such as the snapshot of a virtual machine. */
const pausesMin = 3;
/** A process that is stalled for this share of the time lacks CPU time, however short each stall is. */
export const starvedShare = 0.2;

/** Describes the pauses of this process, if it has paused again and again. */
export function repeatedPauses(clock: Pick<ActiveClock, 'stallsMs'>): ServerFacts['pauses'] {
  const stallsMs = clock.stallsMs(windowMs);
  const long = summarize(stallsMs.filter((ms) => ms > failoverBudget.harmless.pauseMs));
  const all = summarize(stallsMs);
  if (all === undefined || all.share < starvedShare) return long;
  return { lengthMs: (long ?? all).lengthMs, share: Math.max(all.share, long?.share ?? 0) };
}

function summarize(lengthsMs: readonly number[]): ServerFacts['pauses'] {
  // The median keeps one long pause from outweighing the others.
  const medianMs = lengthsMs.toSorted((a, b) => a - b)[Math.floor(lengthsMs.length / 2)];
  if (medianMs === undefined || lengthsMs.length < pausesMin) return undefined;
  return { lengthMs: Math.round(medianMs), share: Math.min(1, (lengthsMs.length * medianMs) / windowMs) };
}
