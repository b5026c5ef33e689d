import type { PriceList } from '@lic/core';
import { foldCase } from '@lic/core/internal';
import { type PriceHistory, withPrices } from './price-history.ts';
import { policyOf } from './terms.ts';
import type { TrackerState } from './tracker-state.ts';

/** What the policies of a whole record say about any of its periods. */
export interface PolicyTerms {
  readonly history: PriceHistory;
  /** The prices of the newest policy. */
  readonly prices: PriceList | undefined;
  /** The form of a name that is equal for all spellings of a user, under the newest policy. */
  userKey(user: string): string;
}

/** Follows a record's policies, also those after a report's period, since they may correct its prices. */
export class PolicyHistory {
  prices: PriceHistory;
  #newest: string | undefined;

  constructor(state: TrackerState) {
    this.prices = termsIn(state).history;
    this.#newest = state.policy;
  }

  /** A policy that can't be read, as in a masked record, leaves the prices as they are. */
  take(text: string | undefined, atMs: number): void {
    const policy = policyOf(text);
    this.#newest = text;
    if (policy !== undefined) this.prices = withPrices(this.prices, policy.prices, atMs);
  }

  /** @param active The policy at the end of the report's period. */
  store(active: string | undefined): Pick<TrackerState, 'prices' | 'laterPolicy'> {
    return { prices: this.prices, laterPolicy: this.#newest === active ? undefined : this.#newest };
  }
}

/** If the records before a state are gone, its policy's prices are the first that are known. */
export function termsIn({ prices, policy, laterPolicy }: TrackerState): PolicyTerms {
  const history = prices ?? withPrices([], policyOf(policy)?.prices, 0);
  const newest = policyOf(laterPolicy ?? policy);
  return { history, prices: newest?.prices, userKey: (user) => newest?.folded(user) ?? foldCase(user) };
}
