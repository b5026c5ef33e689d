import { compareParsed, readVersion } from '../../license/feature-versions.ts';
import { makeEnding } from '../checkout/grants.ts';
import type { NameCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply, Rejection } from '../contract/replies.ts';
import { ok, rejected } from '../contract/replies.ts';
import { nameOf, noSeatText } from '../denials/named-user-denials.ts';
import { isSameUser, noteOffer } from '../pools/holders.ts';
import { chooseSeat, type NoSeat, nameSeat, type SeatChoice } from '../pools/named-seat-assignment.ts';
import { holderOfUser, isNamed, type NamedPool, namedKey, seatOf } from '../pools/named-users.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewNamedSeat } from '../state/record-views.ts';
import type { Borrow, Grant, NamedSeat } from '../state/records.ts';
import { sweep } from '../terms/sweep.ts';

const codeOf: Readonly<Record<NoSeat, string>> = {
  taken: 'SEATS_TAKEN',
  leaving: 'SEAT_IN_USE',
  changesUsed: 'CHANGES_USED',
};

/**
 * Assigns or frees a named seat: all that the command asks for, or nothing. O(grants and borrows of the pool), which is
 * acceptable because the license limits the changes.
 */
export function applyName(state: LedgerState, command: NameCommand): LedgerReply {
  const decision = decideName(state, command);
  if ('code' in decision) return decision;
  const { pool, given, choice } = decision;
  const { user } = command;
  if (given !== undefined) freeSeat(state, pool, given);
  if (choice !== undefined) nameSeat(state, pool, user!, choice);
  // The change may serve queued checkouts, or make them unservable.
  const holder = user === undefined ? undefined : holderOfUser(pool, user);
  if (holder !== undefined) noteOffer(state, holder);
  if (user !== undefined) state.limitShares.noteChange(pool, namedKey(pool, user));
  state.features.get(pool.featureName)!.queue.mayHaveStranded = true;
  sweep(state, ledgerLimits.endsPerCommandMax);
  return ok;
}

/** The seat that a command frees, and the one that it assigns. */
interface NameDecision {
  readonly pool: NamedPool;
  readonly given: NamedSeat | undefined;
  readonly choice: SeatChoice | undefined;
}

/** The change that a command asks for. */
export type NameChange = Omit<NameCommand, 'kind' | 'at'>;

/** Decides a change of named seats, and changes nothing. */
export function decideName(state: LedgerState, command: NameChange): NameDecision | Rejection {
  const pool = namedPoolOf(state, command);
  if ('code' in pool) return pool;
  const { free, user } = command;
  const hasSeat = user !== undefined && seatOf(pool, user) !== undefined;
  const given =
    free === undefined || (user !== undefined && isSameUser(pool, free, user)) ? undefined : seatOf(pool, free);
  // If the new user already has a seat, the command is a repeat, and is not rejected.
  if (free !== undefined && given === undefined && !hasSeat)
    return rejected('NOT_NAMED', `${free} has no seat of ${nameOf(pool)}. "lic name" lists the named users.`);
  const borrow = given && borrowOf(pool, given.user);
  if (borrow !== undefined) {
    const until = new Date(borrow.untilMs).toISOString();
    const what = `${free} has borrowed the seat of ${nameOf(pool)} until ${until}`;
    return rejected('SEAT_BORROWED', `${what}. It can be reassigned once the borrow has expired or is returned.`);
  }
  const choice = user === undefined || hasSeat ? undefined : chooseSeat(state, pool, user, given);
  if (typeof choice === 'string') return rejected(codeOf[choice], noSeatText(state, pool, user!, choice));
  return { pool, given, choice };
}

function namedPoolOf(state: LedgerState, { feature, version: text }: NameChange): NamedPool | Rejection {
  const pools = (state.features.get(feature)?.pools ?? []).filter(isNamed);
  const version = text === undefined ? undefined : readVersion(text);
  const found =
    text === undefined
      ? pools
      : pools.filter((pool) => version !== undefined && compareParsed(pool.version, version) === 0);
  const [pool, other] = found;
  if (pool === undefined) {
    const what = text === undefined ? `"${feature}"` : `"${feature}" ${text}`;
    return rejected('UNKNOWN_FEATURE', `The license has no named users of ${what}.`);
  }
  if (other === undefined) return pool;
  const versions = found.map((one) => one.version.text).join(', ');
  return rejected('VERSION_NEEDED', `"${feature}" has named users in several versions. Choose one of ${versions}.`);
}

/** The user's first borrow from the pool. */
function borrowOf(pool: NamedPool, user: string): Borrow | undefined {
  let borrow = pool.firstBorrow;
  while (borrow !== undefined && !isSameUser(pool, borrow.user, user)) borrow = borrow.next;
  return borrow;
}

/** Frees a seat for another user. The grants of the former user have to end first (I3). */
function freeSeat(state: LedgerState, pool: NamedPool, seat: NamedSeat): void {
  state.touch(seat);
  seat.isFree = true;
  pool.names.freed.add(seat);
  state.events.push({ kind: 'seatFreed', seat: viewNamedSeat(seat) });
  for (const grant of grantsOn(pool, seat)) makeEnding(state, grant, 'revoked', 'the seat is for another user');
}

/** The grants of a seat's user. */
export function* grantsOn(pool: NamedPool, seat: NamedSeat): Generator<Grant> {
  for (let grant = pool.firstGrant; grant !== undefined; grant = grant.next)
    if (isSameUser(pool, identityOf(grant).user, seat.user)) yield grant;
}
