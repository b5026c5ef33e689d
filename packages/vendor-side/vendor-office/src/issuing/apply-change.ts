import { compareVersions } from '@lic/core';
import type { Day } from '../input/calendar.ts';
import type { LicenseEntry, Stock } from '../journal/entries.ts';
import { mergeHoldings } from './holdings/merge-holdings.ts';

/** What an order has changed: the customer's entries before and after it. Swapped, they take the order back. */
export interface Change {
  readonly from: LicenseEntry;
  readonly to: LicenseEntry;
}

/**
 * Applies a change to another state than the one that it was made from, as a three-way merge does. Undefined if they
 * conflict, because both have changed the same thing. Renewing holdings of the result may end on different days.
 */
export function applyChange(state: LicenseEntry, change: Change, today: Day): LicenseEntry | undefined {
  const { from, to } = change;
  const conflicts: unknown[] = [];
  const merged = <Value>(read: (entry: LicenseEntry) => Value): Value => {
    const [ours, base, theirs] = [state, from, to].map((entry) => JSON.stringify(read(entry)));
    if (base === theirs) return read(state);
    if (ours !== base && ours !== theirs) conflicts.push(ours);
    return read(to);
  };
  const isSameSize = new Set([state, from, to].map(({ servers }) => servers.length)).size === 1;
  // What paid periods decide is computed anew after the change.
  const hasPeriodMachines =
    [state, from, to].some(({ subscribed }) => subscribed) && [state, from, to].every(({ sale }) => sale?.machines);
  const own = ({ holdings }: LicenseEntry) => holdings.filter(({ isPeriod }) => isPeriod !== true);
  const updated = Object.entries(to.subscribed ?? {}).filter(([name, edition]) => from.subscribed?.[name] !== edition);
  const facts = {
    subscribed: { ...state.subscribed, ...Object.fromEntries(updated) },
    licensee: merged(({ licensee }) => licensee),
    keyId: merged(({ keyId }) => keyId),
    hostId: merged(({ hostId }) => hostId),
    sale: hasPeriodMachines ? state.sale : merged(({ sale }) => sale),
    trialDays: merged(({ trialDays }) => trialDays),
    termsOf: merged(({ termsOf }) => termsOf),
    isUncounted: merged(({ isUncounted }) => isUncounted),
    isHosted: merged(({ isHosted }) => isHosted),
    servers: isSameSize
      ? state.servers.flatMap((_, at) => merged(({ servers }) => servers[at] ?? []))
      : merged(({ servers }) => servers),
  };
  const holdings = mergeHoldings({ ours: own(state), base: own(from), theirs: own(to) }, today);
  if (conflicts.length > 0 || holdings === undefined) return undefined;
  const ofPeriods = state.holdings.filter(({ isPeriod }) => isPeriod);
  return { ...state, ...facts, holdings: [...ofPeriods, ...holdings], stocks: changedStocks(state, change) };
}

/**
 * Merges a change into the stocks, where purchases add up. A stock keeps its first day and never gets an older version,
 * which would reset its counter.
 */
function changedStocks(state: LicenseEntry, { from, to }: Change): Stock[] {
  const stocksIn = ({ stocks = [] }: LicenseEntry) =>
    new Map(stocks.map((one) => [`${one.name} ${stocks.filter(({ name }) => name === one.name).indexOf(one)}`, one]));
  const [ours, base, theirs] = [stocksIn(state), stocksIn(from), stocksIn(to)];
  const bought = (stock?: Stock): number => (stock?.count ?? 0) - (stock?.ofPeriods ?? 0);
  return [...new Map([...theirs, ...ours])].map(([key, stock]) => {
    const { version = stock.version } = theirs.get(key) ?? {};
    return {
      ...stock,
      version: compareVersions(version, stock.version) > 0 ? version : stock.version,
      count:
        Math.max(0, bought(ours.get(key)) + bought(theirs.get(key)) - bought(base.get(key))) + (stock.ofPeriods ?? 0),
    };
  });
}
