import type { PriceList } from '@lic/core';
import type { FeatureUse } from '@lic/protocol/api';
import type { PolicyTerms } from '../tracking/policy-history.ts';
import { type LostPrices, type PriceHistory, withPrices } from '../tracking/price-history.ts';
import { rowKey } from '../tracking/terms.ts';
import type { Totals } from '../tracking/totals.ts';

/** Units that were consumed at one price, for one project and by a member of the same groups. */
export interface DatedUnits {
  readonly atMs: number;
  readonly units: number;
  readonly project: string;
  readonly groups: readonly string[];
}

/** What costs need of a record, apart from its summary. */
export interface PricedPast {
  /** The prices of the newest policy. */
  readonly prices: PriceList | undefined;
  readonly history: PriceHistory;
  readonly lostPrices?: LostPrices | undefined;
  /** Absent if each feature has one price throughout, so that the summary's totals suffice. */
  readonly unitsOf?: (use: FeatureUse) => Iterable<DatedUnits>;
}

/** @param today The active prices, if the caller knows them. The record of their policy may have been deleted. */
export function pricedPast(
  totals: Totals,
  { history, lostPrices, prices }: PolicyTerms,
  today: { readonly prices?: PriceList | undefined; readonly nowMs: number },
): PricedPast {
  const sinceMs = Math.max(today.nowMs, history.at(-1)?.atMs ?? 0);
  return {
    prices: today.prices ?? prices,
    history: today.prices === undefined ? history : withPrices(history, today.prices, sinceMs),
    lostPrices,
    *unitsOf({ feature, version }) {
      for (const [{ project, groups }, { datedUnits }] of totals.rows.get(rowKey({ feature, version }))?.uses ?? [])
        for (const [atMs, units] of datedUnits ?? []) yield { atMs, units, project, groups };
    },
  };
}
