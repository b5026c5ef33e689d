import { canonicalize, compareVersions } from '@lic/core';
import { dayOf } from '../../input/calendar.ts';
import type { ProductFeature } from '../../input/catalog.ts';

export type Term = keyof ProductFeature;

/** The terms that define a feature's kind. Seats that differ in them can't share a pool. */
export const kindTerms: readonly Term[] = ['metered', 'named', 'suite', 'tokens'];
/** The terms for which no value is better than another. */
const unrankedTerms: readonly Term[] = ['vendorData', 'leaseSeconds', 'reclaim'];
const rankedTerms = [
  'graceDays',
  'overdraft',
  'sharedBy',
  'sharersMax',
  'lingerSeconds',
  'minimumSeconds',
  'borrow',
  'supportedUntil',
] as const satisfies readonly Term[];

/** Terms that are at least as good as those of each feature. Where no value is the best, `preferred` decides. */
export function bestTerms(preferred: ProductFeature, others: readonly ProductFeature[]): ProductFeature {
  const all = [preferred, ...others];
  const shared = all.filter(({ sharedBy, suite, named }) => (sharedBy ?? suite ?? named) !== undefined);
  const terms: ProductFeature = {
    ...preferred,
    version: all.reduce((a, b) => (compareVersions(b.version, a.version) > 0 ? b : a)).version,
    graceDays: asTerm(Math.max(...all.map(({ graceDays = 0 }) => graceDays))),
    overdraft: asTerm(Math.max(...all.map(({ overdraft = 0 }) => overdraft))),
    sharedBy: all.some(({ sharedBy }) => sharedBy !== undefined) ? widestSharing(shared) : undefined,
    sharersMax: asTerm(Math.max(...shared.map(({ sharersMax = Infinity }) => sharersMax))),
    lingerSeconds: asTerm(Math.min(...all.map(({ lingerSeconds = 0 }) => lingerSeconds))),
    minimumSeconds: asTerm(Math.min(...all.map(({ minimumSeconds = 0 }) => minimumSeconds))),
    borrow: bestBorrow(all.flatMap(({ borrow }) => borrow ?? [])),
    supportedUntil: all.reduce((a, b) => (dayOf(b.supportedUntil) > dayOf(a.supportedUntil) ? b : a)).supportedUntil,
  };
  for (const term of rankedTerms) if (terms[term] === undefined) delete terms[term];
  return terms;
}

/** Returns undefined for a zero or unlimited value, which a license leaves out. */
function asTerm(value: number): number | undefined {
  return value > 0 && value < Infinity ? value : undefined;
}

function sharingOf({ sharedBy, suite }: ProductFeature): ProductFeature['sharedBy'] {
  return sharedBy ?? (suite === undefined ? undefined : ['user', 'host']);
}

/** The most generous `sharedBy`: the fewer fields checkouts must agree in, the more of them share a seat. */
function widestSharing(shared: readonly ProductFeature[]): ProductFeature['sharedBy'] {
  const [first = [], ...others] = shared.map(sharingOf);
  const common = first.filter((field) => others.every((fields) => fields?.includes(field)));
  return common.length > 0 ? common : first;
}

function bestBorrow(all: readonly NonNullable<ProductFeature['borrow']>[]): ProductFeature['borrow'] {
  if (all.length === 0) return undefined;
  const returnsMax = Math.max(...all.map((one) => one.returnsMax ?? Infinity));
  const returnsPer = (['day', 'month', 'year'] as const).find((per) => all.some((one) => one.returnsPer === per));
  return {
    longestSeconds: Math.max(...all.map(({ longestSeconds }) => longestSeconds)),
    countMax: Math.max(...all.map(({ countMax }) => countMax)),
    ...(returnsMax !== Infinity && { returnsMax, ...(returnsPer !== undefined && { returnsPer }) }),
  };
}

/** A term's value for people. Equal values have the same text. */
export function termText(feature: ProductFeature, term: Term): string {
  const value = term === 'sharedBy' ? sharingOf(feature)?.toSorted() : feature[term];
  return value === undefined ? 'none' : canonicalize(value);
}

/** The terms in which two features differ, apart from their counts. */
export function differingTerms(a: ProductFeature, b: ProductFeature): Term[] {
  const terms = [...kindTerms, ...rankedTerms, ...unrankedTerms].filter(
    (term) => a[term] !== b[term] && termText(a, term) !== termText(b, term),
  );
  return a.version === b.version || compareVersions(a.version, b.version) === 0 ? terms : ['version', ...terms];
}

/** Whether the pool's value of a term is merely different from the one sold, instead of better. */
export function isChoice(term: Term, sold: ProductFeature, best: ProductFeature): boolean {
  if (term !== 'sharedBy') return unrankedTerms.includes(term);
  return best.sharedBy?.some((field) => sharingOf(sold)?.includes(field) === false) === true;
}

/** The terms that get worse, apart from those that a timeline of seats shows. */
export function worseTerms(old: ProductFeature, next: ProductFeature): Term[] {
  const worse = differingTerms(next, bestTerms(next, [old])).filter(
    (term) => term !== 'version' && term !== 'overdraft',
  );
  if (isChoice('sharedBy', old, next) && !worse.includes('sharedBy')) worse.push('sharedBy');
  const keepsOwners =
    old.named?.per === next.named?.per && (next.named?.changesMax ?? 0) >= (old.named?.changesMax ?? 0);
  return keepsOwners ? worse : [...worse, 'named'];
}
