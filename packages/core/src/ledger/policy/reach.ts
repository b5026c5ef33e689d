import type { Counted } from '../../policy/policy-index.ts';
import type { SubjectRule } from '../../policy/rule-subjects.ts';
import type { Claim, Need } from '../pools/claims.ts';
import { floatingSeatsAt } from '../pools/free-seats.ts';
import { holderKey, isSharedKey } from '../pools/holders.ts';
import { isNamed, seatOf } from '../pools/named-users.ts';
import { fittingSources } from '../pools/sources.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Feature, Pool, Source } from '../state/records.ts';
import { allowedSources, evaluatePolicy } from './access.ts';
import { reservedWhenUnused } from './reserve-rules.ts';

// What a request could get if every seat were free, including borrowed, booked and lingering ones (guarantee D1 First
// try). That depends on the license, the policy and license time, but not on who holds seats.

/** A checkout of one feature, new or queued. */
export type Request = Claim & Need & { readonly feature: Feature; readonly booking?: string | undefined };

/** What keeps a request from seats that the license has. */
type Cause =
  | { readonly kind: 'reserve'; readonly rule: SubjectRule }
  | { readonly kind: 'max'; readonly counted: Counted; readonly name: string }
  /** The features before it in the same checkout need the same pool. */
  | { readonly kind: 'together'; readonly pool: Pool };

/** A request that can't be served even if every seat is free. */
interface Shortfall {
  readonly request: Request;
  /** The most seats that it could get. */
  readonly seats: number;
  /** Undefined if the license has too few seats. */
  readonly cause: Cause | undefined;
}

/**
 * Why a checkout of these features is *hopeless*: it can be served neither now nor in a future period
 * of the license. Undefined if the license alone is too small for one feature, since `denyCount` says that.
 */
export function findHopeless(state: LedgerState, requests: readonly Request[]): Shortfall | undefined {
  if (state.policy === undefined && requests.length === 1) return undefined;
  // A draw from a booking takes no free seat, so it may succeed whatever is reserved.
  if (requests.some(({ booking, isBooking }) => booking !== undefined && isBooking !== true)) return undefined;
  let found: Shortfall | undefined;
  for (const timeMs of periodStarts(state, requests)) {
    const shortfall = shortfallAt(state, requests, timeMs);
    if (shortfall === undefined) return undefined;
    if (shortfall.cause !== undefined) found ??= shortfall;
  }
  return found;
}

/** Whether all requests could be served together in the current period of the license. */
export function areWithinReach(state: LedgerState, requests: readonly Request[]): boolean {
  return shortfallAt(state, requests, state.timeMs) === undefined;
}

/** Whether the source's floating seats could serve the request in the current period of the license. */
export function isWithinReach(state: LedgerState, source: Source, request: Request): boolean {
  return (
    !isNamed(source.pool) &&
    reachIn(state, source, request, { timeMs: state.timeMs, taken: 0 }).seats >= request.countMin
  );
}

/** License time, and the later times at which the requests may get more seats. */
function periodStarts(state: LedgerState, requests: readonly Request[]): readonly number[] {
  const parts = requests.flatMap(({ feature }) => feature.sources.flatMap(({ pool }) => pool.parts));
  const later = new Set(parts.map(({ startsAtMs }) => startsAtMs).filter((atMs) => atMs > state.timeMs));
  return [state.timeMs, ...[...later].sort((a, b) => a - b)];
}

/** Serves the requests one after the other, as a checkout does, from pools in which every seat is free. */
function shortfallAt(state: LedgerState, requests: readonly Request[], timeMs: number): Shortfall | undefined {
  const taken = new Map<Pool, number>();
  for (const request of requests) {
    const reaches = allowedSources(state, fittingSources(request.feature, request), request).map((source) =>
      reachIn(state, source, request, { timeMs, taken: taken.get(source.pool) ?? 0 }),
    );
    const chosen =
      reaches.find(({ seats }) => seats >= request.count) ?? reaches.find(({ seats }) => seats >= request.countMin);
    if (chosen === undefined) {
      const seats = Math.max(0, ...reaches.map((reach) => reach.seats));
      return { request, seats, cause: reaches.find(({ cause }) => cause !== undefined)?.cause };
    }
    const { pool, covered } = chosen.source;
    // Features that share their seats, as those of a suite do, don't add up.
    if (isSharedKey(holderKey(pool, request) ?? '')) continue;
    taken.set(pool, (taken.get(pool) ?? 0) + Math.min(request.count, chosen.seats) * (covered?.price ?? 1));
  }
  return undefined;
}

/** The most seats of the requested feature that a source could give. */
interface Reach {
  readonly source: Source;
  readonly seats: number;
  /** Why they are too few, if the license has enough. */
  readonly cause: Cause | undefined;
}

function reachIn(
  state: LedgerState,
  source: Source,
  request: Request,
  { timeMs, taken }: { readonly timeMs: number; readonly taken: number },
): Reach {
  const { pool, covered } = source;
  const price = covered?.price ?? 1;
  const licensed = isNamed(pool) ? namedSeatsAt(pool, request, timeMs) : floatingSeatsAt(pool, timeMs);
  const limits: { readonly seats: number; readonly cause: Cause | undefined }[] = [
    { seats: Math.floor(licensed / price), cause: undefined },
    ...maxLimits(state, request.feature.name, request, 1),
    ...(covered === undefined ? [] : maxLimits(state, pool.featureName, request, price)),
    { seats: Math.floor((licensed - taken) / price), cause: { kind: 'together', pool } },
  ];
  const reserved = reservedWhenUnused(state, pool, request, timeMs);
  if (reserved !== undefined) {
    const seats = Math.floor((licensed - taken - reserved.seats) / price);
    limits.push({ seats, cause: { kind: 'reserve', rule: reserved.rule } });
  }
  const seats = Math.min(...limits.map((limit) => limit.seats));
  return { source, seats, cause: limits.find((limit) => limit.seats < request.countMin)?.cause };
}

function maxLimits(state: LedgerState, name: string, request: Request, price: number) {
  return (evaluatePolicy(state, name, request)?.max ?? []).map((counted) => ({
    seats: Math.floor(counted.counted.count / price),
    cause: { kind: 'max' as const, counted, name },
  }));
}

function namedSeatsAt(pool: Pool, request: Request, timeMs: number): number {
  const isActive = pool.parts.some(({ startsAtMs, endsAtMs }) => startsAtMs <= timeMs && timeMs < endsAtMs);
  return isActive && request.isBooking !== true && seatOf(pool, identityOf(request).user) !== undefined ? 1 : 0;
}
