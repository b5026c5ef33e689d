import type { Terms } from './license.ts';

/** A term of licenses that some released versions of lic don't know. Their products and servers refuse the whole license. */
export interface NewerTerm {
  /** As in the license file. */
  readonly term: string;
  /** The newest release that refuses it, by its commit. All later versions know it. */
  readonly unknownTo: string;
  readonly isIn: (terms: Terms) => boolean;
}

/** All terms that were added after the first release, the newest first. */
export const newerTerms: readonly NewerTerm[] = [
  { term: 'borrow.returnsMax', unknownTo: 'af39680', isIn: limitsReturns },
  {
    term: 'borrow.returnsPer',
    unknownTo: 'af39680',
    isIn: ({ features }) => features.some(({ borrow }) => borrow?.returnsPer !== undefined),
  },
  { term: 'servers: []', unknownTo: '2bdd233', isIn: ({ servers }) => servers.length === 0 },
  { term: 'hostId', unknownTo: '2bdd233', isIn: ({ hostId }) => hostId !== undefined },
  { term: 'days', unknownTo: '2bdd233', isIn: ({ features }) => features.some(({ days }) => days !== undefined) },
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
  return `Products and servers built with lic ${release} or earlier refuse this license: they don't know ${names.join(', ')}.`;
}
