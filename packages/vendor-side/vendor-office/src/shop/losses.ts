import type { Cause } from '../causes/cause.ts';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { machinesOn } from '../journal/machines.ts';
import type { PlannedOrder } from '../office/order-change.ts';

type Sold = Pick<LicenseEntry, 'holdings' | 'sale'>;

/** Days on which a number is lower than before. */
interface Fall {
  readonly first: Day;
  last: Day;
  readonly before: number;
  readonly after: number;
}

/** Lists the products, desktops and maintenance that an order takes away from today on. Pure. */
export function lossesOf({ entry, plan }: PlannedOrder, old: Sold | undefined): Cause[] {
  if (old === undefined) return [];
  const days = daysOfChange([old, entry], dayOf(entry.at));
  const fallsOf = (countOn: (sold: Sold, day: Day) => number) =>
    fallsOn(days, (day) => ({ before: countOn(old, day), after: countOn(entry, day) }));

  const products = [...new Set(old.holdings.map(({ product }) => product))];
  const seats = products.flatMap((product) =>
    fallsOf((sold, day) => quantityOn(sold, day, product)).map(
      (fall): Cause => ({ code: 'takesSeats', product, ...fall }),
    ),
  );
  const desktops = fallsOf(desktopsOn).map((fall): Cause => ({ code: 'takesDesktops', ...fall }));
  const maintenance = Object.entries(plan.maintenance?.before ?? {}).flatMap(([feature, before]): Cause[] => {
    const after = plan.maintenance?.after[feature];
    return after !== undefined && after < before ? [{ code: 'takesMaintenance', feature, before, after }] : [];
  });
  return [...seats, ...desktops, ...maintenance];
}

/** Today, and the later days on which a quantity or the number of desktops may change. */
function daysOfChange(versions: readonly Sold[], today: Day): Day[] {
  const days = versions.flatMap(({ holdings, sale }) => [
    ...holdings.flatMap(({ from, until }) => [dayOf(from), dayOf(until) + 1]),
    ...(sale?.later ?? []).map(({ from }) => dayOf(from)),
  ]);
  return [today, ...new Set(days.filter((day) => day > today && day !== Infinity))].sort((a, b) => a - b);
}

function fallsOn(days: readonly Day[], countsOn: (day: Day) => Pick<Fall, 'before' | 'after'>) {
  const falls: Fall[] = [];
  for (const [at, first] of days.entries()) {
    const { before, after } = countsOn(first);
    if (after >= before) continue;
    const last = (days[at + 1] ?? Infinity) - 1;
    const previous = falls.at(-1);
    if (previous?.last === first - 1 && previous.before === before && previous.after === after) previous.last = last;
    else falls.push({ first, last, before, after });
  }
  return falls.map(({ first, last, before, after }) => ({
    before,
    after,
    from: dateOf(first),
    ...(last !== Infinity && { until: dateOf(last) }),
  }));
}

function heldOn({ holdings }: Sold, day: Day): Sold['holdings'] {
  return holdings.filter(({ from, until }) => dayOf(from) <= day && day <= dayOf(until));
}

function quantityOn(sold: Sold, day: Day, product: string): number {
  return heldOn(sold, day).reduce((sum, one) => (one.product === product ? sum + one.quantity : sum), 0);
}

/** A sale keeps its number of desktops after its end, but they then have nothing. */
function desktopsOn(sold: Sold, day: Day): number {
  return heldOn(sold, day).length === 0 ? 0 : machinesOn(sold.sale, dateOf(day));
}
