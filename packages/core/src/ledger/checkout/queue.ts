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
import { dropUnusedFeature, fileEntry, unfileEntry } from '../pools/pools.ts';
import { fittingSources } from '../pools/sources.ts';
import { remember } from '../sessions/remembered-results.ts';
import { addLease, dropLease } from '../sessions/session-leases.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewQueuedCheckout } from '../state/record-views.ts';
import { type Feature, isAdmitted, type QueuedCheckout, type Session } from '../state/records.ts';
import { awaitLimits, forgetLimits } from './awaited-limits.ts';
import { awaitPools } from './awaited-pools.ts';

/** Inserts a checkout into its feature's queue. For a booking, `featuresToBook` names all its features. */
export function enqueue(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  { feature, need, count }: Pick<EntryRequest, 'feature' | 'need' | 'count'>,
  featuresToBook: readonly string[] = [],
): QueuedCheckout {
  const entry = entryFor(state, session, command, { feature, need, count, featuresToBook, serial: state.serial + 1 });
  addEntry(state, entry);
  return entry;
}

interface EntryRequest extends Pick<QueuedCheckout, 'feature' | 'count' | 'serial' | 'featuresToBook'> {
  readonly need: Need;
  readonly limitAt?: number;
}

/** Makes the entry of a checkout, without adding it to the state. */
export function entryFor(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  request: EntryRequest,
): QueuedCheckout {
  const { serial, featuresToBook, limitAt } = request;
  const passedMs = Math.min(ledgerLimits.bookingPassedMsMax, Math.ceil(command.waitMs! / 2));
  const { pool } = fittingSources(request.feature, request.need)[0]!;
  return newQueuedCheckout(
    {
      serial,
      turn: serial,
      limitAt,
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
}

/** Adds an entry that has the next serial to the state. */
export function addEntry(state: LedgerState, entry: QueuedCheckout): void {
  state.nextSerial();
  state.add(entry);
  linkQueuedCheckout(state, entry);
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
    limitAt: fields.limitAt,
    turn: fields.turn,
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
  state.deadlines.add(entry);
  awaitKeyExpiry(state, entry);
  if (entry.limitAt === undefined) joinQueue(state, entry);
  else waitOutside(state, entry);
}

function joinQueue(state: LedgerState, entry: QueuedCheckout): void {
  countQueued(state, entry);
  fileEntry(state, entry);
  awaitSeats(state, entry);
  awaitPools(state, entry);
  awaitBooking(state, entry);
  if (!isAdmitted(entry)) return;
  state.admitted.add(entry);
  state.limitPlaces.count(entry, 1);
}

function quitQueue(state: LedgerState, entry: QueuedCheckout): void {
  const pools = sourcesFor(state, entry).map(({ pool }) => pool);
  for (const pool of pools) {
    pool.waiting--;
    pool.awaitedBy.delete(entry);
    pool.jointWaiting.delete(entry);
  }
  forgetOffers(entry, pools);
  forgetBooking(state, entry);
  unfileEntry(state, entry);
  uncountQueued(state, entry);
  if (!isAdmitted(entry)) return;
  state.admitted.delete(entry);
  state.limitPlaces.count(entry, -1);
}

/** An entry that waits for a limit counts toward no rule, and keeps no seats from others. */
function waitOutside(state: LedgerState, entry: QueuedCheckout): void {
  fileEntry(state, entry);
  awaitLimits(state, entry);
  state.limitDraws.add(entry);
  state.limitPlaces.count(entry, 1);
}

function quitOutside(state: LedgerState, entry: QueuedCheckout): void {
  unfileEntry(state, entry);
  forgetLimits(state, entry);
  state.limitDraws.delete(entry);
  state.limitPlaces.count(entry, -1);
}

/** Moves an entry that has waited for a limit to the end of its queue, with the count that its limits allow. */
export function admitToQueue(state: LedgerState, entry: QueuedCheckout, count: number): void {
  quitOutside(state, entry);
  state.change(entry, { limitAt: undefined, turn: state.nextSerial(), count });
  joinQueue(state, entry);
  state.offers.add({ waiting: [entry] });
  state.events.push({ kind: 'admitted', entry: viewQueuedCheckout(entry) });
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
  if (entry.limitAt === undefined) quitQueue(state, entry);
  else quitOutside(state, entry);
  feature.queued--;
  dropUnusedFeature(state, feature);
}
