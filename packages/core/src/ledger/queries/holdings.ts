import type { CheckoutItem } from '../commands/commands.ts';
import { needOf } from '../pools/claims.ts';
import { isSameUser } from '../pools/holders.ts';
import { holdersSearchedMax } from '../pools/pools.ts';
import { fittingSources } from '../pools/sources.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Grant, Pool, QueuedCheckout, Session } from '../state/records.ts';
import { type GrantGroup, groupedHoldingsOf } from './grouped-holdings.ts';

/** What a request lacks. */
export interface Shortage {
  readonly items: readonly Pick<CheckoutItem, 'feature' | 'version' | 'releasedAt'>[];
  /** Whether a limit is reached that also counts queue entries, and grants of other versions. */
  readonly isLimit: boolean;
}

/** Grants or queue entries of a session that a reclaim treats alike. */
export interface Holding {
  readonly leaseMs: number;
  /** The silence after which a reclaim ends it, with the active lease extension, ms. */
  readonly holdMs: number;
  /** The seats that it takes, and their pool. A queue entry takes none. */
  readonly taken?: { readonly seats: number; readonly pool: number; readonly poolSeats: number };
  readonly isBooking: boolean;
  /** Whether the active license says `reclaim: "lease"` explicitly. */
  readonly awaitsLease: boolean;
  /** Whether its end would relieve the shortage. */
  readonly isInTheWay: boolean;
}

/** The ledger's views for a request that sessions of the same user stand in the way of. */
export interface HoldingViews {
  /** The grants and queue entries of a session. O(their number) after they have changed, otherwise O(its pools). */
  holdingsOf(session: string, shortage: Shortage): readonly Holding[];
  /** The sessions of this user and host that may have a holding in the way. O(`holdersSearchedMax`) for each pool. */
  sessionsInTheWay(who: Pick<Session, 'user' | 'host'>, shortage: Shortage): ReadonlySet<string>;
}

/** See {@link HoldingViews.holdingsOf}. */
export function holdingsOf(state: LedgerState, id: string, shortage: Shortage): readonly Holding[] {
  const session = state.sessionsById.get(id);
  if (session === undefined) return [];
  const { extraHoldMs } = state.leases;
  const pools = poolsOf(state, shortage);
  const ofGrant = ({ first: { leaseMs, holdMs, pool, count, booked }, otherSeats }: GrantGroup): Holding => ({
    leaseMs,
    holdMs: holdMs + extraHoldMs,
    taken: { seats: count + otherSeats, pool: pool.serial, poolSeats: pool.count },
    isBooking: booked !== undefined,
    awaitsLease: pool.awaitsLease,
    isInTheWay: pools.has(pool),
  });
  const ofEntry = ({ leaseMs, holdMs, feature, isBooking }: QueuedCheckout): Holding => ({
    leaseMs,
    holdMs: holdMs + extraHoldMs,
    isBooking,
    awaitsLease: feature.sources.some(({ pool }) => pool.awaitsLease),
    isInTheWay: shortage.isLimit && shortage.items.some((item) => item.feature === feature.name),
  });
  const { grants, entries } = groupedHoldingsOf(state, session);
  return [...grants.map(ofGrant), ...entries.map(ofEntry)];
}

/** See {@link HoldingViews.sessionsInTheWay}. */
export function sessionsInTheWay(
  state: LedgerState,
  { user, host }: Pick<Session, 'user' | 'host'>,
  shortage: Shortage,
): ReadonlySet<string> {
  const found = new Set<string>();
  const note = ({ session }: Grant | QueuedCheckout): void => {
    if (session.host === host && isSameUser(state, session.user, user)) found.add(session.id);
  };
  for (const pool of poolsOf(state, shortage)) {
    let grant = pool.lastGrant;
    for (let seen = 0; grant !== undefined && seen < holdersSearchedMax; seen++, grant = grant.previous) note(grant);
  }
  for (const { feature } of shortage.isLimit ? shortage.items : [])
    state.features.get(feature)?.queue.checkouts.last(holdersSearchedMax).forEach(note);
  return found;
}

function poolsOf(state: LedgerState, { items, isLimit }: Shortage): ReadonlySet<Pool> {
  const sources = items.flatMap((item) => {
    const feature = state.features.get(item.feature);
    if (feature === undefined) return [];
    return isLimit ? feature.sources : fittingSources(feature, needOf(item));
  });
  return new Set(sources.map(({ pool }) => pool));
}
