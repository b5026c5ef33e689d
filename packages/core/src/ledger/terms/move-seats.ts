import { compareParsed } from '../../license/feature-versions.ts';
import { addBorrowToPool, removeBorrowFromPool } from '../borrows/borrow-records.ts';
import { addGrantToPool, removeGrantFromPool } from '../checkout/grants.ts';
import type { GrantView } from '../contract/views.ts';
import { linkLinger, unlinkLinger } from '../pools/lingering.ts';
import { dropUnusedPool, heldIn } from '../pools/pools.ts';
import { servingPool } from '../pools/serving-pool.ts';
import { shareOf } from '../pools/shares.ts';
import { isUnlicensed } from '../pools/source-order.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { CoveredFeature, Origin } from '../state/pool-terms.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewBorrow, viewGrant, viewLinger } from '../state/record-views.ts';
import type { Borrow, Grant, Linger, Pool, Share } from '../state/records.ts';

type Held = Grant | Borrow;

/** Where a grant or borrow belongs under the active license. */
type Placement = Pick<Held, 'pool' | 'covered' | 'origin'>;

/** A record that has moved, with its former pool and view. */
interface Move {
  readonly record: Held | Linger;
  readonly from: Pool;
  readonly before: GrantView;
}

/**
 * After a reload, moves the seats of a version that the license no longer has to the pool that serves them (guarantee
 * L10 New versions). They move back if their version returns, so alternating between licenses empties no pool.
 * O(grants + borrows + lingering records).
 */
export function moveSeats(state: LedgerState): void {
  const moves = [...moveHeld(state), ...moveLingers(state)];
  for (const { record, from, before } of moves)
    state.events.push(
      { kind: 'movedOut', grant: before, pool: { inUse: from.inUse, count: from.count } },
      { kind: 'movedIn', grant: viewOf(record) },
    );
  for (const pool of new Set(moves.map(({ from }) => from))) dropUnusedPool(state, pool);
}

function moveHeld(state: LedgerState): readonly Move[] {
  const placements = new Map([...state.pools.walk()].flatMap((pool) => misplacedIn(state, pool)));
  const moves = [...placements.keys()].map(beginMove);
  const pools = new Set([...placements.keys(), ...placements.values()].map(({ pool }) => pool));
  // These pools are rebuilt in the order of serials, as a snapshot would restore them (I9).
  const all = [...pools].flatMap(heldIn).sort((a, b) => a.serial - b.serial);
  for (const held of all)
    if (held.kind === kinds.grant) removeGrantFromPool(state, held);
    else removeBorrowFromPool(state, held);
  for (const [held, placement] of placements) {
    state.touch(held);
    Object.assign(held, placement);
  }
  for (const held of all) {
    held.share &&= shareOf(state, held.pool, held.share.key, held.share.serial);
    if (held.kind === kinds.grant) addGrantToPool(state, held);
    else addBorrowToPool(state, held);
  }
  return moves;
}

/** The grants and borrows of a pool that belong in another pool, or under another version of a covered feature. */
function misplacedIn(state: LedgerState, pool: Pool): readonly (readonly [Held, Placement])[] {
  const all = heldIn(pool);
  if (!all.some((held) => held.origin !== undefined || isUnlicensed(held))) return [];
  // A share moves as a whole, to the highest version that one of its sharers needs.
  const targets = new Map<Held | Share, Pool>();
  for (const held of all) {
    const [serving, known] = [servingPool(state, pool, held.origin?.pool), targets.get(held.share ?? held)];
    if (serving !== undefined && (known === undefined || compareParsed(serving.version, known.version) > 0))
      targets.set(held.share ?? held, serving);
  }
  return all
    .map((held) => [held, placementIn(targets.get(held.share ?? held) ?? pool, held)] as const)
    .filter(([held, to]) => to.pool !== pool || to.covered?.version.key !== held.covered?.version.key);
}

function placementIn(pool: Pool, held: Held): Placement {
  const origin = held.origin ?? { pool: held.pool.version, granted: (held.covered ?? held.pool).version };
  const covered = held.covered && coveredIn(pool, held.covered, origin);
  const isBack = pool.version.key === origin.pool.key && (covered ?? pool).version.key === origin.granted.key;
  return { pool, covered, origin: isBack ? undefined : origin };
}

/** The lowest sufficient version of a feature in a suite or token pool. The seats keep their price. */
function coveredIn(pool: Pool, covered: CoveredFeature, { granted }: Origin): CoveredFeature {
  const [lowest = covered] = [...pool.covered.values()]
    .filter(({ feature, version }) => feature === covered.feature && compareParsed(version, granted) >= 0)
    .sort((a, b) => compareParsed(a.version, b.version));
  return { ...covered, version: lowest.version };
}

/** Moves lingering seats to the pool that serves them. Nobody uses them, so they have no origin and never move back. */
function moveLingers(state: LedgerState): readonly Move[] {
  const moves: Move[] = [];
  for (const linger of state.lingers.walk()) {
    const pool = servingPool(state, linger.pool);
    if (pool === undefined || pool === linger.pool) continue;
    moves.push(beginMove(linger));
    state.touch(linger);
    unlinkLinger(state, linger);
    linger.pool = pool;
    linkLinger(state, linger);
  }
  return moves;
}

function beginMove(record: Move['record']): Move {
  return { record, from: record.pool, before: viewOf(record) };
}

function viewOf(record: Move['record']): GrantView {
  if (record.kind === kinds.grant) return viewGrant(record);
  return record.kind === kinds.borrow ? viewBorrow(record) : viewLinger(record);
}
