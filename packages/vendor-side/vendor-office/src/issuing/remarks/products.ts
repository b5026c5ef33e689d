import { compareVersions, type SeatTimeline } from '@lic/core';
import type { Cause } from '../../causes/cause.ts';
import type { Stock } from '../../journal/entries.ts';
import type { Draft } from './draft.ts';

/** A higher version of a feature replaces one that the customer had. */
export function versionRises({ before, after }: Draft): Cause[] {
  const byFeature = new Map<string, readonly SeatTimeline[]>();
  for (const seats of after) byFeature.set(seats.feature, [...(byFeature.get(seats.feature) ?? []), seats]);
  const raised = before.filter((seats) => isRaised(seats, byFeature.get(seats.feature) ?? []));
  const names = [...new Set(raised.map(({ feature }) => feature))];
  return names.length > 0 ? [{ code: 'versionRises', names }] : [];
}

function isRaised(old: SeatTimeline, ofFeature: readonly SeatTimeline[]): boolean {
  const keepsVersion = ofFeature.some(({ version }) => compareVersions(version, old.version) === 0);
  return !keepsVersion && hasVersionAbove(ofFeature, old.version);
}

/** Metered units stay at their version beside a stock of a higher one, because each stock has its own counter. */
export function unitsKeepVersion({ entry: { stocks = [] } }: Draft): Cause[] {
  const stocksOf = (feature: string): Stock[] => stocks.filter(({ name }) => name === feature);
  return stocks
    .filter(({ name, version, count }) => count > 0 && hasVersionAbove(stocksOf(name), version))
    .map(({ name, version, count }) => ({ code: 'unitsKeepVersion', feature: name, version, count }));
}

function hasVersionAbove(candidates: readonly { readonly version: string }[], version: string): boolean {
  return candidates.some((candidate) => compareVersions(candidate.version, version) > 0);
}

/** The catalog has dropped or changed a product, which the customer keeps as it was sold. */
export function productDiffersFromCatalog({ entry, editions }: Draft): Cause[] {
  const lastSoldEditions = new Map(entry.holdings.map(({ product, edition }) => [product, edition]));
  return [...lastSoldEditions].flatMap(([product, sold]): Cause[] => {
    const current = editions.current(product);
    if (current === undefined) return [{ code: 'productDiscontinued', product }];
    return current === sold ? [] : [{ code: 'productChanged', product }];
  });
}

/** An add-on of this order has an end of its own, so a renewal will leave it out. */
export function addOnNotRenewed({ order: { add = {} }, entry: { holdings } }: Draft): Cause[] {
  // An add-on appends one holding for each of its products.
  const added = holdings.slice(holdings.length - Object.keys(add).length);
  return added.flatMap(({ product, until, renews }): Cause[] =>
    renews || until === undefined ? [] : [{ code: 'addOnNotRenewed', product, until }],
  );
}
