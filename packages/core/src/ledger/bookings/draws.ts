import type { CheckoutCommand } from '../commands/commands.ts';
import { denyAccess } from '../denials/policy-denials.ts';
import { allowedSources, evaluatePolicy } from '../policy/access.ts';
import { exceededAt } from '../policy/max-rules.ts';
import { type Claim, claimOn, type Need, type Part } from '../pools/claims.ts';
import { isFloating } from '../pools/free-seats.ts';
import { seatsHad, seatsNeeded } from '../pools/holders.ts';
import { fittingSources } from '../pools/sources.ts';
import { type HolderIdentity, holderFor, identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Feature, Session, Source } from '../state/records.ts';
import { resizeBooking } from './booked-seats.ts';
import { activeBookings } from './booking-keys.ts';

/**
 * The ways in which one booking under the key can serve the whole claim, oldest booking first. A claim that accepts
 * fewer seats takes what the booking has.
 */
export function drawsFor(state: LedgerState, key: string, sources: readonly Source[], claim: Claim): readonly Part[] {
  return activeBookings(state, key).flatMap((drawsFrom) => {
    const source = sources.find(({ pool }) => pool === drawsFrom.pool && isFloating(pool));
    if (source === undefined) return [];
    const seats = drawsFrom.count + seatsHad(source.pool, claim);
    const count = Math.min(claim.count, Math.floor(seats / (source.covered?.price ?? 1)));
    return count < claim.countMin ? [] : [{ source, count, drawsFrom }];
  });
}

/**
 * Seats from a booking for a checkout that shows its key. The license and the policy apply to the checkout's own user,
 * host and version, as they do without a booking. Only the queue and reservations don't, since no free seat is taken.
 */
export function findDraw(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  { feature, need }: { readonly feature: Feature; readonly need: Need },
): Part | undefined {
  const { booking: key, count, countMin = count, display = '', shareKey = '', address = '' } = command;
  if (key === undefined || !state.bookings.has(key)) return undefined;
  const holder = holderFor(state, session, command);
  const claim = { session, holder, display, shareKey, address, feature: feature.name, count, countMin };
  return allowedDraw(state, key, allowedSources(state, fittingSources(feature, need), claim), claim);
}

/** The first of {@link drawsFor} that the policy allows. */
export function allowedDraw(
  state: LedgerState,
  key: string,
  sources: readonly Source[],
  claim: Claim & { readonly feature: string },
): Part | undefined {
  const verdict = evaluatePolicy(state, claim.feature, claim);
  if (denyAccess(verdict, claim) !== undefined) return undefined;
  return drawsFor(state, key, sources, claim).find((part) => {
    const drawn = { ...claim, count: part.count };
    const seats = seatsNeeded(part.source.pool, claimOn(part.source, drawn));
    // The `max` rules must not count these seats for the booking and for the checkout.
    resizeBooking(state, part.drawsFrom!, -seats);
    const exceeded = exceededAt(state, verdict, part.source, drawn, true);
    resizeBooking(state, part.drawsFrom!, seats);
    return exceeded === undefined;
  });
}

const takeOverFields = ['user', 'via', 'host', 'project', 'product'] as const;

/** The equal booking of another session that a booking with `takeOver` replaces. */
export function findReplaced(state: LedgerState, session: Session, command: CheckoutCommand): Part | undefined {
  if (command.takeOver !== true || command.booking === undefined) return undefined;
  const identity: HolderIdentity = holderFor(state, session, command) ?? session;
  const replaces = activeBookings(state, command.booking).find(
    (booking) =>
      booking.session !== session &&
      takeOverFields.every((field) => identityOf(booking)[field] === identity[field]) &&
      (booking.covered?.feature ?? booking.pool.featureName) === command.feature &&
      booking.booked === command.count * (booking.covered?.price ?? 1),
  );
  if (replaces === undefined) return undefined;
  const { pool, covered } = replaces;
  return { source: { pool, covered, lower: undefined }, count: command.count, replaces };
}
