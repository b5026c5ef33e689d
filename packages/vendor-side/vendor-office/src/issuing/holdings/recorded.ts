import type { Holding, LicenseEntry } from '../../journal/entries.ts';
import type { Editions } from '../editions.ts';
import { isPermanent, latest } from './holding.ts';

// The journal has one maintenance date for each feature, which 0.4.0 reads and writes too. A holding records only
// where it differs. While an order is planned, each permanent holding has the dates of all its features.

/** One of a customer's entries, with holdings that each have their whole maintenance and their own end. */
export function expanded(entry: LicenseEntry, files: readonly LicenseEntry[], editions: Editions): LicenseEntry {
  // 0.4.0 writes no `ownEnd`, also for holdings that had one. An add-on is the last holding of its first entry.
  const hasOwnEnds = entry.holdings.some(({ ownEnd }) => ownEnd !== undefined);
  const addOns = (hasOwnEnds ? [] : files)
    .flatMap(({ reasons, holdings }) => (reasons.includes('add') ? holdings.slice(-1) : []))
    .filter(({ renews, until }) => !renews && until !== undefined);
  const holdings = entry.holdings.map((holding): Holding => {
    if (isPermanent(holding)) {
      const dates = new Map(Object.entries({ ...entry.maintenance, ...holding.maintenance }));
      const { features } = editions.definition(holding.edition);
      return {
        ...holding,
        maintenance: Object.fromEntries(features.map(({ name }) => [name, dates.get(name) ?? null])),
      };
    }
    const isAddOn =
      !holding.renews && addOns.some(({ from, until }) => until === holding.until && from === holding.from);
    return isAddOn ? { ownEnd: holding.until, ...holding } : holding;
  });
  return { ...entry, holdings };
}

/** The latest maintenance that was sold for each feature of permanent holdings, or null. */
export function soldMaintenance(holdings: readonly Holding[]): Map<string, string | null> {
  const dates = new Map<string, string | null>();
  for (const { maintenance = {} } of holdings.filter(({ until }) => until === undefined))
    for (const [name, date] of Object.entries(maintenance)) dates.set(name, latest([date, dates.get(name)]));
  return dates;
}

/** The reverse of {@link expanded}. */
export function recorded(holdings: readonly Holding[]): Pick<LicenseEntry, 'holdings' | 'maintenance'> {
  const common = soldMaintenance(holdings);
  const dated = [...common].flatMap(([name, date]) => (date === null ? [] : [[name, date] as const]));
  return {
    holdings: holdings.map(({ maintenance, ...holding }) => {
      if (maintenance === undefined) return holding;
      const own = Object.entries(maintenance).filter(([name, date]) => date !== (common.get(name) ?? null));
      return own.length === 0 && holding.until === undefined
        ? holding
        : { ...holding, maintenance: Object.fromEntries(own) };
    }),
    ...(dated.length > 0 && { maintenance: Object.fromEntries(dated) }),
  };
}
