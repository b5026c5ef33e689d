import type { PoolOrigin, PoolView } from '../contract/views.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { PoolPart } from '../state/pool-terms.ts';
import type { Pool } from '../state/records.ts';
import { freeSeats } from './free-seats.ts';
import { isNamed, type NamedPool, namedCount, nextChangesMs } from './named-users.ts';
import { changesIn } from './seat-changes.ts';

export function viewPool(state: LedgerState, pool: Pool, timeMs: number): PoolView {
  const isCounted = pool.count !== Number.POSITIVE_INFINITY;
  const graceUntilMs = Math.max(...pool.parts.map(({ endsAtMs }) => endsAtMs));
  return {
    feature: pool.featureName,
    version: pool.version.text,
    count: isCounted ? pool.count : 'uncounted',
    inUse: pool.inUse,
    free: isCounted ? Math.max(0, freeSeats(pool)) : null,
    queued: pool.waiting,
    expiresAtMs: pool.expiresAtMs === Number.POSITIVE_INFINITY ? null : pool.expiresAtMs,
    ...(pool.atLimit > 0 ? { atLimit: pool.atLimit } : {}),
    ...(pool.borrowed > 0 ? { borrowed: pool.borrowed } : {}),
    ...(pool.booked > 0 ? { booked: pool.booked } : {}),
    ...(pool.overdraft > 0 ? { overdraft: pool.overdraft } : {}),
    ...(pool.overdraft > 0 && pool.inUse > pool.count ? { overdrawn: pool.inUse - pool.count } : {}),
    ...(graceUntilMs > pool.expiresAtMs ? { graceUntilMs } : {}),
    ...(pool.expiresAtMs <= timeMs && timeMs < graceUntilMs ? { inGrace: true as const } : {}),
    ...viewOrigin(pool, timeMs),
    ...(isNamed(pool) ? { named: viewNames(state, pool, timeMs) } : {}),
  };
}

function viewNames(state: LedgerState, pool: NamedPool, timeMs: number): PoolView['named'] {
  const { changesMax } = pool.names.terms;
  const changesLeft = Math.max(0, changesMax - changesIn(state, pool, timeMs));
  return { seats: namedCount(pool), changesLeft, untilMs: nextChangesMs(pool, timeMs) };
}

function viewOrigin({ covered, isOfTokens, parts }: Pool, timeMs: number): PoolOrigin {
  const counts = new Map<string, number>();
  const isActive = (part: PoolPart) => part.startsAtMs <= timeMs && timeMs < part.endsAtMs;
  for (const part of parts)
    if (part.fromPackage !== undefined && isActive(part))
      counts.set(part.fromPackage, (counts.get(part.fromPackage) ?? 0) + part.count);
  const packages = [...counts].map(([name, count]) => ({
    name,
    count: Number.isFinite(count) ? count : ('uncounted' as const),
  }));
  const features = [...covered.values()].map(({ feature: name, version, price }) =>
    isOfTokens ? { name, version: version.text, tokens: price } : { name, version: version.text },
  );
  return {
    ...(packages.length > 0 ? { packages } : {}),
    ...(features.length === 0 ? {} : isOfTokens ? { tokens: features as PoolOrigin['tokens'] } : { suite: features }),
  };
}
