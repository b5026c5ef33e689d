import type { Counted } from '../../policy/policy-index.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { QueuedCheckout } from '../state/records.ts';
import { evaluatePolicy } from './access.ts';
import { queuedPrices } from './tallies.ts';

/** What a checkout would add to one limit if it joined the queue. */
export interface Demand extends Counted {
  /** The feature whose seats the rule counts. */
  readonly name: string;
  /** For each part that the limit applies to, how many seats it counts for one requested seat. */
  readonly prices: Map<QueuedCheckout, number>;
  /** The seats of all parts at their minimum counts. */
  seats: number;
}

/** The limits that apply to a checkout or to the parts of a booking. The lowest, usually the user's own, is first. */
export function demandsOf(state: LedgerState, parts: readonly QueuedCheckout[]): readonly Demand[] {
  const demands = new Map<Counted['counted'], Demand>();
  for (const part of parts)
    for (const [name, price] of queuedPrices(state, part))
      for (const { counted, subject } of evaluatePolicy(state, name, part)?.max ?? []) {
        const demand = demands.get(counted) ?? { counted, subject, name, prices: new Map(), seats: 0 };
        demands.set(counted, demand);
        demand.prices.set(part, price);
        demand.seats += part.countMin * price;
      }
  return [...demands.values()].sort((a, b) => a.counted.count - b.counted.count);
}

/** The seats that the limit would have left after the demand; negative if it is exceeded. */
export function roomAfter({ counted: { count, tally }, subject, seats }: Demand): number {
  return count - tally.of(subject) - seats;
}
