import { productNames, versionIn } from './catalog.ts';
import { addOn } from './purchases.ts';
import { combined, isSelected, type Occasion, type Sale, seatsOf } from './sale.ts';
import {
  dateOf,
  hasClearAges,
  held,
  type Line,
  maintenanceEnds,
  nothingSold,
  quantityOn,
  type Sold,
  subscriptionEnd,
} from './sold.ts';

/** Takes seats of one product and term away from `first` on. Undefined if there are none on that day. */
export function reduction(at: Occasion, first: number): (Sale & { readonly reduced: readonly Line[] }) | undefined {
  const { sold, reference, random } = at;
  const inForce = sold.lines.filter((line) => line.first <= first && first <= line.last);
  if (inForce.length === 0) return undefined;
  const chosen = random.pick(inForce);
  const { product } = chosen;
  const own = sold.lines.filter((line) => line.product === product && line.last >= first);
  // Without `--seats`, permanent seats go first, and then the subscription's.
  const hasOthers = own.some(({ term }) => term !== chosen.term);
  const presumed = ['permanent', 'subscription'].find((term) =>
    own.some((line) => line.term === term && line.first <= first),
  );
  const isImplied = (!hasOthers || presumed === chosen.term) && random.chance(0.6);
  const reduced = own.filter((line) => isSelected(line, seatsOf(chosen)));
  if (!hasClearAges(reduced)) return undefined;
  const quantity = random.pick([1, 1, quantityOn(reduced, first)]);
  let { lines } = sold;
  for (let seat = 0; seat < quantity; seat++) lines = withoutOne(lines, chosen, first);
  return {
    order: {
      reference,
      reduce: { [product]: quantity },
      start: dateOf(first),
      ...(!isImplied && { seats: seatsOf(chosen) }),
    },
    sold: { ...sold, lines },
    isAmbiguous: isImplied && hasOthers,
    kinds: ['reduction', hasOthers && presumed === 'permanent' && 'reduction among permanent and rented seats'],
    reduced,
  };
}

/** Ends the oldest seat of this product and term before `from`, and one in each later period. */
function withoutOne(lines: readonly Line[], like: Line, from: number): readonly Line[] {
  const own = lines.filter(({ product, term, last }) => product === like.product && term === like.term && last >= from);
  const day = Math.max(from, Math.min(...own.map(({ first }) => first)));
  const line = own.find(({ first }) => first <= day);
  if (line === undefined || day === Infinity) return lines;
  const parts = [
    { ...line, quantity: 1, last: day - 1, renews: false },
    { ...line, quantity: line.quantity - 1 },
  ].filter(({ quantity, first, last }) => quantity > 0 && first <= last);
  return withoutOne(
    lines.flatMap((one) => (one === line ? parts : one)),
    like,
    line.last + 1,
  );
}

/** Exchanges seats for another product, with their own term or with the one that an order without `--for` gets. */
export function swap(at: Occasion): Sale | undefined {
  const { sold, today, random } = at;
  const sale = reduction(at, today);
  if (sale === undefined) return undefined;
  const { reduced } = sale;
  const product = random.pick(productNames.filter((name) => name !== reduced[0]?.product));
  const ends = [Math.max(...reduced.map(({ last }) => last)), subscriptionEnd(sold) ?? Infinity];
  const item = {
    product,
    quantity: random.between(1, 5),
    first: today,
    last: random.pick(ends.filter((end) => end >= today)),
  };
  const isMixed = reduced[0]?.term !== 'permanent' && maintenanceEnds(sold.lines).length > 0;
  const added = addOn({ ...at, sold: sale.sold }, item, reduced);
  return combined(sale, { ...added, kinds: [isMixed && 'swap of a rental beside permanent seats'] });
}

/** Takes back an add-on or a first order. */
export function undoing({ sold, reference }: Occasion, undo: string): Sale {
  const stands = (one: { reference: string }): boolean => one.reference !== undo;
  return {
    order: { reference, undo },
    sold: { ...sold, lines: sold.lines.filter(stands), units: sold.units.filter(stands) },
  };
}

export const refunded = ({ refunds }: Sold): Sold => ({ ...nothingSold, refunds: refunds + 1 });

/** Adds the other clerk's add-on. It follows an update of seats like it, but no renewal. */
export function merging({ sold, today, release }: Occasion, unsent: Sale, renewal: Sale | undefined): Sale {
  const added = unsent.sold.lines.at(-1)!;
  const peers = held(unsent.sold, today).filter(
    (line) => line !== added && line.product === added.product && line.version === added.version,
  );
  const peer =
    peers.find(({ term }) => term === added.term) ??
    peers.find(({ term }) => term !== 'permanent' && added.term !== 'permanent');
  const isUpdated = peer !== undefined && renewal?.order.update === true && isSelected(peer, renewal.order.seats);
  const all = [...sold.lines, isUpdated ? { ...added, version: versionIn(release, added.product) } : added];
  const end = Math.max(...all.flatMap(({ renews, last }) => (renews ? last : [])));
  const lines = all.map((line) =>
    line.renews && line.last < end ? { ...line, renews: false, term: line.last } : line,
  );
  return { order: { merge: true }, sold: { ...sold, lines }, kinds: ['merge'] };
}
