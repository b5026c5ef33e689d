import { failoverBudget } from '../../cluster/replica/failover-budget.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import type { ActiveClock } from '../../sessions/holds/active-clock.ts';

/** The recent past from which the next pauses are predicted, ms. */
const windowMs = 40_000;
/** Fewer pauses are single events, such as the snapshot of a virtual machine. */
const pausesMin = 3;

/** Describes the pauses of this process, if it has paused again and again. */
export function repeatedPauses(clock: Pick<ActiveClock, 'stallsMs'>): ServerFacts['pauses'] {
  const lengthsMs = clock.stallsMs(windowMs).filter((ms) => ms > failoverBudget.harmless.pauseMs);
  // The median keeps one long pause from outweighing the others.
  const medianMs = lengthsMs.toSorted((a, b) => a - b)[Math.floor(lengthsMs.length / 2)];
  if (medianMs === undefined || lengthsMs.length < pausesMin) return undefined;
  return { lengthMs: Math.round(medianMs), share: Math.min(1, (lengthsMs.length * medianMs) / windowMs) };
}
