import { isAwaited } from '../bookings/joint-bookings.ts';
import { unreservedFor } from '../checkout/seat-search.ts';
import type { BorrowCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { deny, policyRule, seatFacts } from '../denials/deny.ts';
import { denyUnlicensedSeats, requestedFeature } from '../denials/license-denials.ts';
import { busySeatText, denyUnnamed } from '../denials/named-user-denials.ts';
import { denyAccess, denyBorrower, denyExcludedSources, denyMax } from '../denials/policy-denials.ts';
import { denyClosed } from '../denials/server-denials.ts';
import { allowedSources, evaluatePolicy } from '../policy/access.ts';
import { borrowLimitsOf } from '../policy/feature-settings.ts';
import { firstBeyond } from '../policy/max-rules.ts';
import { firstBlockingReservation } from '../policy/reserve-rules.ts';
import type { Claimant, Need } from '../pools/claims.ts';
import { isClosed, isSourceClosed } from '../pools/closed-pools.ts';
import { freeSeats } from '../pools/free-seats.ts';
import { ownSeat, seatToName } from '../pools/named-seat-assignment.ts';
import { isNamed, useOf } from '../pools/named-users.ts';
import { fittingSources } from '../pools/sources.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Feature, Pool, Session, Share, Source } from '../state/records.ts';

/** Chooses the source of a borrow, or denies it. Changes nothing. */
export function decideBorrow(
  state: LedgerState,
  session: Session,
  command: BorrowCommand,
  need: Need,
): Source | Denial {
  const feature = requestedFeature(state, command, need);
  if ('code' in feature) return feature;
  const unlicensed = denyUnlicensedSeats(state, command, feature, need);
  if (unlicensed !== undefined) return unlicensed;
  if (isClosed(state, feature.name)) return denyClosed(state, command);
  if (command.isHalted === true) return deny('STATE_DIFFERS', command, 'Two servers disagree about who holds what.');
  if (state.borrows.size >= ledgerLimits.borrowsMax)
    return deny('TOO_MANY_BORROWS', command, `There are ${state.borrows.size} borrows.`);
  const claim = claimOf(session, command);
  const borrowable = fittingSources(feature, need).filter(({ pool }) => pool.isUsable && pool.borrow !== undefined);
  if (borrowable.length === 0) return deny('BORROW_NOT_LICENSED', command, `"${feature.name}" may not be borrowed.`);
  const barred =
    denyAccess(evaluatePolicy(state, feature.name, claim), command) ??
    denyExcludedSources(state, command, borrowable, claim) ??
    denyBorrower(state, command, feature.name, claim);
  if (barred !== undefined) return barred;
  const { pool } = borrowable[0]!;
  const use = borrowable.length === 1 && isNamed(pool) ? useOf(pool, session.user) : undefined;
  const beyond = denyOverMax(state, command, { name: feature.name, count: command.count, use }, claim);
  if (beyond !== undefined) return beyond;
  const ruled = allowedSources(state, borrowable, claim).map((source) => ({
    source,
    denial: denyByPolicy(state, command, source, claim, use),
  }));
  const allowed = ruled.flatMap(({ source, denial }) => (denial === undefined ? [source] : []));
  if (allowed.length === 0) return ruled[0]!.denial!;
  const chosen = choose(state, command, feature, allowed, claim);
  if ('code' in chosen || !isSourceClosed(state, chosen)) return chosen;
  return denyClosed(state, command, chosen.pool.featureName);
}

/**
 * Denies a borrow that exceeds a `max` rule. The rule counts all borrowed seats, since they are not shared. A named
 * user's own seat (`use`) counts once.
 */
function denyOverMax(
  state: LedgerState,
  command: BorrowCommand,
  { name, count, use }: { readonly name: string; readonly count: number; readonly use: Share | undefined },
  claim: Claimant,
): Denial | undefined {
  const exceeded = firstBeyond(evaluatePolicy(state, name, claim), count, use?.serial);
  return exceeded && denyMax(exceeded, command, name);
}

/** The policy's limits for borrowing seats of the pool, also if they are borrowed as another feature. */
function denyByPolicy(
  state: LedgerState,
  command: BorrowCommand,
  { pool, covered }: Source,
  claim: Claimant,
  use: Share | undefined,
): Denial | undefined {
  const name = pool.featureName;
  const count = command.count * (covered?.price ?? 1);
  const ofPool =
    covered && (denyBorrower(state, command, name, claim) ?? denyOverMax(state, command, { name, count, use }, claim));
  if (ofPool !== undefined) return ofPool;
  const limits = borrowLimitsOf(state, name);
  if (limits === undefined) return undefined;
  const { rule, longestMs, countMax = Number.POSITIVE_INFINITY, keep = 0 } = limits;
  const line = `line ${rule.line} of the policy (${rule.text})`;
  if (longestMs !== undefined && command.untilMs - state.timeMs > longestMs)
    return deny('BORROW_TOO_LONG', command, `By ${line} a borrow lasts ${inWords(longestMs)} at most.`, {
      rule: policyRule(rule),
    });
  const { pools } = state.features.get(name)!;
  const borrowed = sum(pools, (one) => one.borrowed);
  if (borrowed + count > countMax)
    return deny('BORROW_LIMIT', command, `${borrowed} of ${countMax} seats that ${line} lets be borrowed are.`, {
      rule: policyRule(rule),
    });
  const free = sum(pools, (one) => (one.isUsable && !isNamed(one) ? Math.max(0, freeSeats(one)) : 0));
  // Named seats are available to their users only.
  if (isNamed(pool) || free - count >= keep) return undefined;
  return deny('BORROW_LIMIT', command, `${free} seats are free, and ${line} wants ${keep} left.`, {
    rule: policyRule(rule),
  });
}

/**
 * The first source that allows a borrow of this duration and has the seats within its count. Overdraft seats are never
 * borrowed, since they could not be taken back.
 */
function choose(
  state: LedgerState,
  command: BorrowCommand,
  feature: Feature,
  borrowable: readonly Source[],
  claim: Claimant,
): Source | Denial {
  const durationMs = command.untilMs - state.timeMs;
  if (durationMs <= 0) return deny('INVALID_REQUEST', command, 'A borrow ends later than now.');
  const takes = ({ covered }: Source) => command.count * (covered?.price ?? 1);
  const longestMs = Math.max(...borrowable.map(({ pool }) => pool.borrow!.longestMs));
  const long = borrowable.filter(({ pool }) => durationMs <= pool.borrow!.longestMs);
  if (long.length === 0)
    return deny(
      'BORROW_TOO_LONG',
      command,
      `The license lets "${feature.name}" be borrowed for ${inWords(longestMs)} at most.`,
    );
  const open = long.filter((source) => source.pool.borrowed + takes(source) <= source.pool.borrow!.countMax);
  if (open.length === 0) {
    const pools = long.map(({ pool }) => pool);
    const [borrowed, countMax] = [sum(pools, (pool) => pool.borrowed), sum(pools, (pool) => pool.borrow!.countMax)];
    return deny('BORROW_LIMIT', command, `${borrowed} of ${countMax} seats that the license lets be borrowed are.`);
  }
  const wanted = { ...claim, count: command.count, countMin: command.count };
  const own = ownSeat(state, open, wanted);
  if (own !== undefined) return own.source;
  const facts = seatFacts(open, feature.queue.checkouts.length);
  const unreserved = unreservedFor(state, claim);
  const floating = open.filter(({ pool }) => !isNamed(pool));
  const unawaited = floating.filter(({ pool }) => command.pastQueue === true || !isAwaited(state, pool));
  const free = unawaited.filter((source) => takes(source) <= freeSeats(source.pool));
  const found = free.find((source) => takes(source) <= unreserved(source.pool));
  if (found !== undefined) return found;
  const named = seatToName(state, open, wanted);
  if (named !== undefined) return named.source;
  const unnamed = denyUnnamed(state, command, open, claim);
  if (unnamed !== undefined) return unnamed;
  const rule = firstBlockingReservation(state, free, claim);
  if (rule !== undefined)
    return deny('RESERVED', command, `Line ${rule.line} of the policy (${rule.text}) keeps free seats.`, {
      rule: policyRule(rule),
      ...facts,
    });
  const what =
    busySeatText(open, claim) ??
    (unawaited.length < floating.length
      ? `Others wait for "${feature.name}" already.`
      : `${facts.inUse} of ${facts.count ?? 'uncounted'} seats of "${feature.name}" are in use.`);
  return deny('NO_SEATS', command, what, facts);
}

function claimOf(session: Session, { display = '', address = '' }: BorrowCommand): Claimant {
  return { session, display, address, shareKey: '' };
}

function inWords(ms: number): string {
  return ms >= 86_400_000 ? `${Math.floor(ms / 86_400_000)} days` : `${Math.floor(ms / 1000)} s`;
}

function sum(pools: readonly Pool[], of: (pool: Pool) => number): number {
  return pools.reduce((total, pool) => total + of(pool), 0);
}
