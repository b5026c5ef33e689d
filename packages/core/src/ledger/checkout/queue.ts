import { releaseMs } from '../../license/validity.ts';
import { awaitBooking, forgetBooking } from '../bookings/booking-keys.ts';
import { partsOf } from '../bookings/joint-bookings.ts';
import type { CheckoutCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import type { LedgerEvent } from '../contract/events.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { personalKeyIn } from '../denials/key-denials.ts';
import { sourcesFor } from '../policy/access.ts';
import { countQueued, uncountQueued } from '../policy/tallies.ts';
import type { Need } from '../pools/claims.ts';
import { awaitOffers, forgetOffers } from '../pools/holders.ts';
import { dropUnusedFeature } from '../pools/pools.ts';
import { fittingSources } from '../pools/sources.ts';
import { remember } from '../sessions/remembered-results.ts';
import { addLease, dropLease } from '../sessions/session-leases.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewQueuedCheckout } from '../state/record-views.ts';
import type { Feature, QueuedCheckout, Session } from '../state/records.ts';
import { awaitPools } from './awaited-pools.ts';

/** Inserts a checkout into its feature's queue. For a booking, `featuresToBook` names all its features. */
export function enqueue(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  request: { readonly feature: Feature; readonly need: Need; readonly count: number },
  featuresToBook: readonly string[] = [],
): QueuedCheckout {
  const passedMs = Math.min(ledgerLimits.bookingPassedMsMax, Math.ceil(command.waitMs! / 2));
  const { pool } = fittingSources(request.feature, request.need)[0]!;
  const entry = newQueuedCheckout(
    {
      serial: state.nextSerial(),
      session,
      holder: holderFor(state, session, command),
      version: request.need.version,
      releasedAt: command.releasedAt ?? '',
      display: command.display ?? '',
      shareKey: command.shareKey ?? '',
      address: command.address ?? '',
      count: request.count,
      countMin: command.countMin ?? request.count,
      checkoutSeq: command.seq,
      untilMs: state.timeMs + Math.ceil(command.waitMs!),
      leaseMs: pool.leaseMs,
      holdMs: pool.holdMs,
      booking: command.booking,
      featuresToBook,
      keepsFromMs: featuresToBook.length > 1 ? state.timeMs + passedMs : 0,
      personalKey: personalKeyIn(state, command),
    },
    request.feature,
  );
  state.add(entry);
  linkQueuedCheckout(state, entry);
  return entry;
}

export function newQueuedCheckout(fields: Omit<FieldsOf<'queued'>, 'feature'>, feature: Feature): QueuedCheckout {
  return {
    kind: kinds.queued,
    serial: fields.serial,
    isDirty: true,
    isLive: true,
    session: fields.session,
    holder: fields.holder,
    feature,
    version: fields.version,
    releasedAt: fields.releasedAt,
    display: fields.display,
    shareKey: fields.shareKey,
    address: fields.address,
    releasedAtMs: fields.releasedAt === '' ? undefined : releaseMs(fields.releasedAt),
    count: fields.count,
    countMin: fields.countMin,
    checkoutSeq: fields.checkoutSeq,
    untilMs: fields.untilMs,
    leaseMs: fields.leaseMs,
    holdMs: fields.holdMs,
    booking: fields.booking,
    featuresToBook: fields.featuresToBook,
    keepsFromMs: fields.keepsFromMs,
    personalKey: fields.personalKey,
    keyExpiry: undefined,
    isBooking: fields.featuresToBook.length > 0,
    priority: 0,
    heapIndex: -1,
  };
}

/**
 * Adds a queue entry, which must be the newest, to the indexes of its session, its feature and the pools that could
 * serve it.
 */
export function linkQueuedCheckout(state: LedgerState, entry: QueuedCheckout): void {
  const { session, feature } = entry;
  session.outcomes.set(entry);
  session.queued++;
  addLease(session, entry.leaseMs, entry.holdMs);
  feature.queued++;
  countQueued(state, entry);
  feature.queue.checkouts.add(entry);
  state.queued.add(feature.queue);
  state.deadlines.add(entry);
  awaitSeats(state, entry);
  awaitPools(state, entry);
  awaitBooking(state, entry);
  awaitKeyExpiry(state, entry);
}

export function awaitKeyExpiry(state: LedgerState, entry: QueuedCheckout): void {
  const untilMs = entry.personalKey === undefined ? undefined : state.personalKeys.get(entry.personalKey)?.untilMs;
  if (untilMs === undefined) return;
  entry.keyExpiry = { untilMs, serial: entry.serial, heapIndex: -1 };
  state.keyExpiries.add(entry.keyExpiry);
}

export function forgetKeyExpiry(state: LedgerState, entry: QueuedCheckout): void {
  if (entry.keyExpiry !== undefined) state.keyExpiries.delete(entry.keyExpiry);
  entry.keyExpiry = undefined;
}

/** Registers a queue entry with all pools that could serve it. */
export function awaitSeats(state: LedgerState, entry: QueuedCheckout): void {
  const pools = sourcesFor(state, entry).map(({ pool }) => pool);
  for (const pool of pools) pool.waiting++;
  awaitOffers(entry, pools);
}

/** How a queue entry ends without a grant. */
export interface Leaving {
  readonly why: Extract<LedgerEvent, { kind: 'unqueued' }>['why'];
  /** The reply to a repeat of the checkout: this denial, or this result. Neither is set if the session ends too. */
  readonly denial?: Denial;
  readonly result?: Omit<Parameters<typeof remember>[2], 'seq'>;
}

/** Ends a queue entry without a grant, and with it the other parts of its booking. No effect if it has ended. */
export function leaveQueue(state: LedgerState, entry: QueuedCheckout, leaving: Leaving): void {
  for (const part of partsOf(entry)) endEntry(state, part, leaving);
}

function endEntry(state: LedgerState, entry: QueuedCheckout, { why, denial, result }: Leaving): void {
  const view = viewQueuedCheckout(entry);
  dropQueuedCheckout(state, entry);
  const seq = entry.checkoutSeq;
  if (denial !== undefined) remember(state, entry.session, { seq, type: 'denied', text: JSON.stringify(denial) });
  else if (result !== undefined) remember(state, entry.session, { seq, ...result });
  const event = { kind: 'unqueued' as const, entry: view, why };
  state.events.push(denial === undefined ? event : { ...event, denial });
}

/** Takes an entry out of its queue. */
export function dropQueuedCheckout(state: LedgerState, entry: QueuedCheckout): void {
  const { session, feature } = entry;
  state.delete(entry);
  session.outcomes.delete(entry.checkoutSeq);
  session.queued--;
  dropLease(session, entry.leaseMs, entry.holdMs);
  state.deadlines.delete(entry);
  forgetKeyExpiry(state, entry);
  const pools = sourcesFor(state, entry).map(({ pool }) => pool);
  for (const pool of pools) {
    pool.waiting--;
    pool.awaitedBy.delete(entry);
    pool.jointWaiting.delete(entry);
  }
  forgetOffers(entry, pools);
  forgetBooking(state, entry);
  feature.queue.checkouts.delete(entry);
  uncountQueued(state, entry);
  feature.queued--;
  if (feature.queue.checkouts.length === 0) state.queued.delete(feature.queue);
  dropUnusedFeature(state, feature);
}
