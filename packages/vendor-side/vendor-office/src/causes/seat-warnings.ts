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
  if (metered !== undefined) return `the count of units used in the ${metered} restarts at zero`;
  if (isNamed)
    return isWhole
      ? 'named users lose their seats'
      : 'named users stay in the old pool, and their seats can be granted a second time';
  return isWhole
    ? 'running jobs lose their seats, and borrowed seats can be granted a second time'
    : 'checked-out and borrowed seats can be granted a second time';
}

function sharedTermText(term: string, product: string): string {
  return `all seats get the ${term} of ${product} as soon as the file is loaded.`;
}

/** The warnings about the seats of some features. All but `seatsLost` follow the names of those features. */
export const seatWarnings = {
  /** The loss's time is 0 if it begins now, so that the same loss has the same cause a moment later. */
  seatsLost: ({ loss }: { loss: TimelineLoss }) => `${describeLoss(loss, 0)}.`,
  releasesLimited: ({ until }: { until: string }) =>
    `the license was sold for all releases. From now on it covers only releases up to ${until}.`,
  termsLost: ({ terms }: { terms: readonly string[] }) =>
    `the seats that replace the reduced ones have different or worse terms: ${terms.join(', ')}.`,
  worseTerms: ({ product, terms }: { product: string; terms: readonly string[] }) =>
    `the current edition of ${product} has worse terms than the edition that was sold: ${terms.join(', ')}.`,
  betterTerms: (excess: Excess, reader: Reader) => {
    const { product, quantity, isPermanent, isChoice, until, term, granted, sold } = excess;
    const who = `the ${isPermanent ? 'permanent' : 'rented'} ${quantitiesText([[product, quantity]], reader)}`;
    const what = isChoice ? 'different terms from those sold' : 'more than was sold';
    return `all seats of a pool have the same terms, so ${who} gets ${what}${until === undefined ? '' : ` until ${until}`}: ${term} is ${granted} instead of ${sold}.`;
  },
  termOfEitherProduct: ({ term, product, other }: { term: string; product: string; other: string }) => ({
    text: sharedTermText(term, product),
    ...choice('termsOf', [product, other]),
  }),
  termOfEitherEdition: ({ term, product }: { term: string; product: string }) => ({
    text: `${sharedTermText(term, product)} The product's editions differ in this term.`,
    command: 'To move all seats to the same edition, use --update --seats all.',
    page: 'Updating to the current catalog gives all seats the same edition.',
  }),
  useGoesBack: ({ source, target, higher }: Record<'source' | 'target' | 'higher', PoolName>) =>
    `usage that was carried over to ${poolText(source)} moves back to ${poolText(target)}, so ${poolText(higher)} can grant the same amount again.`,
  useEndsWithPool: (facts: { source: PoolName; target: PoolName; until: string; isNamed: boolean }) =>
    `${poolText(facts.source)} expires after ${facts.until}. Its ${facts.isNamed ? 'named users lose their seats' : 'jobs end'} then, even if ${poolText(facts.target)} has free seats.`,
  useStaysBehind: (move: Move) => {
    const { source, target, day, metered, isNewVersion } = move;
    const when = day === undefined ? 'when the file is loaded' : `on ${day}`;
    const text = `${metered === undefined ? 'seats' : 'units'} move from ${poolText(source)} to ${poolText(target)} ${when}, but their usage does not carry over: ${effectOf(move)}.`;
    if (!isNewVersion) return text;
    return {
      text,
      command: 'To carry the usage over, use --update so that all products have the same version.',
      page: 'To carry the usage over, update to the current catalog so that all products have the same version.',
    };
  },
} satisfies Wordings;
