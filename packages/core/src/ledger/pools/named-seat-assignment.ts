import { foldedNamesVersion } from '../contract/ledger-versions.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewNamedSeat } from '../state/record-views.ts';
import type { NamedSeat, Pool, Source } from '../state/records.ts';
import type { Claim, Part } from './claims.ts';
import { userInKey, userKey } from './holders.ts';
import {
  isNamed,
  linkNamedSeat,
  type NamedPool,
  namedCount,
  newNamedSeat,
  noteChange,
  reindexNamedSeats,
  seatOf,
  useOf,
} from './named-users.ts';
import { changesIn, meterChanges } from './seat-changes.ts';

/**
 * The first source in which the claim's user has a seat that is usable now. It takes nothing from others, so queue,
 * reservations and overdraft are ignored.
 */
export function ownSeat(state: LedgerState, sources: readonly Source[], claim: Claim): Part | undefined {
  return firstNamed(sources, claim, (pool, user) => {
    const seat = seatOf(pool, user);
    if (seat !== undefined) return isReady(state, pool, user, seat);
    // The user already uses a seat: for another feature of this checkout, or from before the license named users.
    return useOf(pool, user) !== undefined && canBeNamed(state, pool, user);
  });
}

/** The first source that would assign the claim's user a new seat that is usable now. */
export function seatToName(state: LedgerState, sources: readonly Source[], claim: Claim): Part | undefined {
  return firstNamed(sources, claim, (pool, user) => seatOf(pool, user) === undefined && canBeNamed(state, pool, user));
}

function canBeNamed(state: LedgerState, pool: NamedPool, user: string): boolean {
  const choice = chooseSeat(state, pool, user);
  return typeof choice !== 'string' && isReady(state, pool, user, choice.seat);
}

/**
 * The first usable named-user source that passes `has`. A named user has one seat, so a claim for more is served only
 * if it accepts one.
 */
function firstNamed(
  sources: readonly Source[],
  claim: Claim,
  has: (pool: NamedPool, user: string) => boolean,
): Part | undefined {
  if (claim.countMin > 1) return undefined;
  const { user } = identityOf(claim);
  const source = sources.find(({ pool }) => isNamed(pool) && pool.isUsable && has(pool, user));
  return source && { source, count: 1 };
}

/** Whether the user can start one more use of the seat. `seat` is undefined for a seat that was never assigned. */
function isReady(state: LedgerState, pool: NamedPool, user: string, seat: NamedSeat | undefined): boolean {
  const use = useOf(pool, user);
  if (use !== undefined) return use.sharers < pool.names.terms.usesMax;
  // A smaller license removes no assignment, but not all users can use their seats simultaneously (I2).
  return (seat === undefined || !isLeaving(state, seat)) && pool.inUse < pool.count;
}

/** Whether the previous user still uses the seat (I3). */
function isLeaving(state: LedgerState, { pool, leaving }: NamedSeat): boolean {
  const share = leaving > 0 ? state.shares.get(leaving) : undefined;
  if (share === undefined || state.version < foldedNamesVersion) return share !== undefined;
  // A user who had two seats under two spellings keeps one. Whichever use is left then runs on that seat.
  const user = userInKey(share.key)!;
  return seatOf(pool, user) === undefined || useOf(pool, user) !== share;
}

/** The seat for a user who has none. `seat` is undefined for a seat that was never assigned. */
export interface SeatChoice {
  readonly seat: NamedSeat | undefined;
  readonly isChange: boolean;
}

/**
 * Why a user can't get a seat. `taken`: all are assigned. `leaving`: the previous user still uses it. `changesUsed`: no
 * change is left in this period.
 */
export type NoSeat = 'taken' | 'leaving' | 'changesUsed';

/**
 * Chooses a seat for a user who has none: their own former seat, else one that was never assigned or is spare, else a
 * freed one. Only the last case counts as a change. A seat remembers its user, so freeing it first does not evade the
 * limit. `given` is the seat that is freed for this user; without it, a seat that is usable immediately is chosen.
 */
export function chooseSeat(state: LedgerState, pool: NamedPool, user: string, given?: NamedSeat): SeatChoice | NoSeat {
  const { names, count } = pool;
  // Users without a name can't be distinguished.
  if (user === '' || namedCount(pool) - (given === undefined ? 0 : 1) >= count) return 'taken';
  const own = names.byUser.get(userKey(pool, user));
  if (own !== undefined) return { seat: own, isChange: false };
  const use = useOf(pool, user);
  if (use !== undefined && names.leaving.has(use.serial)) return 'leaving';
  if (names.seats.size < count) return { seat: undefined, isChange: false };
  const spares = [...names.spare.walk()];
  const spare = spares.find((one) => !isLeaving(state, one));
  if (spare !== undefined) return { seat: spare, isChange: false };
  const mayChange = changesIn(state, pool) < names.terms.changesMax;
  const seat = mayChange ? (given ?? firstVacated(state, pool)) : undefined;
  if (seat !== undefined) return { seat, isChange: true };
  if (spares.length > 0) return { seat: spares[0], isChange: false };
  return mayChange ? 'leaving' : 'changesUsed';
}

/** The first freed seat that nobody uses any more. */
function firstVacated(state: LedgerState, pool: NamedPool): NamedSeat | undefined {
  for (const seat of pool.names.freed.walk())
    if (useOf(pool, seat.user) === undefined && !isLeaving(state, seat)) return seat;
  return undefined;
}

/** Assigns the seat to the user. */
export function nameSeat(state: LedgerState, pool: NamedPool, user: string, { seat, isChange }: SeatChoice): void {
  const named = seat ?? addSeat(state, pool, user);
  if (seat !== undefined) {
    state.touch(seat);
    pool.names.freed.delete(seat.serial);
    seat.isFree = false;
  }
  const from = isChange ? { from: named.user } : {};
  if (isChange) changeUser(state, pool, named, user);
  else if (named.user === '') takeSpare(state, pool, named, user);
  state.events.push({ kind: 'seatNamed', seat: viewNamedSeat(named), ...from });
}

function addSeat(state: LedgerState, pool: NamedPool, user: string): NamedSeat {
  const fields = { serial: state.nextSerial(), user, sinceMs: state.timeMs, change: 0, isFree: false, leaving: 0 };
  const seat = newNamedSeat({ ...fields, pool, origin: undefined });
  state.add(seat);
  linkNamedSeat(seat);
  return seat;
}

/** The seat may be the one that stores the period's count of changes, so it gets that count as it is. */
function takeSpare(state: LedgerState, pool: NamedPool, seat: NamedSeat, user: string): void {
  seat.user = user;
  seat.change = changesIn(state, pool);
  seat.sinceMs = state.timeMs;
  reindexNamedSeats(pool);
}

function changeUser(state: LedgerState, pool: NamedPool, seat: NamedSeat, user: string): void {
  const { byUser, leaving } = pool.names;
  const use = useOf(pool, seat.user);
  // After a merge of spellings, another seat may wait for the same share.
  const mayBeAwaitedTwice = state.version >= foldedNamesVersion && state.shares.get(seat.leaving) !== undefined;
  // If the previous user never used the seat, that user's predecessor may still be using it.
  if (use !== undefined) {
    leaving.delete(seat.leaving);
    seat.leaving = use.serial;
    leaving.add(seat.leaving);
  }
  byUser.delete(userKey(pool, seat.user));
  byUser.set(userKey(pool, user), seat);
  seat.user = user;
  seat.change = changesIn(state, pool) + 1;
  meterChanges(state, pool, 1);
  seat.sinceMs = state.timeMs;
  noteChange(seat);
  if (mayBeAwaitedTwice) reindexNamedSeats(pool);
}

/** Assigns an available seat on a user's first use of the pool, so that no setup is needed. */
export function assignSeatOnFirstUse(state: LedgerState, pool: Pool, user: string): void {
  if (!isNamed(pool) || seatOf(pool, user) !== undefined) return;
  const choice = chooseSeat(state, pool, user);
  if (typeof choice !== 'string') nameSeat(state, pool, user, choice);
}
