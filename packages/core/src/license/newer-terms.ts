import type { Terms } from './license.ts';

/**
 * A term of licenses that some released versions of lic don't know. Their products and servers refuse the whole
 * license.
 */
export interface NewerTerm {
  /** The name of the term in the license file. */
  readonly term: string;
  /** The version of the newest release that refuses the term. All later releases know it. */
  readonly unknownTo: string;
  readonly isIn: (terms: Terms) => boolean;
}

/** All terms that were added after 0.0.0, the newest first. */
export const newerTerms: readonly NewerTerm[] = [
  { term: 'borrow.returnsMax', unknownTo: '0.1.0', isIn: limitsReturns },
  {
    term: 'borrow.returnsPer',
    unknownTo: '0.1.0',
    isIn: ({ features }) => features.some(({ borrow }) => borrow?.returnsPer !== undefined),
  },
  { term: 'servers: []', unknownTo: '0.0.0', isIn: ({ servers }) => servers.length === 0 },
  { term: 'hostId', unknownTo: '0.0.0', isIn: ({ hostId }) => hostId !== undefined },
  { term: 'days', unknownTo: '0.0.0', isIn: ({ features }) => features.some(({ days }) => days !== undefined) },
];

/** Whether some feature forbids or limits early returns of borrowed seats. */
export function limitsReturns({ features }: Terms): boolean {
  return features.some(({ borrow }) => borrow?.returnsMax !== undefined);
}

/** Says which released products would refuse a license with these terms, and why. Null: all accept it. */
export function refusalByReleases(terms: Terms): string | null {
  const used = newerTerms.filter(({ isIn }) => isIn(terms));
  const release = used[0]?.unknownTo;
  if (release === undefined) return null;
  const names = used.filter(({ unknownTo }) => unknownTo === release).map(({ term }) => `"${term}"`);
  return `Products and servers built with lic ${release} or earlier will reject this license, because they don't support ${names.join(', ')}.`;
}
