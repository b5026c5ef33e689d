import { isAwaited } from '../bookings/joint-bookings.ts';
import { leavesEnough, unreservedFor } from '../checkout/seat-search.ts';
import type { BorrowCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { namedBorrowsVersion } from '../contract/ledger-versions.ts';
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
import { type Borrower, withOwnCheckout } from './own-checkout-denial.ts';
import { ownSeatsIn } from './own-seats.ts';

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
  const options = optionsOf(state, command, borrowable, claim);
  const beyond = options.map(({ share }) =>
    denyOverMax(state, command, { name: feature.name, count: command.count, share }, claim),
  );
  if (!beyond.includes(undefined)) return withOwnCheckout(state, beyond[0]!, claim, borrowable);
  const admitted = allowedSources(state, borrowable, claim);
  const ruled = options
    .map((option, at) => ({ option, overMax: beyond[at] }))
    .filter(({ option }) => admitted.includes(option.source))
    .map(({ option, overMax }) => ({ option, denial: overMax ?? denyByPolicy(state, command, option, claim) }));
  const allowed = ruled.flatMap(({ option, denial }) => (denial === undefined ? [option] : []));
  if (allowed.length === 0) {
    const denial = ruled[0]!.denial!;
    return denial.code === 'MAX_REACHED' ? withOwnCheckout(state, denial, claim, borrowable) : denial;
  }
  const chosen = choose(state, command, feature, allowed, claim);
  if ('code' in chosen || !isSourceClosed(state, chosen)) return chosen;
  return denyClosed(state, command, chosen.pool.featureName);
}

/** A source, and what a borrow would take of its pool. */
interface Option {
  readonly source: Source;
  /** The borrowed seats, in seats of the pool. */
  readonly count: number;
  /** How many of them have to be free, because the borrower does not have them yet. */
  readonly needed: number;
  /** The share that the borrow would join. */
  readonly share: Share | undefined;
}

function optionsOf(
  state: LedgerState,
  command: BorrowCommand,
  sources: readonly Source[],
  claim: Claimant,
): readonly Option[] {
  const countsNamedSeatOnce = sources.length === 1 || state.version >= namedBorrowsVersion;
  return sources.map((source) => {
    const { pool, covered } = source;
    const count = command.count * (covered?.price ?? 1);
    if (isNamed(pool))
      return {
        source,
        count,
        needed: count,
        share: countsNamedSeatOnce ? useOf(pool, claim.session.user) : undefined,
      };
    const own = ownSeatsIn(state, pool, claim, count);
    return { source, count, needed: Math.max(0, count - own.count), share: own.share };
  });
}

/** Denies a borrow that exceeds a `max` rule. The seats of the `share` that it joins count once. */
function denyOverMax(
  state: LedgerState,
  command: BorrowCommand,
  { name, count, share }: { readonly name: string; readonly count: number; readonly share: Share | undefined },
  claim: Claimant,
): Denial | undefined {
  const exceeded = firstBeyond(state.limitWaiters, evaluatePolicy(state, name, claim), count, share?.serial);
  return exceeded && denyMax(exceeded, command, name);
}

/** The policy's limits for borrowing seats of the pool, also if they are borrowed as another feature. */
function denyByPolicy(
  state: LedgerState,
  command: BorrowCommand,
  { source, count, needed, share }: Option,
  claim: Borrower,
): Denial | undefined {
  const { pool, covered } = source;
  const name = pool.featureName;
  const ofPool =
    covered &&
    (denyBorrower(state, command, name, claim) ?? denyOverMax(state, command, { name, count, share }, claim));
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
  if (isNamed(pool) || free - needed >= keep) return undefined;
  const tooFew = deny('BORROW_LIMIT', command, `${free} seats are free, and ${line} wants ${keep} left.`, {
    rule: policyRule(rule),
  });
  return free >= keep ? withOwnCheckout(state, tooFew, claim, [source]) : tooFew;
}

/**
 * The first source that allows a borrow of this duration and has the seats within its count. Overdraft seats are never
 * borrowed, since they could not be taken back. The borrower's own seats come first: they take nothing from others, so
 * the queue and reservations don't apply to them.
 */
function choose(
  state: LedgerState,
  command: BorrowCommand,
  feature: Feature,
  options: readonly Option[],
  claim: Borrower,
): Source | Denial {
  const durationMs = command.untilMs - state.timeMs;
  if (durationMs <= 0) return deny('INVALID_REQUEST', command, 'A borrow ends later than now.');
  const longestMs = Math.max(...options.map(({ source }) => source.pool.borrow!.longestMs));
  const long = options.filter(({ source }) => durationMs <= source.pool.borrow!.longestMs);
  if (long.length === 0)
    return deny(
      'BORROW_TOO_LONG',
      command,
      `The license lets "${feature.name}" be borrowed for ${inWords(longestMs)} at most.`,
    );
  const withinLimit = long.filter(({ source: { pool }, count }) => pool.borrowed + count <= pool.borrow!.countMax);
  if (withinLimit.length === 0) {
    const pools = long.map(({ source }) => source.pool);
    const [borrowed, countMax] = [sum(pools, (pool) => pool.borrowed), sum(pools, (pool) => pool.borrow!.countMax)];
    return deny('BORROW_LIMIT', command, `${borrowed} of ${countMax} seats that the license lets be borrowed are.`);
  }
  const open = withinLimit.map(({ source }) => source);
  const wanted = { ...claim, count: command.count, countMin: command.count };
  const own = ownSeat(state, open, wanted) ?? withinLimit.find(({ needed }) => needed === 0);
  if (own !== undefined) return own.source;
  const facts = seatFacts(open, feature.queue.checkouts.length);
  const unreserved = unreservedFor(state, claim);
  const floating = withinLimit.filter(({ source }) => !isNamed(source.pool));
  const unawaited = floating.filter(
    ({ source: { pool }, needed }) =>
      command.pastQueue === true || !isAwaited(state, pool) || leavesEnough(state, pool, claim, needed),
  );
  const free = unawaited.filter(({ source, needed }) => needed <= freeSeats(source.pool));
  const found = free.find(({ source, needed }) => needed <= unreserved(source.pool));
  if (found !== undefined) return found.source;
  const named = seatToName(state, open, wanted);
  if (named !== undefined) return named.source;
  const unnamed = denyUnnamed(state, command, open, claim);
  if (unnamed !== undefined) return unnamed;
  const rule = firstBlockingReservation(
    state,
    free.map(({ source }) => source),
    claim,
  );
  if (rule !== undefined) {
    const kept = `Line ${rule.line} of the policy (${rule.text}) keeps free seats.`;
    return withOwnCheckout(state, deny('RESERVED', command, kept, { rule: policyRule(rule), ...facts }), claim, open);
  }
  const what =
    busySeatText(open, claim) ??
    (unawaited.length < floating.length
      ? `Others wait for "${feature.name}" already.`
      : `${facts.inUse} of ${facts.count ?? 'uncounted'} seats of "${feature.name}" are in use.`);
  return withOwnCheckout(state, deny('NO_SEATS', command, what, facts), claim, open);
}

function claimOf(session: Session, { display = '', address = '' }: BorrowCommand): Borrower {
  return { session, display, address, shareKey: '' };
}

function inWords(ms: number): string {
  return ms >= 86_400_000 ? `${Math.floor(ms / 86_400_000)} days` : `${Math.floor(ms / 1000)} s`;
}

function sum(pools: readonly Pool[], of: (pool: Pool) => number): number {
  return pools.reduce((total, pool) => total + of(pool), 0);
}
