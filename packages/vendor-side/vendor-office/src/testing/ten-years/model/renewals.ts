import { type Product, siblings, termsOf, versionIn } from './catalog.ts';
import { editionChoice } from './purchases.ts';
import { combined, isSelected, type Occasion, type Sale } from './sale.ts';
import {
  dateOf,
  graceEndOf,
  held,
  type Line,
  maintenanceEnds,
  quantityOn,
  type Sold,
  unitsOf,
  yearsFrom,
} from './sold.ts';

/** Moves the selected lines to today's versions. */
export function update(at: Occasion, seats?: string): Sale {
  const { sold, today, release, reference } = at;
  const updated = (line: Line): Line =>
    isSelected(line, seats) ? { ...line, version: versionIn(release, line.product) } : line;
  const owned = held(sold, today);
  const changed = owned.filter((line) => updated(line).version !== line.version);
  // Prepaid units that are new to a product come once for each seat, however many periods it has.
  const gaining = changed
    .filter((line) => unitsOf(updated(line)).length > unitsOf(line).length)
    .map((line) => ({ ...updated(line), first: Math.max(line.first, today), last: Math.max(line.last, today) }));
  const quantity = Math.max(...gaining.map(({ first }) => quantityOn(gaining, first)));
  const units = gaining.slice(0, 1).flatMap((line) => unitsOf({ ...line, reference, quantity }));
  const mainFeature = (line: Line) => termsOf(line)[0]?.name;
  const splits = (line: Line, other: Line): boolean =>
    mainFeature(other) === mainFeature(line) &&
    other.version === line.version &&
    updated(other).version !== updated(line).version;
  const isMixed =
    changed.some(({ term, last }) => term === 'permanent' && last >= today) &&
    owned.some(({ term }) => term !== 'permanent');
  return {
    order: { reference, update: true, ...(seats !== undefined && { seats }) },
    sold: { ...sold, lines: sold.lines.map(updated), units: [...sold.units, ...units] },
    isAmbiguous: seats === undefined && isMixed,
    kinds: [
      isMixed && 'update of permanent seats beside rented ones',
      changed.some((line) => owned.some((other) => splits(line, other))) && 'update of a part of a pool',
      changed.some((line) => mainFeature(line) !== mainFeature(updated(line))) && 'update to a suite',
      units.length > 0 && 'update with new prepaid units',
    ],
  };
}

/** A late renewal keeps the anniversary, unless it has a `start` or its whole term would be in the past. */
function maintained(
  line: Line,
  { today, years, start }: { today: number; years: number; start?: number | undefined },
): Line {
  const end = line.maintainedUntil;
  if (end === undefined) return line;
  const last = yearsFrom(start !== undefined && end < Math.min(today, start) ? start : end + 1, years);
  return { ...line, maintainedUntil: last < today ? yearsFrom(today, years) : last };
}

/** Renews only the maintenance. After a lapse, it may be reinstated from a chosen day. */
export function maintenanceRenewal({ sold, today, reference, random }: Occasion): Sale {
  const end = Math.min(...maintenanceEnds(sold.lines));
  const start =
    end < today && random.chance(0.5) ? random.between(Math.max(end + 1, today - 100), today + 10) : undefined;
  const rented = sold.lines.find(({ renews }) => renews);
  const words = random.pick([{ maintenance: '1y' }, { renew: '1y', ...(rented && { seats: 'permanent' }) }]);
  return {
    order: { reference, ...words, ...(start !== undefined && { start: dateOf(start) }) },
    sold: { ...sold, lines: sold.lines.map((line) => maintained(line, { today, years: 1, start })) },
    kinds: [
      start !== undefined && 'maintenance reinstated with a start',
      rented !== undefined && rented.last < today && 'maintenance renewed beside a lapsed rental',
    ],
  };
}

/** The lines of the subscription's next period, and the options that order them. */
interface Period {
  readonly lines: readonly Line[];
  readonly order?: Sale['order'];
  readonly isAmbiguous?: boolean;
  readonly sold?: Partial<Sold>;
}

/** Renews the subscription and, unless `seats` excludes it, the maintenance. */
export function renewal(
  at: Occasion,
  { years, seats, change }: { years: number; seats: string | undefined; change?: 'quantity' | 'product' | undefined },
): Sale {
  const { sold, today, reference } = at;
  const old = sold.lines.filter(({ renews }) => renews);
  const end = old[0]!.last;
  const isLapsed = old.every((line) => graceEndOf(line) < today);
  const first = isLapsed ? today : end + 1;
  const same = old.map((line) => ({ ...line, reference, first, last: yearsFrom(first, years) }));
  const period: Period =
    change === undefined ? { lines: same } : { quantity: resized, product: renamed }[change](at, same);
  const isMaintained = (line: Line): boolean => isSelected(line, seats) && period.order?.products?.[line.product] !== 0;
  const kept = sold.lines.map((line) => ({
    ...(isMaintained(line) ? maintained(line, { today, years }) : line),
    renews: false,
  }));
  const hasOtherEnd = maintenanceEnds(sold.lines.filter(isMaintained)).some((day) => day !== end);
  const skipsAddOn = isLapsed && held(sold, today).some(({ term }) => typeof term === 'number');
  return {
    order: { reference, renew: `${years}y`, ...(seats !== undefined && { seats }), ...period.order },
    sold: { ...sold, ...period.sold, lines: [...kept, ...period.lines] },
    isAmbiguous: period.isAmbiguous === true || (seats === undefined && (hasOtherEnd || skipsAddOn)),
    kinds: [
      'renewal',
      isLapsed && hasOtherEnd && 'renewal of a lapsed rental with maintenance',
      change === 'product' && period.order !== undefined && 'renewal with another product',
    ],
  };
}

/** Another quantity of `studio`, if the subscription has one version of it. */
function resized({ random }: Occasion, lines: readonly Line[]): Period {
  const own = lines.filter(({ product }) => product === 'studio');
  if (new Set(own.map(({ version }) => version)).size !== 1) return { lines };
  const quantity = random.between(2, 12);
  return {
    lines: [...lines.filter((line) => !own.includes(line)), { ...own[0]!, quantity }],
    order: { products: { studio: quantity } },
  };
}

/** A product gives way to its sibling, which may have other terms and another version. */
function renamed(at: Occasion, lines: readonly Line[]): Period {
  const has = (name: Product): boolean => lines.some(({ product }) => product === name);
  const pairs = siblings.filter(([a, b]) => has(a) !== has(b));
  if (pairs.length === 0) return { lines };
  const [a, b] = at.random.pick(pairs);
  const [old, product] = has(a) ? [a, b] : [b, a];
  const { value: version, order, isAmbiguous } = editionChoice(at, product, false);
  const line = { ...lines[0]!, product, version, quantity: at.random.between(2, 6) };
  const choice = at.random.chance(0.3) ? { termsOf: product } : {};
  return {
    lines: [...lines.filter((one) => one.product !== old), line],
    order: { products: { [old]: 0, [product]: line.quantity }, ...order, ...choice },
    isAmbiguous,
    sold: { units: [...at.sold.units, ...unitsOf(line)], ...choice },
  };
}

/** A renewal that also updates the seats that it is for. */
export function renewalWithUpdate(at: Occasion, years: number, seats: string | undefined): Sale {
  const updated = update(at, seats);
  const change = at.random.pick(['quantity', undefined] as const);
  return combined(updated, renewal({ ...at, sold: updated.sold }, { years, seats, change }));
}
