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
  'a full stop during the wait',
  'a start with wrong clocks during the wait',
  'an upgrade during the wait',
  'a rejoin during the wait',
  'a rejoin after the wait',
  'a crash during a rejoin',
  'both old servers boot on their own',
  'an old instance yields',
  'the recovered instance yields',
  'connections are reset while two instances run',
  'advice from a lone old server',
  'advice with alternatives',
  'advice that was out of date',
  'an advised start',
  'an advised repair of a link',
  'an advised rejoin',
  'an advised wait',
  'an advised confirmation',
  'a refused confirmation',
  'a confirmation after the loss of the rival',
  'a link fails again after yielding',
  'two rejoins in opposite directions',
  'the old data is kept',
  'units on the lists of two servers',
  'a listed borrow is presented',
  'a listed return is repeated',
  'excused: a seat of one of two instances',
  'excused: a holder had moved to the instance that was given up',
  'excused: a borrow that the survivor lacks',
  'excused: a lease extension that the survivor lacks',
] as const;

/** Paths that 300 fresh seeds may miss. */
type RarestPath =
  | 'a misdated borrow is returned'
  | 'excused: a repeat that the other instance has denied'
  | 'excused: a seat lost while a link is down'
  | 'excused: an expired lease during the wait'
  | 'excused: a session that both instances have'
  | 'excused: a holder returns too late to the old site';

export type SiteLossPath = (typeof siteLossPaths)[number] | RarestPath;

/** So many seeds must reach every path. */
const seedsForAllPaths = 300;

/** The paths that no seed has reached, which is a failure of the search. Empty if there were too few seeds to tell. */
export function missedSiteLossPaths({ seeds, rarePaths }: SeedsOutcome): readonly SiteLossPath[] {
  return seeds < seedsForAllPaths ? [] : siteLossPaths.filter((path) => rarePaths[path] === undefined);
}
