import { readVersion, type Version } from '../../license/feature-versions.ts';
import { counterPeriods, periodSchema } from '../../license/period.ts';
import { endReasons } from '../contract/end-reasons.ts';
import type { FieldStream } from './field-stream.ts';
import { namedHolder } from './holder-identity.ts';
import type { CoveredFeature, Origin, ReturnLimit } from './pool-terms.ts';
import { kinds } from './record-kinds.ts';
import {
  type Borrow,
  type DeferredLinger,
  type Grant,
  type LedgerRecord,
  type Linger,
  type NamedSeat,
  type Pool,
  type QueuedCheckout,
  type Result,
  type Session,
  type Share,
  seatsAsked,
} from './records.ts';
import type { Consumption, DeniedCheckout, EndedSession, LapsedBorrow, Meter } from './standalone-records.ts';

/** Stored in place of a reason if the session never began, since its first request obtained nothing. */
const deniedEnd = 255;
/** The outcomes of a request. Stored as the index in this list: only ever append. */
const resultTypes = [
  'done',
  'denied',
  'ended',
  'refused',
  'borrowed',
  'consumed',
] as const satisfies readonly Result['type'][];

// Marks say which optional fields follow. A record without marks has the same bytes and hash as in ledger versions that
// have no marks.

/**
 * Added to a count, which is always smaller. For a queue entry, its optional fields follow. For a borrow, the feature
 * that it was borrowed as follows.
 */
const moreFollows = 2 ** 20;
/** Added to the count of a borrow: its share follows. */
const shareFollows = 2 ** 21;
/** Added to the count of a borrow: its limit on early returns follows. */
const limitFollows = 2 ** 22;
/** Added to the count of a borrow: its origin follows. */
const originFollows = 2 ** 23;
/** Added to the count of a borrow: its deferred lingering follows. */
const lingerFollows = 2 ** 24;
/** Added to the count of a queue entry: the fields about a booking follow. */
const bookingFollows = 2 ** 21;
/** Added to the count of a queue entry: its personal key follows. */
const keyFollows = 2 ** 22;
/** Added to the count of a queue entry: its holder follows. */
const holderFollows = 2 ** 23;
/** Added to the count of a queue entry: the fields about its wait for a limit follow. */
const limitWaitFollows = 2 ** 24;
/** Added to the period of a meter: the count that a reset has moved follows. */
const movedFollows = 16;
/** Appended to a session's secret hash: project and product follow. */
const moreMark = '+';
/** Precedes the secret hash of a session that has used a personal key. */
const keyMark = '!';
/**
 * Flags of a grant. The lower bits hold 1 if it ends on a disconnect, plus 2 × (index of the reason + 1) if it is
 * *ending*.
 */
const grantFlags = {
  overdraft: 64,
  shared: 128,
  where: 256,
  covered: 512,
  booking: 1024,
  moved: 2048,
  holder: 4096,
  end: 8192,
} as const;
const namedSeatFlags = { free: 1, moved: 2, end: 4 } as const;

/**
 * The stored fields of each kind of record, in order. They are in the state hash and in snapshots; all other fields are
 * derived. Each function serves for writing and for reading: it passes the record's values through the stream, and
 * returns the results.
 */
export const recordFields = {
  [kinds.pool]: (stream: FieldStream, pool: Pool) => ({
    serial: stream.uint(pool.serial),
    featureName: stream.name(pool.featureName),
    version: version(stream, pool.version),
    isRemoved: flag(stream, pool.isRemoved),
  }),

  [kinds.session](stream: FieldStream, session: Session) {
    const serial = stream.uint(session.serial);
    const id = stream.text(session.id);
    const prefix = session.hasPersonalKey ? keyMark : '';
    const suffix = session.project !== '' || session.product !== '' ? moreMark : '';
    const marked = stream.text(prefix + session.secretHash + suffix);
    const hasPersonalKey = marked.startsWith(keyMark);
    const secret = hasPersonalKey ? marked.slice(keyMark.length) : marked;
    const hasMore = secret.endsWith(moreMark);
    return {
      serial,
      id,
      secretHash: hasMore ? secret.slice(0, -moreMark.length) : secret,
      user: stream.name(session.user),
      host: stream.name(session.host),
      epoch: stream.uint(session.epoch),
      epochFloor: stream.uint(session.epochFloor),
      openAttempt: stream.uint(session.openAttempt),
      resumeRequest: stream.text(session.resumeRequest),
      resumeAttempt: stream.uint(session.resumeAttempt),
      lastSeq: stream.uint(session.lastSeq),
      awaited: stream.uint(session.awaited),
      reportedSerial: stream.uint(session.reportedSerial),
      project: hasMore ? stream.name(session.project) : '',
      product: hasMore ? stream.name(session.product) : '',
      hasPersonalKey: hasPersonalKey || undefined,
    };
  },

  [kinds.endedSession](stream: FieldStream, ended: EndedSession) {
    const serial = stream.uint(ended.serial);
    const id = stream.text(ended.id);
    const reason = stream.uint(ended.reason === 'denied' ? deniedEnd : endReasons.indexOf(ended.reason));
    return {
      serial,
      id,
      reason: reason === deniedEnd ? ('denied' as const) : known(endReasons[reason], 'reason'),
      untilMs: stream.uint(ended.untilMs),
    };
  },

  [kinds.grant](stream: FieldStream, grant: Grant) {
    const serial = stream.uint(grant.serial);
    const session = sessionOf(stream, grant.session);
    const pool = poolOf(stream, grant.pool);
    const checkoutSeq = stream.uint(grant.checkoutSeq);
    const count = stream.uint(grant.count);
    const sinceMs = stream.uint(grant.sinceMs);
    const leaseMs = stream.uint(grant.leaseMs);
    const holdMs = stream.uint(grant.holdMs);
    // All flags in one number, so that they take one byte per grant in a snapshot.
    const flags = stream.uint(flagsOf(grant));
    if (flags >= grantFlags.end) throw new RangeError('flags that do not exist');
    const ending = (flags % grantFlags.overdraft) >> 1;
    const hasBooking = (flags & grantFlags.booking) !== 0;
    const hasWhere = (flags & grantFlags.where) !== 0;
    return {
      serial,
      session,
      pool,
      checkoutSeq,
      count,
      sinceMs,
      leaseMs,
      holdMs,
      endsOnDisconnect: (flags & 1) !== 0,
      isOverdraft: (flags & grantFlags.overdraft) !== 0,
      endingReason: ending === 0 ? undefined : known(endReasons[ending - 1], 'reason'),
      endingNote: ending === 0 ? '' : stream.name(grant.endingNote ?? ''),
      share: (flags & grantFlags.shared) === 0 ? undefined : shareOf(stream, pool, grant.share),
      covered: (flags & grantFlags.covered) === 0 ? undefined : covered(stream, grant.covered),
      display: hasWhere ? stream.name(grant.display) : '',
      address: hasWhere ? stream.name(grant.address) : '',
      booking: hasBooking ? stream.text(grant.booking ?? '') : undefined,
      booked: (hasBooking && stream.uint(grant.booked ?? 0)) || undefined,
      origin: (flags & grantFlags.moved) === 0 ? undefined : originOf(stream, grant.origin),
      holder: (flags & grantFlags.holder) === 0 ? undefined : holderIn(stream, session, grant.holder),
    };
  },

  [kinds.queued](stream: FieldStream, entry: QueuedCheckout) {
    const serial = stream.uint(entry.serial);
    const session = sessionOf(stream, entry.session);
    const feature = stream.name(entry.feature.name);
    const versionText = stream.name(entry.version?.text ?? '');
    const marks =
      (hasMoreFields(entry) ? moreFollows : 0) +
      (entry.booking === undefined ? 0 : bookingFollows) +
      (entry.personalKey === undefined ? 0 : keyFollows) +
      (entry.holder === undefined ? 0 : holderFollows) +
      (entry.limitAt === undefined && entry.turn === entry.serial ? 0 : limitWaitFollows);
    const marked = stream.uint(entry.count + marks);
    if (marked >= 2 * limitWaitFollows) throw new RangeError('marks that do not exist');
    const hasMore = (marked & moreFollows) !== 0;
    const hasBooking = (marked & bookingFollows) !== 0;
    const count = marked % moreFollows;
    const hasLimitWait = (marked & limitWaitFollows) !== 0;
    const turn = hasLimitWait ? stream.uint(entry.turn) : serial;
    return {
      serial,
      turn,
      limitAt: hasLimitWait && turn === serial ? stream.uint(entry.limitAt ?? 0) : undefined,
      session,
      feature,
      version: versionText === '' ? undefined : parsed(versionText, entry.version),
      count,
      checkoutSeq: stream.uint(entry.checkoutSeq),
      untilMs: stream.uint(entry.untilMs),
      leaseMs: stream.uint(entry.leaseMs),
      holdMs: stream.uint(entry.holdMs),
      releasedAt: hasMore ? stream.name(entry.releasedAt) : '',
      display: hasMore ? stream.name(entry.display) : '',
      shareKey: hasMore ? stream.name(entry.shareKey) : '',
      countMin: hasMore ? stream.uint(entry.countMin) : count,
      address: hasMore ? stream.name(entry.address) : '',
      booking: hasBooking ? stream.text(entry.booking ?? '') : undefined,
      featuresToBook: hasBooking ? names(stream, entry.featuresToBook) : noNames,
      keepsFromMs: hasBooking ? stream.uint(entry.keepsFromMs) : 0,
      personalKey: (marked & keyFollows) === 0 ? undefined : stream.text(entry.personalKey ?? ''),
      holder: (marked & holderFollows) === 0 ? undefined : holderIn(stream, session, entry.holder),
    };
  },

  [kinds.result](stream: FieldStream, result: Result) {
    const serial = stream.uint(result.serial);
    const session = sessionOf(stream, result.session);
    const seq = stream.uint(result.seq);
    const flags = stream.uint(resultTypes.indexOf(result.type) * 2 + (result.isUnreported ? 1 : 0));
    const type = known(resultTypes[(flags - (flags % 2)) / 2], 'result');
    return {
      serial,
      session,
      seq,
      type,
      isUnreported: flags % 2 === 1,
      reason: type === 'ended' ? oneOf(stream, endReasons, result.reason!, 'reason') : undefined,
      grant: type === 'ended' ? stream.uint(result.grant) : 0,
      text: type === 'done' || type === 'ended' ? '' : stream.text(result.text),
    };
  },

  [kinds.linger](stream: FieldStream, linger: Linger) {
    const serial = stream.uint(linger.serial);
    const pool = poolOf(stream, linger.pool);
    const grant = stream.uint(linger.grant);
    const { key, booking, hasRequester } = lingerKeys(stream, linger);
    const user = stream.name(linger.user);
    const host = stream.name(linger.host);
    const count = stream.uint(linger.count);
    const times = { sinceMs: stream.uint(linger.sinceMs), untilMs: stream.uint(linger.untilMs) };
    const requester = hasRequester ? { user, host, ...requesterFields(stream, linger.requester) } : undefined;
    return { serial, pool, grant, key, booking, user, host, count, ...times, requester };
  },

  [kinds.borrow](stream: FieldStream, borrow: Borrow) {
    const serial = stream.uint(borrow.serial);
    const pool = poolOf(stream, borrow.pool);
    const fields = {
      id: stream.text(borrow.id),
      user: stream.name(borrow.user),
      host: stream.name(borrow.host),
      project: stream.name(borrow.project),
      product: stream.name(borrow.product),
      display: stream.name(borrow.display),
      address: stream.name(borrow.address),
    };
    const marks =
      (borrow.covered === undefined ? 0 : moreFollows) +
      (borrow.share === undefined ? 0 : shareFollows) +
      (borrow.returnLimit === undefined ? 0 : limitFollows) +
      (borrow.origin === undefined ? 0 : originFollows) +
      (borrow.deferredLinger === undefined ? 0 : lingerFollows);
    const marked = stream.uint(seatsAsked(borrow) + marks);
    const times = {
      sinceMs: stream.uint(borrow.sinceMs),
      untilMs: stream.uint(borrow.untilMs),
      freeMs: stream.uint(borrow.freeMs),
    };
    if (marked >= 2 * lingerFollows) throw new RangeError('marks that do not exist');
    const as = (marked & moreFollows) === 0 ? undefined : covered(stream, borrow.covered);
    const share = (marked & shareFollows) === 0 ? undefined : shareOf(stream, pool, borrow.share);
    const returnLimit = (marked & limitFollows) === 0 ? undefined : limitOf(stream, borrow.returnLimit);
    const origin = (marked & originFollows) === 0 ? undefined : originOf(stream, borrow.origin);
    const deferredLinger = (marked & lingerFollows) === 0 ? undefined : lingerOf(stream, borrow.deferredLinger);
    const count = (marked % moreFollows) * (as?.price ?? 1);
    return { serial, pool, ...fields, count, covered: as, share, returnLimit, origin, deferredLinger, ...times };
  },

  [kinds.meter](stream: FieldStream, meter: Meter) {
    const serial = stream.uint(meter.serial);
    const featureName = stream.name(meter.featureName);
    const metered = version(stream, meter.version);
    const marked = stream.uint(counterPeriods.indexOf(meter.per) + (meter.moved > 0 ? movedFollows : 0));
    const hasMoved = marked >= movedFollows;
    return {
      serial,
      featureName,
      version: metered,
      per: known(counterPeriods[hasMoved ? marked - movedFollows : marked], 'period'),
      startMs: stream.uint(meter.startMs),
      used: stream.uint(meter.used),
      moved: hasMoved ? stream.uint(meter.moved) : 0,
    };
  },

  [kinds.namedSeat](stream: FieldStream, seat: NamedSeat) {
    const fields = {
      serial: stream.uint(seat.serial),
      pool: poolOf(stream, seat.pool),
      user: stream.name(seat.user),
      sinceMs: stream.uint(seat.sinceMs),
      change: stream.uint(seat.change),
    };
    const { free, moved, end } = namedSeatFlags;
    const flags = stream.uint((seat.isFree ? free : 0) + (seat.origin === undefined ? 0 : moved));
    if (flags >= end) throw new RangeError('flags that do not exist');
    return {
      ...fields,
      isFree: (flags & free) !== 0,
      leaving: stream.uint(seat.leaving),
      origin: (flags & moved) === 0 ? undefined : version(stream, seat.origin),
    };
  },

  [kinds.consumption]: (stream: FieldStream, consumption: Consumption) => ({
    serial: stream.uint(consumption.serial),
    id: stream.text(consumption.id),
    meter: stream.uint(consumption.meter),
    sinceMs: stream.uint(consumption.sinceMs),
    text: stream.text(consumption.text),
  }),

  [kinds.denied]: (stream: FieldStream, denied: DeniedCheckout) => ({
    serial: stream.uint(denied.serial),
    key: stream.text(denied.key),
    sinceMs: stream.uint(denied.sinceMs),
    times: stream.uint(denied.times),
  }),

  [kinds.lapsedBorrow]: (stream: FieldStream, lapsed: LapsedBorrow) => ({
    serial: stream.uint(lapsed.serial),
    id: stream.text(lapsed.id),
    user: stream.name(lapsed.user),
    host: stream.name(lapsed.host),
    ...requesterFields(stream, lapsed),
    poolName: stream.name(lapsed.poolName),
    featureName: stream.name(lapsed.featureName),
    version: version(stream, lapsed.version),
    count: stream.uint(lapsed.count),
    sinceMs: stream.uint(lapsed.sinceMs),
    untilMs: stream.uint(lapsed.untilMs),
    keptUntilRanMs: stream.uint(lapsed.keptUntilRanMs),
    isReturnLimited: flag(stream, lapsed.isReturnLimited),
  }),
};

/** The stored fields of a kind of record. */
export type FieldsOf<K extends keyof typeof kinds> = ReturnType<(typeof recordFields)[(typeof kinds)[K]]>;

/** Passes the stored fields of a record to a hash or to the writer of a snapshot. */
export function writeRecord(stream: FieldStream, record: LedgerRecord): void {
  (recordFields[record.kind] as (stream: FieldStream, record: LedgerRecord) => unknown)(stream, record);
}

/** A placeholder for the record while reading. Its values are ignored. */
const unread = { session: {}, pool: {}, feature: {}, version: {} } as never;

/** Reads the {@link FieldsOf} of a kind of record. */
export function readRecord(stream: FieldStream, kind: LedgerRecord['kind']): unknown {
  return recordFields[kind](stream, unread);
}

function flagsOf(grant: Grant): number {
  const { endingReason, endsOnDisconnect, isOverdraft, share, display, address, covered, booking, origin } = grant;
  return (
    (endingReason === undefined ? 0 : 2 + 2 * endReasons.indexOf(endingReason)) +
    (endsOnDisconnect ? 1 : 0) +
    (isOverdraft ? grantFlags.overdraft : 0) +
    (share === undefined ? 0 : grantFlags.shared) +
    (display === '' && address === '' ? 0 : grantFlags.where) +
    (covered === undefined ? 0 : grantFlags.covered) +
    (booking === undefined ? 0 : grantFlags.booking) +
    (origin === undefined ? 0 : grantFlags.moved) +
    (grant.holder === undefined ? 0 : grantFlags.holder)
  );
}

/**
 * Streams the two keys of lingering seats as one string: the holder's key, which is a JSON array, followed by the key
 * hash of the booking, if any. The string begins with a mark if the requester follows.
 */
function lingerKeys(stream: FieldStream, { key, booking = '', requester }: Linger) {
  const marked = stream.name((requester === undefined ? '' : moreMark) + key + booking);
  const hasRequester = marked.startsWith(moreMark);
  const end = marked.lastIndexOf(']') + 1;
  return {
    key: marked.slice(hasRequester ? moreMark.length : 0, end),
    booking: marked.slice(end) || undefined,
    hasRequester,
  };
}

/** Streams what rules match of a client, besides its user and host. */
function requesterFields(stream: FieldStream, requester: Linger['requester']) {
  return {
    project: stream.name(requester?.project ?? ''),
    product: stream.name(requester?.product ?? ''),
    display: stream.name(requester?.display ?? ''),
    address: stream.name(requester?.address ?? ''),
  };
}

const noNames: readonly string[] = [];

/** Streams a list, with its length first. */
export function names(stream: FieldStream, values = noNames): readonly string[] {
  const streamed: string[] = [];
  for (let at = 0, count = stream.uint(values.length); at < count; at++) streamed.push(stream.name(values[at] ?? ''));
  return streamed;
}

function hasMoreFields({ releasedAt, display, shareKey, address, countMin, count }: QueuedCheckout): boolean {
  return releasedAt !== '' || display !== '' || shareKey !== '' || address !== '' || countMin < count;
}

function sessionOf(stream: FieldStream, session: Session): Session {
  const serial = stream.uint(session.serial);
  return stream.known === undefined ? session : stream.known.session(serial);
}

/** Streams what a holder does not take from its session. */
function holderIn(stream: FieldStream, session: Session, holder: Grant['holder']): Grant['holder'] {
  return namedHolder(session, {
    user: stream.name(holder?.user ?? ''),
    project: stream.name(holder?.project ?? ''),
    label: stream.text(holder?.label ?? '') || undefined,
  });
}

function poolOf(stream: FieldStream, pool: Pool): Pool {
  const serial = stream.uint(pool.serial);
  return stream.known === undefined ? pool : stream.known.pool(serial);
}

function shareOf(stream: FieldStream, pool: Pool, share: Share | undefined): Share | undefined {
  const serial = stream.uint(share?.serial ?? 0);
  const key = stream.name(share?.key ?? '');
  return stream.known === undefined ? share : stream.known.share(pool, serial, key);
}

function covered(stream: FieldStream, value: CoveredFeature | undefined): CoveredFeature {
  return {
    feature: stream.name(value?.feature ?? ''),
    version: version(stream, value?.version),
    price: stream.uint(value?.price ?? 0),
  };
}

function originOf(stream: FieldStream, origin: Origin | undefined): Origin {
  return { pool: version(stream, origin?.pool), granted: version(stream, origin?.granted) };
}

function lingerOf(stream: FieldStream, linger: DeferredLinger | undefined): DeferredLinger {
  return { count: stream.uint(linger?.count ?? 0), untilMs: stream.uint(linger?.untilMs ?? 0) };
}

function limitOf(stream: FieldStream, limit: ReturnLimit | undefined): ReturnLimit {
  return {
    seatsMax: stream.uint(limit?.seatsMax ?? 0),
    per: oneOf(stream, periodSchema.options, limit?.per ?? 'day', 'period'),
  };
}

function version(stream: FieldStream, value: Version | undefined): Version {
  return parsed(stream.name(value?.text ?? ''), value);
}

function parsed(text: string, given?: Version): Version {
  return text === given?.text ? given : known(readVersion(text), 'version');
}

/** Streams a flag as 0 or 1. Any other value is corruption that the hash would not detect. */
export function flag(stream: FieldStream, is: boolean): boolean {
  const value = stream.uint(is ? 1 : 0);
  if (value > 1) throw new RangeError('a flag that is neither 0 nor 1');
  return value === 1;
}

/** Streams a value as its index in `values`. */
export function oneOf<T>(stream: FieldStream, values: readonly T[], value: T, what: string): T {
  return known(values[stream.uint(values.indexOf(value))], what);
}

function known<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new RangeError(`a ${what} that does not exist`);
  return value;
}
