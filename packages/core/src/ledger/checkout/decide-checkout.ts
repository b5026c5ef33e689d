import type { Verdict } from '../../policy/policy-index.ts';
import { findDraw, findReplaced } from '../bookings/draws.ts';
import { isAwaited } from '../bookings/joint-bookings.ts';
import type { CheckoutCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { loweredDrawsVersion, recoverVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { withRule } from '../denials/deciding-rule.ts';
import { deny, policyRule, seatFacts } from '../denials/deny.ts';
import { denyHopeless } from '../denials/hopeless-denials.ts';
import { denyUnlicensedSeats, requestedFeature } from '../denials/license-denials.ts';
import { busySeatText, denyUnnamed } from '../denials/named-user-denials.ts';
import { denyAccess, denyExcludedSources, denyMax } from '../denials/policy-denials.ts';
import { denyClosed } from '../denials/server-denials.ts';
import { allowedSources, evaluatePolicy } from '../policy/access.ts';
import { exceededAt, exceededWaiting, seatsAllowed, seatsAllowedInPools } from '../policy/max-rules.ts';
import type { Request } from '../policy/reach.ts';
import { firstBlockingReservation } from '../policy/reserve-rules.ts';
import { type Claim, claimOn, type Need, needOf, type Part } from '../pools/claims.ts';
import { isClosed, isSourceClosed } from '../pools/closed-pools.ts';
import { seatsAtMost } from '../pools/free-seats.ts';
import { ownSeat, seatToName } from '../pools/named-seat-assignment.ts';
import { isNamed } from '../pools/named-users.ts';
import { activeSources, fittingSources } from '../pools/sources.ts';
import { grantsPerSessionMax, queuePerFeatureMax } from '../state/checkout-limits.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Feature, Session, Source } from '../state/records.ts';
import {
  firstOffered,
  firstOwnReserved,
  firstWithOffer,
  firstWithPart,
  firstWithSeats,
  isOnlyReserved,
  isOwnReserved,
  leavesEnough,
} from './seat-search.ts';

/** The decision on a checkout. */
export type Decision =
  | ({ readonly kind: 'take' } & Part)
  | { readonly kind: 'wait'; readonly feature: Feature; readonly need: Need; readonly count: number }
  | { readonly kind: 'deny'; readonly denial: Denial };

/** The result of the policy stage: the claim, and the sources that the license and the policy allow for it. */
interface Candidates {
  readonly feature: Feature;
  readonly need: Need;
  readonly verdict: Verdict | undefined;
  readonly claim: Claim & { readonly feature: string };
  /** The sources that the client may use, now or in a later period. */
  readonly allowed: readonly Source[];
  /** The allowed sources that are active now. */
  readonly active: readonly Source[];
  /** The active sources in which the claim exceeds no `max` rule. */
  readonly usable: readonly Source[];
  /** The usable sources from which the claim may take free seats without passing a queue. */
  readonly open: readonly Source[];
}

/**
 * Decides a checkout of one feature on its first run. Changes nothing.
 *
 * @param mustWait Set if the checkout must not take seats, because another feature of its booking has to wait.
 */
export function decideCheckout(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  mustWait = false,
): Decision {
  const need = needOf(command);
  const decision = decide(state, session, command, need, mustWait);
  // The checkout does not fall back to a later source, which may cost more, only because its first choice is still closed.
  if (decision.kind === 'take' && isSourceClosed(state, decision.source))
    return denied(withRule(state, denyClosed(state, command, decision.source.pool.featureName), need));
  if (decision.kind === 'take') return decision;
  if (decision.kind === 'deny' && !isLackOfSeats(decision.denial))
    return denied(withRule(state, decision.denial, need));
  const hopeless = denyHopeless(state, [requestOf(state, session, command)]);
  if (hopeless !== undefined) return denied(hopeless);
  return decision.kind === 'deny' ? denied(withRule(state, decision.denial, need)) : decision;
}

/** Whether the denial suggests that a checkin by somebody else would help. */
export function isLackOfSeats({ code }: Denial): boolean {
  return code === 'NO_SEATS' || code === 'RESERVED' || code === 'QUEUE_FULL';
}

/** The request of a checkout that `admit` has accepted. */
export function requestOf(state: LedgerState, session: Session, command: CheckoutCommand): Request {
  const {
    count,
    countMin = count,
    display = '',
    shareKey = '',
    address = '',
    booking,
    book: isBooking = false,
  } = command;
  const { version, releasedAtMs } = needOf(command);
  const feature = state.features.get(command.feature)!;
  const holder = holderFor(state, session, command);
  return {
    session,
    holder,
    feature,
    version,
    releasedAtMs,
    count,
    countMin,
    display,
    shareKey,
    address,
    booking,
    isBooking,
  };
}

/**
 * Decides a checkout in four stages: `admit`, `narrowByPolicy`, `findSeats` and `queueOrDeny`. The order of all checks
 * decides which denial is stored, so it must not change.
 */
function decide(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  need: Need,
  mustWait: boolean,
): Decision {
  const feature = admit(state, session, command, need);
  if ('code' in feature) return denied(feature);

  if (command.booking !== undefined && !mustWait) {
    const booked = command.book
      ? findReplaced(state, session, command)
      : findDraw(state, session, command, { feature, need });
    if (booked !== undefined) return { kind: 'take', ...booked };
  }

  const candidates = narrowByPolicy(state, session, command, feature, need);
  if ('code' in candidates) return denied(candidates);

  // The first draw may have failed only because it exceeded a `max` rule, so it is retried with the lowered count.
  const { count } = candidates.claim;
  if (count < command.count && command.book !== true && state.version >= loweredDrawsVersion) {
    const drawn = findDraw(state, session, { ...command, count }, { feature, need });
    if (drawn !== undefined) return { kind: 'take', ...drawn };
  }

  return (mustWait ? undefined : findSeats(state, candidates)) ?? queueOrDeny(state, command, candidates);
}

/** Stage 1: the request is valid, the license covers it, and the servers grant checkouts to this session. */
function admit(state: LedgerState, session: Session, command: CheckoutCommand, need: Need): Feature | Denial {
  const feature = requestedFeature(state, command, need);
  if ('code' in feature) return feature;
  const unlicensed = denyUnlicensedSeats(state, command, feature, need);
  if (unlicensed !== undefined) return unlicensed;
  if (isClosed(state, feature.name)) return denyClosed(state, command);
  if (command.isHalted === true && state.version >= recoverVersion)
    return deny('STATE_DIFFERS', command, 'Two servers disagree about who holds what.');
  const grantsMax = grantsPerSessionMax(state);
  if (session.grants + session.queued >= grantsMax)
    return deny('TOO_MANY_GRANTS', command, `The limit of one client is ${grantsMax} checkouts.`);
  return (command.book === true && denyMoreBookings(state, command)) || feature;
}

function denyMoreBookings(state: LedgerState, command: CheckoutCommand): Denial | undefined {
  const { grants = [], waiting = [] } = state.bookings.get(command.booking!) ?? {};
  if (grants.length + waiting.length < ledgerLimits.bookingsPerKeyMax) return undefined;
  return deny('TOO_MANY_GRANTS', command, `The limit of one key is ${ledgerLimits.bookingsPerKeyMax} bookings.`);
}

/** Stage 2: the policy's `include`, `exclude` and `max` rules decide which sources the client may use. */
export function narrowByPolicy(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  feature: Feature,
  need: Need,
): Candidates | Denial {
  const { countMin = command.count, display = '', shareKey = '', address = '', book: isBooking = false } = command;
  const holder = holderFor(state, session, command);
  const claimant = { session, holder, display, shareKey, address };
  const verdict = evaluatePolicy(state, feature.name, claimant);
  const fitting = fittingSources(feature, need);
  const barred = denyAccess(verdict, command) ?? denyExcludedSources(state, command, fitting, claimant);
  if (barred !== undefined) return barred;

  const allowed = allowedSources(state, fitting, claimant);
  const active = isBooking ? activeSources(allowed).filter(({ pool }) => !isNamed(pool)) : activeSources(allowed);
  if (isBooking && !active.some((source) => seatsAtMost(source) >= countMin))
    return deny('INVALID_REQUEST', command, `Seats of "${feature.name}" belong to named users, and can't be booked.`);
  // If the client accepts fewer seats, a `max` rule lowers the count.
  const countMax = Math.min(seatsAllowed(verdict), seatsAllowedInPools(state, active, claimant));
  const count = Math.max(countMin, Math.min(command.count, countMax));
  const claim = { session, holder, display, shareKey, address, feature: feature.name, count, countMin, isBooking };
  const exceeded = active.map((source) => exceededAt(state, verdict, source, claim));
  const usable = active.filter((_, at) => exceeded[at] === undefined);
  if (!usable.some((source) => seatsAtMost(source) >= countMin)) {
    const beyond = exceeded.find((one, at) => one !== undefined && seatsAtMost(active[at]!) >= countMin)!;
    return denyMax(beyond.counted, command, beyond.name);
  }
  // A pool with a queue serves only that queue, unless the command says `pastQueue` or the client has reserved seats.
  const open = usable.filter(
    (source) =>
      command.pastQueue === true ||
      !isAwaited(state, source.pool) ||
      isOwnReserved(state, { source, count }, claim) ||
      leavesEnough(state, source.pool, claim, claimOn(source, claim).count),
  );
  return { feature, need, verdict, claim, allowed, active, usable, open };
}

/**
 * Stage 3: finds seats that can be taken now. The lowest sufficient version with free seats serves the claim: first the
 * feature's own pools, then suites, then tokens. A claim that shares a seat, or uses the user's own named seat, takes
 * nothing from others and so ignores the queue.
 */
function findSeats(state: LedgerState, { claim, usable, open }: Candidates): Decision | undefined {
  const { count } = claim;
  const own = ownSeat(state, usable, claim);
  if (own?.count === count) return { kind: 'take', ...own };
  const source = firstWithOffer(usable, claim) ?? firstWithSeats(state, open, claim);
  if (source !== undefined) return { kind: 'take', source, count };
  const part =
    firstWithPart(state, open, claim) ??
    firstOwnReserved(state, usable, claim) ??
    firstOffered(usable, claim) ??
    own ??
    seatToName(state, usable, claim);
  return part && { kind: 'take', ...part };
}

/** Stage 4: no seat can be taken now, so the checkout waits in the queue if it may, and is denied otherwise. */
function queueOrDeny(state: LedgerState, command: CheckoutCommand, candidates: Candidates): Decision {
  const { feature, need, verdict, claim, allowed, active, usable } = candidates;
  const unnamed = denyUnnamed(state, command, usable, claim);
  if (unnamed !== undefined) return denied(unnamed);
  if ((command.waitMs ?? 0) <= 0) return denied(denyNoSeats(state, command, candidates));

  // Any of the sources may serve the checkout later, so it has to obey the rules of all of them.
  const beyond = exceededWaiting(state, verdict, allowed, claim);
  if (beyond !== undefined) return denied(denyMax(beyond.counted, command, beyond.name));
  const queued = feature.queue.checkouts.length;
  if (queued - feature.queue.admitted < queuePerFeatureMax(state))
    return { kind: 'wait', feature, need, count: claim.count };
  const what = `${queued} checkouts wait for "${command.feature}".`;
  return denied(deny('QUEUE_FULL', command, what, seatFacts(active, queued)));
}

/** Says why no seat can be taken: the free seats are reserved or awaited by others, or none are free. */
function denyNoSeats(state: LedgerState, command: CheckoutCommand, candidates: Candidates): Denial {
  const { feature, claim, active, usable, open } = candidates;
  const facts = seatFacts(active, feature.queue.checkouts.length);
  const rule = isOnlyReserved(state, open, claim) ? firstBlockingReservation(state, open, claim) : undefined;
  if (rule !== undefined) {
    const kept = `Line ${rule.line} of the policy (${rule.text}) keeps free seats.`;
    return deny('RESERVED', command, kept, { rule: policyRule(rule), ...facts });
  }
  const busy = busySeatText(usable, claim);
  if (busy !== undefined) return deny('NO_SEATS', command, busy, facts);
  const overdraft = facts.overdraft === undefined ? '' : ` (and ${facts.overdraft} of overdraft)`;
  const what =
    facts.count === undefined || facts.inUse + claim.countMin <= facts.count + (facts.overdraft ?? 0)
      ? `Others wait for "${command.feature}" already.`
      : `${facts.inUse} of ${facts.count}${overdraft} seats of "${command.feature}" are in use.`;
  return deny('NO_SEATS', command, what, facts);
}

function denied(denial: Denial): Decision {
  return { kind: 'deny', denial };
}
