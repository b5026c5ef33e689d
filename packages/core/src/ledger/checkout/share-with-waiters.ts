import { evaluatePolicy, openSourcesFor } from '../policy/access.ts';
import { exceededAt, type Reached } from '../policy/max-rules.ts';
import type { Part } from '../pools/claims.ts';
import { isFloating } from '../pools/free-seats.ts';
import { holderKey } from '../pools/holders.ts';
import { ownSeat } from '../pools/named-seat-assignment.ts';
import { isNamed, seatOf } from '../pools/named-users.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Sharer } from '../state/limit-shares.ts';
import type { QueuedCheckout, Source } from '../state/records.ts';
import { admitToQueue } from './queue.ts';
import { serveEntry } from './serve-queue.ts';

/**
 * Serves the earliest waiter that can join a share without exceeding a limit. A limit that counts the share needs no
 * room for it. Returns whether there was one.
 */
export function shareWithWaiter(state: LedgerState): boolean {
  const { limitShares, limitWaiters } = state;
  for (const limit of limitWaiters.takeEased()) limitShares.noteRoom(limit);
  let earliest: QueuedCheckout | undefined;
  for (const sharer of limitShares.due) {
    const waiter = firstToJoin(state, sharer);
    if (waiter === undefined) limitShares.due.delete(sharer);
    else if (earliest === undefined || waiter.serial < earliest.serial) earliest = waiter;
  }
  if (earliest === undefined) return false;
  const waiter = earliest;
  const part = sharedParts(state, waiter).find((one) => limitOn(state, waiter, one) === undefined)!;
  admitToQueue(state, waiter, part.count);
  serveEntry(state, waiter, part);
  return true;
}

/** The sharer's earliest candidate that can join its open share. Records the limits that stop earlier ones. */
function firstToJoin(state: LedgerState, sharer: Sharer): QueuedCheckout | undefined {
  const { pool, key, candidates } = sharer;
  if (pool.holders.get(key)?.open.first() === undefined) return undefined;
  let next = candidates.first();
  while (next !== undefined) {
    const waiter = next;
    next = candidates.after(waiter);
    state.visits++;
    const parts = sharedParts(state, waiter).filter(({ source }) => source.pool === pool);
    const limits = parts.flatMap((part) => limitOn(state, waiter, part) ?? []);
    if (limits.length < parts.length) return waiter;
    const barring = barringLimit(state, waiter, sharer);
    const keys = (barring === undefined ? limits : [barring]).map((limit) => state.limitWaiters.keyOf(limit)!);
    state.limitShares.stop(sharer, waiter, new Set(keys), barring !== undefined);
  }
  return undefined;
}

/** A limit that stops even the waiter's smallest request, and counts no share under the sharer's key. */
function barringLimit(state: LedgerState, waiter: QueuedCheckout, { pool, key }: Sharer): Reached | undefined {
  const sources = openSourcesFor(state, waiter).filter((source) => source.pool === pool);
  const [source] = sources.sort((a, b) => priceOf(a) - priceOf(b));
  const limit = source && limitOn(state, waiter, { source, count: waiter.countMin });
  if (limit === undefined) return undefined;
  for (const serial of limit.counted.tally.sharesOf(limit.subject))
    if (state.shares.get(serial)?.key === key) return undefined;
  return limit;
}

/** What the waiter would get from the open share of each of its sources. */
function sharedParts(state: LedgerState, waiter: QueuedCheckout): readonly Part[] {
  return openSourcesFor(state, waiter)
    .map((source) => ({ source, count: Math.min(waiter.count, sharedSeats(source, waiter)) }))
    .filter(({ source, count }) => count >= waiter.countMin && mayUse(state, source, waiter));
}

/** A named seat is shared only by its owner, up to the license's limit of simultaneous uses. */
function mayUse(state: LedgerState, source: Source, waiter: QueuedCheckout): boolean {
  const { pool } = source;
  if (!isNamed(pool)) return isFloating(pool);
  return seatOf(pool, identityOf(waiter).user) !== undefined && ownSeat(state, [source], waiter) !== undefined;
}

function sharedSeats(source: Source, waiter: QueuedCheckout): number {
  const { pool } = source;
  const key = holderKey(pool, waiter);
  const share = key === undefined ? undefined : pool.holders.get(key)?.open.first();
  return Math.floor((share?.seats ?? 0) / priceOf(source));
}

function limitOn(state: LedgerState, waiter: QueuedCheckout, { source, count }: Part): Reached | undefined {
  const claim = { ...waiter, feature: waiter.feature.name, count };
  return exceededAt(state, evaluatePolicy(state, claim.feature, claim), source, claim)?.counted;
}

function priceOf({ covered }: Source): number {
  return covered?.price ?? 1;
}
