import { describeLoss, type TimelineLoss } from '@lic/core';
import { choice } from './fields.ts';
import { quantitiesText, type Reader, type Wordings } from './words.ts';

/** A pool that serves a feature. It has a `name` if it is a suite's or one of tokens, and not the feature's own. */
export interface PoolName {
  readonly name?: string;
  readonly version: string;
}

type Move = {
  source: PoolName;
  target: PoolName;
  /** The day of the move. Absent if it happens when the file is loaded. */
  day?: string | undefined;
  /** Whether no seats stay in the source. */
  isWhole?: boolean;
  isNamed?: boolean;
  /** The period of a metered feature, whose units have neither of these. */
  metered?: string | undefined;
  /** Whether the pools differ only in their versions. */
  isNewVersion: boolean;
};

type Excess = {
  product: string;
  quantity: number;
  isPermanent: boolean;
  /** Whether no value of the term is better than another. */
  isChoice: boolean;
  until: string | undefined;
  term: string;
  granted: string;
  sold: string;
};

function poolText({ name, version }: PoolName): string {
  return name === undefined ? `version ${version}` : `"${name}" ${version}`;
}

function effectOf({ metered, isNamed, isWhole }: Move): string {
  if (metered !== undefined) return `the units of the ${metered} start anew`;
  if (isNamed)
    return isWhole ? 'named users lose their seats' : 'named users stay behind, and their seats are granted again';
  return isWhole
    ? 'running jobs end with the old seats, and borrowed seats are granted again'
    : 'running and borrowed seats are granted again';
}

function sharedTermText(term: string, product: string): string {
  return `all seats get the ${term} of ${product}, from the moment that the file is loaded.`;
}

/** The warnings about the seats of some features. All but `seatsLost` follow the names of those features. */
export const seatWarnings = {
  /** The loss's time is 0 if it begins now, so that the same loss has the same cause a moment later. */
  seatsLost: ({ loss }: { loss: TimelineLoss }) => `${describeLoss(loss, 0)}.`,
  releasesLimited: ({ until }: { until: string }) =>
    `it was sold for all releases. From now on it is for those until ${until}.`,
  termsLost: ({ terms }: { terms: readonly string[] }) =>
    `the seats that replace the reduced ones have other or worse terms: ${terms.join(', ')}.`,
  worseTerms: ({ product, terms }: { product: string; terms: readonly string[] }) =>
    `today's ${product} has worse terms than were sold, in ${terms.join(', ')}.`,
  betterTerms: (excess: Excess, reader: Reader) => {
    const { product, quantity, isPermanent, isChoice, until, term, granted, sold } = excess;
    const who = `the ${isPermanent ? 'permanent' : 'rented'} ${quantitiesText([[product, quantity]], reader)}`;
    const what = isChoice ? 'other terms than were sold' : 'more than was sold';
    return `all seats of a pool have the same terms, so ${who} gets ${what}${until === undefined ? '' : ` until ${until}`}: ${term} is ${granted} instead of ${sold}.`;
  },
  termOfEitherProduct: ({ term, product, other }: { term: string; product: string; other: string }) => ({
    text: sharedTermText(term, product),
    ...choice('termsOf', [product, other]),
  }),
  termOfEitherEdition: ({ term, product }: { term: string; product: string }) => ({
    text: `${sharedTermText(term, product)} Its editions differ in that.`,
    command: 'Give all seats the same one with --update --seats all.',
    page: 'Updating to the current catalog gives all seats the same edition.',
  }),
  useGoesBack: ({ source, target, higher }: Record<'source' | 'target' | 'higher', PoolName>) =>
    `use that has carried over to ${poolText(source)} goes back to ${poolText(target)}, so ${poolText(higher)} grants as much again.`,
  useEndsWithPool: (facts: { source: PoolName; target: PoolName; until: string; isNamed: boolean }) =>
    `${poolText(facts.source)} expires after ${facts.until}. Its ${facts.isNamed ? 'named users lose their seats' : 'jobs end'} then, even if ${poolText(facts.target)} has free seats.`,
  useStaysBehind: (move: Move) => {
    const { source, target, day, metered, isNewVersion } = move;
    const when = day === undefined ? 'when the file is loaded' : `on ${day}`;
    const text = `${metered === undefined ? 'seats' : 'units'} move from ${poolText(source)} to ${poolText(target)} ${when}, but their use does not: ${effectOf(move)}.`;
    if (!isNewVersion) return text;
    return {
      text,
      command: 'Use carries over if --update gives all products the same version.',
      page: 'Usage carries over if an update to the current catalog gives all products the same version.',
    };
  },
} satisfies Wordings;
