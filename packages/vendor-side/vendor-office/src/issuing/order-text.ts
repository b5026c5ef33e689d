import { type Cause, inWords } from '../causes/cause.ts';
import type { OrderChange, RecordedOrder } from '../causes/recorded-order.ts';
import { dateOf, dayOf } from '../input/calendar.ts';
import { type LicenseEntry, nameOf } from '../journal/entries.ts';
import { ancestryOf, headsOf, keyOf, parentsOf } from '../journal/forks.ts';
import { periodOf, subtractPeriods } from './periods.ts';

/** What one of a customer's files has changed. */
export function changeOf(entry: LicenseEntry, files: readonly LicenseEntry[]): OrderChange {
  const { reasons, period, takesBack, licensee } = entry;
  const [parent, ...merged] = parentsOf(entry, files);
  const undone = takesBack === undefined ? [] : files.filter((one) => takesBack.includes(keyOf(one))).map(nameOf);
  // The orders that a merge combines say what they have changed.
  if (merged.length > 0) return { reasons, seats: [], maintainedUntil: [], replaced: [], undone };
  const known = maintenanceIn(parent).map((pair) => pair.join());
  const maintainedUntil = maintenanceIn(entry)
    .filter((pair) => !known.includes(pair.join()))
    .flatMap(([, until]) => until ?? []);
  const desktops = desktopsIn(entry, parent);
  const isRenamed = parent !== undefined && parent.licensee !== licensee;
  return {
    reasons,
    ...(period !== undefined && { event: period.type }),
    seats: seatsIn(entry, parent),
    ...(desktops !== undefined && { desktops }),
    maintainedUntil: [...new Set(maintainedUntil)],
    // A hosted server has no successor of its name.
    replaced: entry.moveId === undefined ? (entry.replaced ?? []).map(({ name }) => name) : [],
    ...(isRenamed && { licensee: { before: parent.licensee, after: licensee } }),
    undone,
  };
}

function seatsIn(entry: LicenseEntry, parent: LicenseEntry | undefined): OrderChange['seats'] {
  const products = new Set([...entry.holdings, ...(parent?.holdings ?? [])].map(({ product }) => product));
  return [...products].flatMap((product) => {
    const periodsIn = (one?: LicenseEntry) =>
      (one?.holdings ?? []).filter((held) => held.product === product).map(periodOf);
    const before = periodsIn(parent);
    const after = periodsIn(entry);
    const lost = subtractPeriods(before, after).map((one) => ({ ...one, amount: -one.amount }));
    return [...lost, ...subtractPeriods(after, before)]
      .filter(({ last }) => last >= dayOf(entry.at))
      .map(({ first, last, amount }) => ({
        product,
        amount,
        from: dateOf(first),
        ...(last !== Infinity && { until: dateOf(last) }),
      }));
  });
}

function desktopsIn(entry: LicenseEntry, parent: LicenseEntry | undefined): OrderChange['desktops'] {
  const before = parent?.sale?.machines;
  const after = entry.sale?.machines;
  if (after === undefined || (after === before && !entry.reasons.includes('sale'))) return undefined;
  return { ...(before !== undefined && { before }), after };
}

function maintenanceIn(entry: LicenseEntry | undefined): [feature: string, until: string | null][] {
  return [entry, ...(entry?.holdings ?? [])].flatMap((one) => Object.entries(one?.maintenance ?? {}));
}

/** The facts by which a message names an order. */
export function recordedOrder(entry: LicenseEntry, files: readonly LicenseEntry[]): RecordedOrder {
  const { at, reference } = entry;
  return {
    name: nameOf(entry),
    day: at.slice(0, 10),
    ...(reference !== undefined && { reference }),
    change: changeOf(entry, files),
  };
}

/** The orders that one of the newest files lacks. Undefined without a fork. */
export function forkOf(files: readonly LicenseEntry[]): Cause | undefined {
  const heads = headsOf(files);
  const customer = heads[1]?.customer;
  if (customer === undefined) return undefined;
  const ancestries = heads.map((head) => ancestryOf(head, files));
  const concerned = files.filter((one) => ancestries.some((ancestry) => !ancestry.has(one)));
  return { code: 'forked', customer, orders: concerned.map((one) => recordedOrder(one, files)) };
}

/** A fork in the command's words. Undefined without one. */
export function describeFork(files: readonly LicenseEntry[]): string | undefined {
  const fork = forkOf(files);
  return fork && inWords(fork, 'command');
}
