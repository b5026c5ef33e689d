import { addBorrowToPool, removeBorrowFromPool, seatsOf } from '../borrows/borrow-records.ts';
import { addGrantToPool, removeGrantFromPool } from '../checkout/grants.ts';
import { countGrant, uncountGrant } from '../policy/tallies.ts';
import { keyWithUser, userInKey, userKey } from '../pools/holders.ts';
import { linkLinger, unlinkLinger } from '../pools/lingering.ts';
import { isNamed, namedKey, reindexNamedSeats } from '../pools/named-users.ts';
import { heldIn } from '../pools/pools.ts';
import { shareOf } from '../pools/shares.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewBorrow, viewGrant, viewNamedSeat } from '../state/record-views.ts';
import type { Borrow, Grant, NamedSeat, Pool, Share } from '../state/records.ts';
import { areSameNames, commonNames, type SeatNames } from '../state/seat-names.ts';

type Held = Grant | Borrow;
type ShareId = Pick<Share, 'serial' | 'key'>;

/**
 * Regroups named, shared and lingering seats when the policy changes which spellings are one user. No grant or borrow
 * ends, and no more seats are in use than before. The caller must then fit the pools, which registers the queue entries
 * under their new keys. O(grants + borrows + lingering records + named seats).
 */
export function regroupUsers(state: LedgerState): void {
  const next = state.policyNames;
  // One policy may both separate some spellings and join others.
  regroup(state, commonNames(state.seatNames, next), 'separate');
  regroup(state, next, 'join');
}

function regroup(state: LedgerState, names: SeatNames, change: 'separate' | 'join'): void {
  if (areSameNames(state.seatNames, names)) return;
  state.seatNames = names;
  for (const pool of state.pools.walk()) {
    const spellings = new Map([...pool.names.byUser].map(([key, { user }]) => [key, user]));
    pool.seatNames = names;
    const held = heldIn(pool).toSorted((a, b) => a.serial - b.serial);
    const shares = renamedShares(pool, held, (former, oldest) => {
      if (change === 'join') return former;
      return (isNamed(pool) ? spellings.get(former) : undefined) ?? userOf(oldest);
    });
    if (change === 'join') joinUses(pool, shares);
    moveToShares(state, held, shares);
    if (change === 'join') mergeNamedSeats(state, pool, held);
    reindexNamedSeats(pool);
  }
  for (const linger of state.lingers.walk()) {
    const key = keyWithUser(linger.key, userKey(state, linger.user));
    if (key === linger.key) continue;
    state.touch(linger);
    unlinkLinger(state, linger);
    linger.key = key;
    linkLinger(state, linger);
  }
}

/**
 * The new key of each share. A share is never split, which could oversell the pool. Once its spellings are separate,
 * it belongs to the owner of its named seat, or else to its oldest sharer.
 *
 * @param userFor The user of a share, given its former `userKey` and its oldest sharer.
 */
function renamedShares(
  pool: Pool,
  held: readonly Held[],
  userFor: (former: string, oldest: Held) => string,
): Map<Share, ShareId> {
  const renamed = new Map<Share, ShareId>();
  for (const one of held) {
    const { share } = one;
    const former = share === undefined || renamed.has(share) ? undefined : userInKey(share.key);
    if (share === undefined || former === undefined) continue;
    renamed.set(share, { serial: share.serial, key: keyWithUser(share.key, userKey(pool, userFor(former, one))) });
  }
  return renamed;
}

/** Puts the uses of a named user's spellings on one seat, as far as the license's limit of simultaneous uses allows. */
function joinUses(pool: Pool, shares: Map<Share, ShareId>): void {
  if (!isNamed(pool)) return;
  const firsts = new Map<string, { readonly id: ShareId; uses: number }>();
  for (const [share, id] of [...shares].sort(([a], [b]) => a.serial - b.serial)) {
    // Any other share began before the license named users.
    if (id.key !== namedKey(pool, userInKey(id.key)!)) continue;
    const first = firsts.get(id.key);
    if (first === undefined) firsts.set(id.key, { id, uses: share.sharers });
    else if (first.uses + share.sharers <= pool.names.terms.usesMax) {
      first.uses += share.sharers;
      shares.set(share, first.id);
    }
  }
}

/** Rebuilds a pool in the order of serials, as a snapshot would restore it (I9). */
function moveToShares(state: LedgerState, held: readonly Held[], shares: ReadonlyMap<Share, ShareId>): void {
  if ([...shares].every(([share, { serial, key }]) => share.serial === serial && share.key === key)) return;
  const joining = held.filter(
    ({ share }) => share !== undefined && (shares.get(share) ?? share).serial !== share.serial,
  );
  const before = joining.map(viewOf);
  for (const one of joining) uncountGrant(state, takenBy(one));
  for (const one of held)
    if (one.kind === kinds.grant) removeGrantFromPool(state, one);
    else removeBorrowFromPool(state, one);
  for (const one of held) {
    if (one.share !== undefined) {
      const { serial, key } = shares.get(one.share) ?? one.share;
      state.touch(one);
      one.share = shareOf(state, one.pool, key, serial);
    }
    if (one.kind === kinds.grant) addGrantToPool(state, one);
    else addBorrowToPool(state, one);
  }
  for (const [at, one] of joining.entries()) {
    countGrant(state, takenBy(one));
    const { inUse, count } = one.pool;
    state.events.push(
      { kind: 'movedOut', grant: before[at]!, pool: { inUse, count } },
      { kind: 'movedIn', grant: viewOf(one) },
    );
  }
}

/** Of the seats of one user's spellings, the oldest assigned one stays. The others become spare. */
function mergeNamedSeats(state: LedgerState, pool: Pool, held: readonly Held[]): void {
  const seats = [...pool.names.seats.walk()].filter(({ user }) => user !== '');
  const uses = grouped(held, ({ share }) => share?.key ?? '');
  for (const [user, own] of grouped(seats, (seat) => userKey(pool, seat.user))) {
    const [kept, ...others] = own.sort((a, b) => Number(a.isFree) - Number(b.isFree));
    const serials = new Set(uses.get(namedKey(pool, user))?.flatMap(({ share }) => share?.serial ?? []));
    const furtherShares = [...serials].sort((a, b) => a - b).slice(1);
    for (const [at, seat] of others.entries()) makeSpare(state, seat, kept!, furtherShares[at]);
  }
}

/** @param share A use that did not fit on the kept seat. The spare seat's next owner has to wait for its end (I3). */
function makeSpare(state: LedgerState, seat: NamedSeat, kept: NamedSeat, share: number | undefined): void {
  state.touch(seat);
  if (!seat.isFree)
    state.events.push(
      { kind: 'seatFreed', seat: viewNamedSeat(seat) },
      { kind: 'seatNamed', seat: viewNamedSeat(kept) },
    );
  seat.user = '';
  seat.isFree = true;
  seat.leaving = share ?? seat.leaving;
}

function grouped<One>(all: readonly One[], keyOf: (one: One) => string): ReadonlyMap<string, One[]> {
  const groups = new Map<string, One[]>();
  for (const one of all) {
    const key = keyOf(one);
    if (groups.has(key)) groups.get(key)!.push(one);
    else groups.set(key, [one]);
  }
  return groups;
}

const userOf = (held: Held): string => (held.kind === kinds.grant ? identityOf(held) : held).user;
const takenBy = (held: Held) => (held.kind === kinds.grant ? held : seatsOf(held));
const viewOf = (held: Held) => (held.kind === kinds.grant ? viewGrant(held) : viewBorrow(held));
