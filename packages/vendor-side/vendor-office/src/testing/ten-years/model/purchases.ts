import { type Product, versionIn } from './catalog.ts';
import type { Occasion, Sale } from './sale.ts';
import {
  dateOf,
  graceEndOf,
  hasClearAges,
  held,
  type Line,
  maintenanceEnds,
  type Sold,
  subscriptionEnd,
  unitsOf,
  yearsFrom,
} from './sold.ts';

/** What the clerk means, and how much of it the order says. */
interface Choice {
  readonly value: number;
  readonly order: Sale['order'];
  readonly isAmbiguous: boolean;
}

export type Item = Pick<Line, 'product' | 'quantity' | 'first' | 'last'>;

function withLines(sold: Sold, lines: readonly Line[]): Sold {
  return { ...sold, lines: [...sold.lines, ...lines], units: [...sold.units, ...lines.flatMap(unitsOf)] };
}

/** `years` is `Infinity` for a permanent license, which comes with a year of maintenance. */
export function firstSale(at: Occasion, quantities: ReadonlyMap<Product, number>, years: number): Sale {
  const { today: first, reference, release } = at;
  const isPermanent = years === Infinity;
  const term = isPermanent
    ? ({ term: 'permanent', last: Infinity, renews: false, maintainedUntil: yearsFrom(first, 1) } as const)
    : ({ term: 'subscription', last: yearsFrom(first, years), renews: true } as const);
  const lines = [...quantities].map(([product, quantity]): Line => {
    return { reference, product, version: versionIn(release, product), quantity, first, ...term };
  });
  const options = isPermanent ? { for: 'permanent', maintenance: '1y' } : { for: `${years}y` };
  return {
    order: { reference, products: Object.fromEntries(quantities), ...options },
    sold: withLines(at.sold, lines),
  };
}

/** @param reduced The lines that the same order reduces, as they were. */
export function addOn(at: Occasion, item: Item, reduced: readonly Line[] = []): Sale {
  const { sold, today, reference } = at;
  const { product, quantity, first, last } = item;
  const owned = [...held(sold, today), ...reduced];
  const isPermanent = last === Infinity;
  const renews = !isPermanent && last === (subscriptionEnd(sold) ?? last);
  const edition = editionChoice(at, product, isPermanent);
  const term = termChoice(at, last, { owned, reduced, first });
  const maintenance = isPermanent ? maintenanceChoice(at, { ...item, version: edition.value }, owned) : undefined;
  const line: Line = {
    ...item,
    reference,
    version: edition.value,
    term: renews ? 'subscription' : last,
    renews,
    ...(maintenance && { term: 'permanent', maintainedUntil: maintenance.value }),
  };
  const ends = maintenanceEnds(owned);
  const start = first === today ? {} : { start: dateOf(first) };
  return {
    order: {
      reference,
      add: { [product]: quantity },
      ...start,
      ...edition.order,
      ...term.order,
      ...maintenance?.order,
    },
    sold: withLines(sold, [line]),
    isAmbiguous: [edition, term, maintenance].some((choice) => choice?.isAmbiguous),
    kinds: [
      'add-on',
      !isPermanent && ends.some((end) => end < today) && 'rental beside lapsed maintenance',
      owned.some((one) => one.term !== 'permanent' && one.last > (maintenance?.value ?? Infinity)) &&
        'permanent seats beside a longer rental',
    ],
  };
}

/** New seats get today's version, or that of the customer's oldest seats. */
export function editionChoice(
  { sold, today, release, random }: Occasion,
  product: Product,
  isPermanent: boolean,
): Choice {
  const current = versionIn(release, product);
  const own = held(sold, today).filter((line) => line.product === product);
  if (own.every(({ version }) => version === current)) return { value: current, order: {}, isAmbiguous: false };
  const peers = own.filter((line) => (line.term === 'permanent') === isPermanent && graceEndOf(line) >= today);
  const lines = peers.length > 0 ? peers : own;
  if (random.chance(0.15) || !hasClearAges(lines))
    return { value: current, order: { edition: 'catalog' }, isAmbiguous: false };
  const value = lines[0]!.version;
  if (random.chance(0.3)) return { value, order: { edition: 'sold' }, isAmbiguous: false };
  return { value, order: {}, isAmbiguous: peers.length === 0 || peers.some(({ version }) => version !== value) };
}

/** Without `--for`, seats end with a subscription that has not ended, or else are permanent. */
function termChoice(
  { today, random }: Occasion,
  value: number,
  { owned, reduced, first }: Record<'owned' | 'reduced', readonly Line[]> & Pick<Item, 'first'>,
): Choice {
  const permanent = owned.find(({ last }) => last === Infinity);
  const renewing = owned.filter(({ renews }) => renews);
  const hasEnded = renewing.length > 0 && renewing.every(({ last }) => last < today);
  // The day decides instead of a random number, so that the seeds of earlier faults keep their histories.
  if (permanent && hasEnded && value === Infinity && today % 3 > 0) {
    const isRenewable = renewing.some((line) => graceEndOf(line) >= today);
    const isAmbiguous = isRenewable || owned.some(({ term, last }) => term !== 'permanent' && last >= first);
    return { value, order: {}, isAmbiguous };
  }
  if (value !== (owned.find(({ renews }) => renews) ?? permanent)?.last || random.chance(0.3))
    return { value, order: { for: value === Infinity ? 'permanent' : dateOf(value) }, isAmbiguous: false };
  const isAmbiguous = permanent
    ? owned.some(({ term, last }) => term !== 'permanent' && last >= today)
    : reduced.some(({ term }) => typeof term === 'number' && term !== value);
  return { value, order: {}, isAmbiguous };
}

/** Without `--maintenance`, permanent seats share the latest date. */
function maintenanceChoice(
  { today, random }: Occasion,
  item: Item & { version: number },
  owned: readonly Line[],
): Choice {
  const ends = maintenanceEnds(owned);
  const value = Math.max(...ends);
  const isAmbiguous = ends.length !== 1 || value < today;
  const alike = owned.filter(({ product, version }) => product === item.product && version === item.version);
  if ((!isAmbiguous || maintenanceEnds(alike).includes(value)) && random.chance(0.8))
    return { value, order: {}, isAmbiguous };
  return { value: yearsFrom(item.first, 1), order: { maintenance: '1y' }, isAmbiguous: false };
}
