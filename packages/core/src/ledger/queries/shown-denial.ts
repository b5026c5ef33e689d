// The ledger stores a denial to answer repeats, so all releases must store the same one. Its `earliestMs` is only the
// next moment at which something happens to a pool. Whether seats are free then is worked out here, when it is shown.
import type { CheckoutItem, SessionOpening } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { type DenialCodeEntry, denialCodes } from '../contract/denial-codes.ts';
import { wordedDenial } from '../contract/denial-wording.ts';
import { withoutEarliestTime } from '../contract/stored-wording.ts';
import { resetsAtMs, unitsUsed } from '../meters/meters.ts';
import { allowedSources } from '../policy/access.ts';
import { needOf } from '../pools/claims.ts';
import { isSameUser } from '../pools/holders.ts';
import { isNamed, namedCount, useOf } from '../pools/named-users.ts';
import { fittingSources, sufficientSources } from '../pools/sources.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { PoolPart } from '../state/pool-terms.ts';
import type { Borrow, Pool, Source } from '../state/records.ts';

/** As much as is known of a request that was denied. */
export interface DeniedAttempt extends Partial<Pick<CheckoutItem, 'version' | 'releasedAt' | 'display'>> {
  /** The other features of a checkout. */
  readonly more?: readonly Pick<CheckoutItem, 'feature' | 'version' | 'releasedAt'>[] | undefined;
  /** The client's session, or its opening if it has none yet. */
  readonly session?: string;
  readonly opening?: Omit<SessionOpening, 'secretHash'> | undefined;
  /** The user and the project that the request named. */
  readonly user?: string | undefined;
  readonly project?: string | undefined;
  readonly address?: string | undefined;
  readonly isBorrow?: boolean;
}

/**
 * The most holders, or lingering and borrowed records, that are searched for the next free seat. In a larger pool, only
 * the earliest known end is considered.
 */
export const knownEndsMax = 1_000;

/** See `Ledger.shownDenial`. */
export function shownDenial(
  state: LedgerState,
  stored: Denial,
  attempt: DeniedAttempt,
  wording: 'shown' | 'stored' = 'shown',
): Denial {
  const checked = withCheckedTime(state, stored, attempt);
  return wording === 'shown' ? wordedDenial(checked) : checked;
}

function withCheckedTime(state: LedgerState, stored: Denial, attempt: DeniedAttempt): Denial {
  const { earliestMs: storedMs, ...denial } = stored;
  const earliestMs = storedMs === undefined ? undefined : earliestOf(state, stored, storedMs, attempt);
  if (earliestMs === storedMs) return stored;
  const message = withoutEarliestTime(denial.message);
  return { ...denial, message, ...(Number.isFinite(earliestMs) && { earliestMs: earliestMs! }) };
}

/** The earliest time at which the denied request could get more seats or units; Infinity if none is known. */
function earliestOf(state: LedgerState, { code, feature }: Denial, storedMs: number, attempt: DeniedAttempt): number {
  const who = state.sessionsById.get(attempt.session ?? '') ?? attempt.opening;
  const session = {
    user: who?.user ?? '',
    host: who?.host ?? '',
    project: who?.project ?? '',
    product: who?.product ?? '',
  };
  const { display = '', address = '', isBorrow = false } = attempt;
  const holder = holderFor(state, session, attempt);
  const { user } = holder ?? session;
  const fitting = sourcesOf(state, feature, attempt.more?.find((item) => item.feature === feature) ?? attempt);
  const sources = allowedSources(state, fitting, { session, holder, display, address, shareKey: '' }).filter(
    ({ pool }) => !isBorrow || pool.borrow !== undefined,
  );
  const { needsSeats }: DenialCodeEntry = denialCodes[code];
  if (needsSeats === true || code === 'USED_UP')
    return sources.reduce((first, one) => Math.min(first, moreSeatsMs(state, one, user, isBorrow)), Infinity);
  const helps = ({ pool }: Source): boolean => {
    const count = sumAt(pool, storedMs, (part) => part.count);
    if (code !== 'CHANGES_USED') return count > 0;
    return count > namedCount(pool) && sumAt(pool, storedMs, (part) => part.changesMax) > 0;
  };
  return sources.some(helps) ? storedMs : Infinity;
}

function sourcesOf(state: LedgerState, name: string, item: Pick<DeniedAttempt, 'version' | 'releasedAt'>) {
  const feature = state.features.get(name);
  if (feature === undefined) return [];
  const need = needOf(item);
  if (need.releasedAtMs !== undefined) return fittingSources(feature, need);
  // The release of a queued checkout is not known any more, but the longest maintenance has covered it.
  const sufficient = sufficientSources(feature, need.version);
  const longestMs = sufficient.reduce((endMs, { pool }) => Math.max(endMs, pool.supportEndMs), 0);
  return sufficient.filter(({ pool }) => pool.supportEndMs === longestMs);
}

/** Seats or units that become free at a known time. */
interface Release {
  readonly atMs: number;
  readonly count: number;
}

/** The first moment at which the source has more free seats than now, if no holder checks in. */
function moreSeatsMs(state: LedgerState, { pool, covered }: Source, user: string, isBorrow: boolean): number {
  const { timeMs } = state;
  // Overdraft is never borrowed.
  const overdraftMax = isBorrow ? 0 : pool.overdraftMax;
  const licensedAt = (atMs: number): number =>
    sumAt(pool, atMs, (part) => part.count) +
    Math.min(
      overdraftMax,
      sumAt(pool, atMs, (part) => part.overdraft),
    );
  if (isNamed(pool) && pool.isUsable && (pool.inUse < pool.count || useOf(pool, user) !== undefined)) {
    // The pool has enough seats, but the user waits for one particular seat.
    const blocking = borrowsOf(pool).filter(
      (borrow) =>
        isSameUser(pool, borrow.user, user) || (isSole(borrow) && pool.names.leaving.has(borrow.share?.serial ?? 0)),
    );
    return Math.min(...blocking.map(({ freeMs }) => freeMs).filter((atMs) => atMs > timeMs && licensedAt(atMs) > 0));
  }
  let taken = pool.units === undefined ? pool.inUse : unitsUsed(state, pool);
  const freeAt = (atMs: number): number => Math.floor((licensedAt(atMs) - taken) / (covered?.price ?? 1));
  const freeNow = Math.max(0, freeAt(timeMs));
  const releases = [
    ...releasesOf(state, pool, taken),
    ...pool.parts.map(({ startsAtMs }) => ({ atMs: startsAtMs, count: 0 })),
  ].sort((a, b) => a.atMs - b.atMs);
  for (const { atMs, count } of releases) {
    taken -= count;
    if (atMs > timeMs && freeAt(atMs) > freeNow) return atMs;
  }
  return Infinity;
}

function releasesOf(state: LedgerState, pool: Pool, taken: number): readonly Release[] {
  const resetMs = resetsAtMs(state, pool);
  if (resetMs !== undefined) return [{ atMs: resetMs, count: taken }];
  const first = pool.knownEnds.first();
  if (first === undefined) return [];
  const holders = pool.lingers === 0 ? undefined : pool.holders;
  if (Math.max(pool.knownEnds.size, holders?.size ?? 0) > knownEndsMax)
    return isNamed(pool) ? [] : [{ atMs: first.untilMs, count: 1 }];
  const lingers = [...(holders?.values() ?? [])].flatMap((holder) => holder.lingers);
  return [
    ...lingers.map(({ untilMs, count }) => ({ atMs: untilMs, count })),
    ...borrowsOf(pool)
      .filter(isSole)
      .map(({ freeMs, count }) => ({ atMs: freeMs, count })),
  ];
}

function borrowsOf({ firstBorrow }: Pool): readonly Borrow[] {
  const borrows: Borrow[] = [];
  for (let borrow = firstBorrow; borrow !== undefined && borrows.length < knownEndsMax; borrow = borrow.next)
    borrows.push(borrow);
  return borrows;
}

/**
 * Whether the borrow is the only use of its seat. A named user's seat stays taken while the user has another use of it.
 */
function isSole({ share }: Borrow): boolean {
  return share === undefined || share.sharers === 1;
}

function sumAt({ parts }: Pool, atMs: number, of: (part: PoolPart) => number): number {
  return parts.reduce((sum, part) => (part.startsAtMs <= atMs && atMs < part.endsAtMs ? sum + of(part) : sum), 0);
}
