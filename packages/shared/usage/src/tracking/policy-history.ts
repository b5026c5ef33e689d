import type { PriceList } from '@lic/core';
import { policyOf, userKeyUnder } from '../records/policy-of.ts';
import { type LostPrices, type PriceHistory, withPrices } from './price-history.ts';
import type { TrackerState } from './tracker-state.ts';

/** What the policies of a whole record say about any of its periods. */
export interface PolicyTerms {
  readonly history: PriceHistory;
  readonly lostPrices: LostPrices | undefined;
  /** The prices of the newest policy. */
  readonly prices: PriceList | undefined;
  /** The form of a name that is equal for all spellings of a user, under the newest policy. */
  userKey(user: string): string;
}

/** Follows a record's policies, also those after a report's period, since they may correct its prices. */
export class PolicyHistory {
  prices: PriceHistory;
  #newest: string | undefined;
  #lost: LostPrices | undefined;

  constructor(state: TrackerState) {
    this.prices = termsIn(state).history;
    this.#newest = state.policy;
    this.#lost = state.lostPrices;
  }

  /** The records before the first one are gone, and no state was kept from them. */
  noteLostStart(): void {
    this.#lost = this.#newest === undefined ? {} : { untilMs: 0 };
  }

  /** A policy that can't be read, as in a masked record, leaves the prices as they are. */
  take(text: string | undefined, atMs: number): void {
    const policy = policyOf(text);
    this.#newest = text;
    if (this.#lost !== undefined) this.#lost = { untilMs: this.#lost.untilMs ?? atMs };
    if (policy !== undefined) this.prices = withPrices(this.prices, policy.prices, atMs);
  }

  /** @param active The policy at the end of the report's period. */
  store(active: string | undefined): Pick<TrackerState, 'prices' | 'lostPrices' | 'laterPolicy'> {
    const laterPolicy = this.#newest === active ? undefined : this.#newest;
    return { prices: this.prices, lostPrices: this.#lost, laterPolicy };
  }
}

/** If the records before a state are gone, its policy's prices are the first that are known. */
export function termsIn({ prices, lostPrices, policy, laterPolicy }: TrackerState): PolicyTerms {
  const history = prices ?? withPrices([], policyOf(policy)?.prices, 0);
  const newest = policyOf(laterPolicy ?? policy);
  return { history, lostPrices, prices: newest?.prices, userKey: (user) => userKeyUnder(newest, user) };
}
