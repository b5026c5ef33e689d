import type { SeedsOutcome } from '../seeds/seeds.ts';

/** The rare paths of this search. A run counts how often it takes each. */
const siteLossPaths = [
  'the survivor lacks a seat that is held',
  'the survivor lacks a license',
  'a recovery with extended leases',
  'a recovery during the wait',
  'a recovery of a server that has rejoined',
  'a crash during a recovery',
  'a grant while other features wait',
  'a denial with NOT_OPEN_YET',
  'a borrow during the wait',
  'a reload with shorter leases during the wait',
  'a reload with a wider suite during the wait',
  'a reload with a new name during the wait',
  'a reload refused during a single wait',
  'a restart during the wait',
  'an election during the wait',
  'a new leader after a minute of the wait',
  'a clock leap during the wait',
  'an upgrade during the wait',
  'a rejoin during the wait',
  'a rejoin after the wait',
  'a crash during a rejoin',
  'excused: a borrow that the survivor lacks',
  'excused: a lease extension that the survivor lacks',
] as const;

export type SiteLossPath = (typeof siteLossPaths)[number];

/** So many seeds must reach every path. */
const seedsForAllPaths = 300;

/** The paths that no seed has reached, which is a failure of the search. Empty if there were too few seeds to tell. */
export function missedSiteLossPaths({ seeds, rarePaths }: SeedsOutcome): readonly SiteLossPath[] {
  return seeds < seedsForAllPaths ? [] : siteLossPaths.filter((path) => rarePaths[path] === undefined);
}
