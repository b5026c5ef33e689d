import type { Cause } from '../../causes/cause.ts';
import { type Day, dateOf, dayOf } from '../../input/calendar.ts';
import { type Concern, concernsOf } from '../concern.ts';
import { poolOf } from '../features.ts';
import { isPermanent } from '../holdings/holding.ts';
import { type Period, subtractPeriods, sumPeriods } from '../periods.ts';
import { differingTerms, isChoice, type Term, termText } from './best-terms.ts';
import type { PoolChange } from './pool-change.ts';
import type { Pool, Source } from './pools.ts';

/** Seats of one product that get another value of a term than was sold. */
interface Excess {
  readonly pool: Pool;
  readonly term: Term;
  readonly source: Source;
  /** The quantities of the product, from today on. */
  readonly periods: Period[];
}

/**
 * Warns of seats that get better terms than were sold, unless the last file already granted those.
 *
 * @param otherSides The pools of a fork's other last files. The customer may have any of them.
 */
export function excessConcerns(
  { before, after, today }: PoolChange,
  { termsOf, otherSides }: { readonly termsOf: string | undefined; readonly otherSides: readonly (readonly Pool[])[] },
): Concern[] {
  const known = [before.pools, ...otherSides].map((pools) => excessesIn(pools, today));
  const fresh = [...excessesIn(after.pools, today)].flatMap(([key, excess]) => {
    const { pool, term, periods } = excess;
    const isGrantedIn = ({ entries }: PoolChange['before']): boolean =>
      entries.some((one) => poolOf(one) === poolOf(pool.terms) && termText(one, term) === termText(pool.terms, term));
    const hasGrown = known.some((side) => subtractPeriods(periods, side.get(key)?.periods ?? []).length > 0);
    // A file may lack a term of its pool: one without servers has no `borrow`, and named seats fold in their grace.
    if (term === 'graceDays') return hasGrown ? excess : [];
    return isGrantedIn(after) && (hasGrown || !isGrantedIn(before)) ? excess : [];
  });
  const unchosen = fresh.filter(
    ({ pool, term, source }) => pool.product !== termsOf && isChoice(term, source.feature, pool.terms),
  );
  return [
    ...concernsOf(
      'excess',
      fresh.map((one) => ({ feature: one.pool.terms.name, cause: excessCause(one) })),
    ),
    ...concernsOf(
      'ambiguous',
      unchosen.map((one) => ({ feature: one.pool.terms.name, cause: choiceCause(one) })),
    ),
  ];
}

function excessesIn(pools: readonly Pool[], today: Day): Map<string, Excess> {
  const excesses = new Map<string, Excess>();
  for (const pool of pools)
    for (const source of pool.sources)
      for (const term of differingTerms(source.feature, pool.terms)) {
        const { feature, holding } = source;
        const periods = daysOfExcess({ pool, term, source }, today);
        if (periods.length === 0) continue;
        const values = [termText(feature, term), termText(pool.terms, term)];
        const key = [poolOf(pool.terms), holding.product, isPermanent(holding), term, ...values].join();
        const excess = excesses.get(key) ?? { pool, term, source, periods: [] };
        excess.periods.push(...periods);
        excesses.set(key, excess);
      }
  return excesses;
}

function daysOfExcess({ pool: { terms, sources }, term, source }: Omit<Excess, 'periods'>, today: Day): Period[] {
  const { graceDays = 0, borrow } = terms;
  const { feature, holding, seats } = source;
  if (term === 'graceDays' && seats.last === Infinity) return [];
  if (term === 'supportedUntil' && dayOf(feature.supportedUntil) >= seats.last + graceDays) return [];
  const ahead = ({ first, last, amount }: Period): Period => ({
    first: Math.max(first, today),
    last: last < today ? last + graceDays : last,
    amount,
  });
  const own = ahead({ ...seats, amount: holding.quantity });
  if (term !== 'borrow' && term !== 'overdraft') return [own];
  // These limit the whole pool, so they give nothing away while the seats that have them could use them up.
  const entitled = sources.filter((one) => termText(one.feature, term) === termText(terms, term));
  const needed = term === 'borrow' ? (borrow?.countMax ?? 0) : 1;
  const covered = sumPeriods(entitled.map((one) => ahead(one.seats))).filter(({ amount }) => amount >= needed);
  return subtractPeriods(
    [own],
    covered.map((one) => ({ ...one, amount: own.amount })),
  );
}

function excessCause({ pool, term, source: { feature, holding }, periods }: Excess): Cause {
  const last = Math.max(...periods.map((one) => one.last));
  return {
    code: 'betterTerms',
    product: holding.product,
    quantity: Math.max(...sumPeriods(periods).map(({ amount }) => amount)),
    isPermanent: isPermanent(holding),
    isChoice: isChoice(term, feature, pool.terms),
    until: last === Infinity ? undefined : dateOf(last),
    term,
    granted: termText(pool.terms, term),
    sold: termText(feature, term),
  };
}

function choiceCause({ pool: { product }, term, source: { holding } }: Excess): Cause {
  if (holding.product === product) return { code: 'termOfEitherEdition', term, product };
  return { code: 'termOfEitherProduct', term, product, other: holding.product };
}
