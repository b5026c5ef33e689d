import type { Price, PriceList } from '@lic/core';
import { poolKey } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';

/** A price that a policy has set, changed or removed. It is plain JSON. */
export interface PriceChange extends Pick<Price, 'feature' | 'version'> {
  /** When its policy became active, UTC milliseconds. */
  readonly atMs: number;
  /** Undefined if the price was removed. */
  readonly price?: (Pick<Price, 'amount' | 'per' | 'from'> & { readonly currency: string }) | undefined;
}

/** All changes of prices, in the order of their policies. */
export type PriceHistory = readonly PriceChange[];

/** Says that a history lacks the prices of policies whose records are gone. */
export interface LostPrices {
  /** When the oldest known policy became active; 0 if it was active from the start. Undefined until one is found. */
  readonly untilMs?: number;
}

/** One key for a price, however its version is spelled. */
export const priceKey = ({ feature, version }: Pick<Price, 'feature' | 'version'>): string =>
  version === undefined ? feature : poolKey(feature, version);

/** Adds the prices of a policy, as far as they differ from the last ones. */
export function withPrices(history: PriceHistory, list: PriceList | undefined, atMs: number): PriceHistory {
  const last = new Map(history.map((change) => [priceKey(change), change]));
  const listed = (list?.features ?? []).map(({ feature, version, amount, per, from }): PriceChange => {
    return { feature, version, atMs, price: { amount, per, from, currency: list!.currency } };
  });
  const keys = new Set(listed.map(priceKey));
  const removed = [...last.values()]
    .filter((change) => change.price !== undefined && !keys.has(priceKey(change)))
    .map(({ feature, version }) => ({ feature, version, atMs }));
  const changed = listed.filter((change) => isNew(change, last.get(priceKey(change))));
  if (changed.length + removed.length === 0) return history;
  const redated = new Set(
    changed.flatMap((change) => {
      const before = last.get(priceKey(change));
      return change.price?.from !== undefined && before?.price?.from !== undefined && hasSameAmount(change, before)
        ? before
        : [];
    }),
  );
  return [...history.filter((change) => !redated.has(change)), ...changed, ...removed];
}

/** Dropping a day that has passed changes nothing. Dropping one that is still to come makes the price apply now. */
function isNew(change: PriceChange, before: PriceChange | undefined): boolean {
  if (before === undefined || !hasSameAmount(change, before)) return true;
  const from = change.price?.from;
  return from === undefined ? startMsOf(before) > change.atMs : from !== before.price?.from;
}

const hasSameAmount = ({ price: one }: PriceChange, { price: other }: PriceChange): boolean =>
  one?.amount === other?.amount && one?.per === other?.per && one?.currency === other?.currency;

/** When a change takes effect. */
export const startMsOf = ({ atMs, price }: PriceChange): number =>
  price?.from === undefined ? atMs : Date.parse(price.from);

/**
 * The start of the stretch around a time in which no price can change, whatever later policies say: its UTC day, or a
 * change within that day.
 */
export function pricedSinceMs(history: PriceHistory, atMs: number): number {
  const changedMs = history.findLast((change) => change.atMs <= atMs)?.atMs ?? Number.NEGATIVE_INFINITY;
  return Math.max(Math.floor(atMs / dayMs) * dayMs, changedMs);
}
