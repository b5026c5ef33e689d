import { type Day, dayOf } from '../../input/calendar.ts';
import {
  covers,
  type FeaturesOf,
  type Grant,
  grantOf,
  type Item,
  isSameItem,
  itemsOf,
  mostOf,
  sumOf,
} from './items.ts';
import type { PaidPeriod } from './paid-periods.ts';

/** What a subscription grants from `first` to `last`, both included. */
export interface Span extends Grant {
  readonly first: Day;
  readonly last: Day;
  /** The items as the shop has last ordered them. The span grants more while a reduction is undecided. */
  readonly ordered: readonly Item[];
  /** The references of the periods that would grant less on these days, if their reductions were accepted. */
  readonly reductions: readonly string[];
}

/** What a customer's paid periods grant after an order. */
export interface Subscription {
  /** The edition of each product, which all periods share. */
  readonly subscribed: Readonly<Record<string, string>>;
  readonly spans: readonly Span[];
  readonly paid: readonly PaidPeriod[];
  /** The machines that other orders had paid for before the first period, and their last day. */
  readonly earlierSale?: { readonly machines: number; readonly last: Day } | undefined;
}

/** A period with its first day, and its last one after the ends that cut all of it. */
interface Dated {
  readonly period: PaidPeriod;
  readonly first: Day;
  readonly last: Day;
}

/** A period on one day, with the items that it states for that day. */
interface Covering {
  readonly period: PaidPeriod;
  readonly items: readonly Item[];
}

/**
 * Items that are decided together. Usually a share has one item. An undecided reduction with `items` keeps all that it
 * names in one share, because the customer has the most of each product among them.
 */
interface Share {
  readonly ordered: readonly Item[];
  readonly granted: readonly Item[];
  /** The periods that have ordered these items last, unless they may reduce. */
  readonly undecided: readonly Covering[];
}

/**
 * Computes what a set of periods grants, in order of time. Days that grant nothing are left out. Pure, and the sequence
 * of the periods does not matter. A returning customer's subscriptions are decided one by one, and add up.
 */
export function timelineOf(periods: readonly PaidPeriod[], featuresOf: FeaturesOf): Span[] {
  const dated = periods
    .toSorted(byRank)
    .map((period): Dated => ({ period, first: dayOf(period.from), last: lastDayOf(period) }));
  const changes = dated.flatMap(({ period, first, last }) => [
    first,
    last + 1,
    ...period.ends.map(({ until }) => dayOf(until) + 1),
  ]);
  const days = [...new Set(changes)].sort((a, b) => a - b);
  const names = new Set(dated.map(({ period }) => period.subscription));
  const subscriptions = Array.from(names, (name) => dated.filter(({ period }) => period.subscription === name));
  return days.flatMap((first, at) => {
    const shares = subscriptions.flatMap((own) => decide(coveringOn(first, own), featuresOf));
    const span = { first, last: (days[at + 1] ?? first) - 1, ...totalOf(shares) };
    return span.products.size === 0 ? [] : span;
  });
}

/**
 * Sorts periods so that the one that decides comes last. Among periods with items and one instant, a change follows the
 * period that it credits, and otherwise the larger one decides.
 */
function byRank(a: PaidPeriod, b: PaidPeriod): number {
  const hasItems = ({ items }: PaidPeriod): number => Number(items !== undefined);
  const isChange = ({ items = [] }: PaidPeriod): number => Number(items.some(({ quantity }) => quantity === 0));
  const sizeOf = ({ items = [] }: PaidPeriod): number => items.reduce((sum, { quantity }) => sum + quantity, 0);
  return (
    a.rankMs - b.rankMs ||
    hasItems(a) - hasItems(b) ||
    isChange(a) - isChange(b) ||
    sizeOf(a) - sizeOf(b) ||
    (a.reference < b.reference ? -1 : 1)
  );
}

/** A period's last day, after the ends that cut all of it. */
function lastDayOf({ until, ends }: PaidPeriod): Day {
  return Math.min(dayOf(until), ...ends.filter(({ items }) => items === undefined).map((end) => dayOf(end.until)));
}

/**
 * The periods that cover a day, by rank.
 *
 * A shop that sent no `at` could not end a year that a month of another product had replaced. Each further month had to
 * replace the year again. A period with items does that too, although it does not name the year's product.
 */
function coveringOn(day: Day, dated: readonly Dated[]): Covering[] {
  const covering: Covering[] = [];
  let givenUp: Item[] = [];
  for (const { period, first, last } of dated) {
    if (first > day) continue;
    if (day <= last) {
      const items = itemsOn(day, period);
      covering.push({ period, items: period.items === undefined ? items : [...givenUp, ...items] });
      givenUp = [];
    } else if (period.at === undefined) {
      const undated = covering.filter((one) => one.period.at === undefined).flatMap(({ items }) => items);
      givenUp = undated.filter(({ product }) => !Object.hasOwn(period.products, product)).map(removed);
    }
  }
  return covering;
}

function removed(item: Item): Item {
  return { ...item, quantity: 0, machines: 0 };
}

/** A period's items on a day. An item that has ended stays as a removed one, so that its predecessor does not return. */
function itemsOn(day: Day, period: PaidPeriod): Item[] {
  const ended = period.ends.filter(({ until }) => dayOf(until) < day).flatMap(({ items = [] }) => items);
  return itemsOf(period).map((item) => (ended.some((name) => isSameItem(name, item)) ? removed(item) : item));
}

/** Decides between the periods that cover a day. They are sorted by rank. */
function decide(covering: readonly Covering[], featuresOf: FeaturesOf): readonly Share[] {
  let shares: readonly Share[] = [];
  for (const tied of tiesAmong(covering)) shares = applyPeriods(tied, shares, featuresOf);
  return shares;
}

function totalOf(shares: readonly Share[]): Omit<Span, 'first' | 'last'> {
  return {
    ...grantOf(shares.flatMap(({ granted }) => granted)),
    ordered: shares.flatMap(({ ordered }) => ordered),
    reductions: shares.flatMap(reductionsIn),
  };
}

/** Groups the periods that have one rank. A period with items stays alone, since it may concern other items. */
function tiesAmong(covering: readonly Covering[]): Covering[][] {
  const ties: Covering[][] = [];
  for (const one of covering) {
    const last = ties.at(-1);
    if (one.period.items === undefined && last?.[0]?.period.rankMs === one.period.rankMs) last.push(one);
    else ties.push([one]);
  }
  return ties;
}

/**
 * Applies the periods of one rank to the items that they name. They replace those items if they take nothing away, or
 * may reduce. Otherwise the most of each product counts.
 */
function applyPeriods(tied: readonly Covering[], shares: readonly Share[], featuresOf: FeaturesOf): Share[] {
  const statesAll = tied.some(({ period }) => period.items === undefined);
  const names = tied.flatMap(({ items }) => items);
  const isNamed = (item: Item): boolean => statesAll || names.some((name) => isSameItem(name, item));
  const touched = shares.filter((share) => share.ordered.some(isNamed));
  const untouched = shares.filter((share) => !touched.includes(share));
  const unnamed = touched.flatMap((share) => share.ordered).filter((item) => !isNamed(item));
  const ordered = [...unnamed, ...statedBy(tied)];
  const had = sumOf(touched.flatMap(({ granted }) => granted));

  const mayReduce = tied.some(({ period }) => period.mayReduce === true);
  // What an end takes away is decided already, so it does not turn an upgrade into a reduction.
  const withoutEnds = statedBy(tied.map(({ period }) => ({ period, items: itemsOf(period) })));
  const replaces = mayReduce || covers(grantOf([...unnamed, ...withoutEnds]), grantOf(had), featuresOf);
  if (!replaces) {
    const share = { ordered, granted: mostOf([had, sumOf(ordered)]), undecided: tied };
    return [...untouched, ...(statesAll ? splitByProduct(share) : [share])];
  }
  // The smaller periods of a tie remain reductions.
  if (!mayReduce && tied.length > 1) return [...untouched, { ordered, granted: ordered, undecided: tied }];
  return [...untouched, ...ordered.map((item) => ({ ordered: [item], granted: [item], undecided: [] }))];
}

/**
 * Gives each product of a reduction without `items` a share of its own. Such a period may only have omitted an
 * unchanged item, which a later period must be able to change, or to leave alone.
 */
function splitByProduct({ ordered, granted, undecided }: Share): Share[] {
  return granted.map((item) => ({
    ordered: [ordered.find(({ product }) => product === item.product) ?? removed(item)],
    granted: [item],
    undecided,
  }));
}

/** The items that periods of one rank state. In a tie the most of each counts, unless a period may reduce. */
function statedBy(tied: readonly Covering[]): readonly Item[] {
  const [first, second] = tied;
  if (first !== undefined && second === undefined) return first.items;
  const reducing = tied.map(({ period }) => period).filter(({ mayReduce }) => mayReduce === true);
  const kept = tied.filter(
    ({ period }) => period.mayReduce === true || reducing.every(({ unseen }) => unseen?.includes(period.reference)),
  );
  return mostOf(kept.map(({ items }) => items));
}

function reductionsIn({ granted, undecided }: Share): string[] {
  const most = grantOf(granted);
  const isLess = ({ products, machines }: Grant): boolean =>
    machines < most.machines || [...most.products].some(([name, quantity]) => (products.get(name) ?? 0) < quantity);
  return undecided.filter(({ items }) => isLess(grantOf(items))).map(({ period }) => period.reference);
}
