import type { LedgerSettings } from '../../commands/commands.ts';
import type { EndReason } from '../../contract/end-reasons.ts';
import { usableSeatsVersion } from '../../contract/ledger-versions.ts';
import { ModelBookings } from './model-bookings.ts';
import { viewHeld } from './model-grant-views.ts';
import type { Ask } from './model-policy.ts';
import type { Client, Held, Past, Share, Waiting } from './model-records.ts';
import { type Key, keyOf, type ModelGrant } from './model-replies.ts';
import type { SeatHolder } from './model-seats.ts';
import { activeParts, baseLeaseOf, holdOf, leaseOf, type ModelPool, type ModelSource, poolsOf } from './model-terms.ts';

/** A source of seats, and their number. */
export interface Part {
  readonly pool: ModelSource;
  /** Seats of the requested feature. */
  readonly count: number;
  readonly drawsFrom?: Held;
  readonly replaces?: Held;
}

/** Begins and ends the model's grants and queue entries, and keeps their results. */
export class ModelGrants extends ModelBookings {
  /** Without a reason: a session that never began. */
  readonly past = new Map<
    string,
    { readonly reason: EndReason | undefined; untilMs: number; readonly serial: number }
  >();
  leaseExtensionMs = 0;
  #shares = 0;

  /** Finds the full count, or else an acceptable part. A request that takes no seat may use any of `usable`. */
  protected partFor(open: readonly ModelSource[], ask: Ask, usable = open): Part | undefined {
    const pool = this.firstWithOffer(usable, ask) ?? this.firstWithSeats(open, ask);
    if (pool !== undefined) return { pool, count: ask.count };
    return this.firstWithPart(open, ask) ?? this.firstOffered(usable, ask);
  }

  protected serve(entry: Waiting, part: Part): ModelGrant {
    this.waiting = this.waiting.filter((one) => one !== entry);
    return this.take(this.clients.get(entry.session)!, part, entry);
  }

  protected take(client: Client, part: Part, request: Ask & { readonly seq: number }): ModelGrant {
    const { pool, count, drawsFrom, replaces } = part;
    const ask = { ...request, count };
    const { seq } = ask;
    const leaseMs = leaseOf(pool, this.settings);
    const key = keyOf(client.id, seq);
    if (ask.book !== true) this.assignSeatOnFirstUse(pool, this.userOf(ask));
    if (drawsFrom !== undefined) drawsFrom.count -= this.needed(pool, ask);
    if (replaces !== undefined) this.held = this.held.filter((one) => one !== replaces);
    const holder = this.holder(pool, ask);
    const taken = replaces?.count ?? this.unshared(pool, ask);
    const share = this.shareFor(pool, holder, key);
    this.reuse(pool, holder?.terms, taken);
    const grant: Held = {
      key,
      session: client.id,
      named: ask.named,
      seq,
      pool: pool.key,
      count: replaces?.count ?? count * pool.price,
      booking: ask.book === true ? ask.booking : drawsFrom?.booking,
      booked: ask.book === true ? count * pool.price : undefined,
      as: pool.as,
      price: pool.price,
      sinceMs: this.timeMs,
      leaseMs,
      holdMs: holdOf(leaseMs, this.settings),
      reclaim: (ask.book !== true && pool.parts[0]!.reclaim) || 'lease',
      display: (replaces ?? ask).display,
      address: (replaces ?? ask).address,
      isOverdraft: this.overdraws(pool, taken),
      share,
      order: this.nextOrder++,
      ending: null,
    };
    this.held.push(grant);
    return this.view(grant);
  }

  /** The share that the grant joins, or begins if none has room. Null if its seats are not shared. */
  protected shareFor(pool: ModelPool, holder: SeatHolder | null, first: Key): Share | null {
    if (holder?.isShared !== true) return null;
    return this.openShareOf(pool, holder) ?? this.newShare(holder, first);
  }

  protected newShare({ terms }: SeatHolder, first: Key): Share {
    return { first, terms, serial: this.#shares++ };
  }

  /** The holder's lingering seats become those of its new grant, the oldest first. */
  protected reuse(pool: ModelPool, terms: string | undefined, seats: number): void {
    let left = seats;
    for (const one of this.lingering.filter(({ pool: key, holder }) => key === pool.key && holder === terms)) {
      const used = Math.min(left, one.count);
      one.count -= used;
      left -= used;
    }
    this.lingering = this.lingering.filter(({ count }) => count > 0);
  }

  #free(grant: Held, reason: EndReason): void {
    const before = this.inUse(grant.pool);
    this.held = this.held.filter((one) => one !== grant);
    const seats = before - this.inUse(grant.pool);
    if (grant.booked !== undefined || this.#linger(grant, reason, seats)) return;
    if (grant.ending === null) this.refill(grant.booking, grant.pool, seats);
  }

  /** Returns whether the seats linger. */
  #linger(grant: Held, reason: EndReason, seats: number): boolean {
    const pool = this.pool(grant.pool);
    if (!['checkedIn', 'sessionEnded', 'disconnected'].includes(reason) || pool === undefined) return false;
    const { minimumSeconds = 0 } = pool.parts[0]!;
    const lingerMs = this.lingerMs(pool);
    const untilMs = Math.max(this.timeMs + lingerMs, grant.sinceMs + minimumSeconds * 1000);
    if (lingerMs + minimumSeconds === 0 || untilMs <= this.timeMs || activeParts(pool, this.timeMs).length === 0)
      return false;
    const borrow = this.borrowed.find(({ share }) => share !== null && share === grant.share);
    if (borrow?.share?.terms.includes(' share user,host')) {
      const count = Math.max(grant.count, borrow.owed.untilMs > this.timeMs ? borrow.owed.count : 0);
      borrow.owed = { count, untilMs: Math.max(untilMs, borrow.owed.untilMs) };
    }
    if (seats === 0) return false;
    const { user, host } = this.whoIs(grant);
    const { key, sinceMs, booking } = grant;
    const holder = grant.share?.terms ?? `${this.seatUser(user)} on ${host}`;
    const client = this.ledgerVersion < usableSeatsVersion ? undefined : this.attributesOf(grant);
    const times = { sinceMs, ...this.calendar.deadline(untilMs) };
    this.lingering.push({ key, pool: grant.pool, holder, user, host, count: seats, ...times, booking, client });
    return true;
  }

  view(grant: Held): ModelGrant {
    return viewHeld(grant, this.whoIs(grant), this.pool(grant.pool));
  }

  protected end(grant: Held, reason: EndReason, isUnreported: boolean): void {
    this.#free(grant, grant.ending?.reason ?? reason);
    this.remember(grant, reason, isUnreported);
  }

  /** Keeps the end of a grant for its client. */
  protected remember(grant: Held, reason: EndReason, isUnreported: boolean): void {
    const client = this.clients.get(grant.session)!;
    const unreportedSince = isUnreported ? 'never reported' : null;
    client.past.set(grant.seq, {
      type: 'ended',
      reason: grant.ending?.reason ?? reason,
      isGrant: true,
      unreportedSince,
    });
    this.drop(client);
  }

  protected leave(entry: Waiting, past: Past): void {
    const parts = this.partsOf(entry);
    this.waiting = this.waiting.filter((one) => !parts.includes(one));
    this.outside = this.outside.filter((one) => !parts.includes(one));
    for (const { seq } of parts) this.clients.get(entry.session)!.past.set(seq, past);
  }

  protected endClient(client: Client, reason: EndReason): void {
    for (const grant of this.heldBy(client)) this.#free(grant, grant.ending?.reason ?? reason);
    this.waiting = this.waiting.filter(({ session }) => session !== client.id);
    this.outside = this.outside.filter(({ session }) => session !== client.id);
    this.clients.delete(client.id);
    this.past.set(client.id, { reason, ...this.calendar.deadline(this.timeMs + this.longestHoldMs()) });
  }

  protected drop(client: Client): void {
    for (const [seq, past] of client.past)
      if (seq < client.awaited && (past.type !== 'ended' || past.unreportedSince === null)) client.past.delete(seq);
  }

  protected heldBy(client: Client): Held[] {
    return this.held.filter(({ session }) => session === client.id);
  }

  protected waitingOf(client: Client): Waiting[] {
    return this.entries().filter(({ session }) => session === client.id);
  }

  protected named(keys: readonly string[]): Held[] {
    return this.held.filter(({ key }) => keys.includes(key));
  }

  /** The reclaim timeout of a session without grants or queue entries. */
  protected baseHoldMs(): number {
    return holdOf(baseLeaseOf(this.settings), this.settings);
  }

  /** The time that the extension of all leases adds to each hold. */
  protected extraHoldMs(): number {
    const { drift } = this.earlierSettings ?? this.settings;
    return Math.ceil(this.leaseExtensionMs * (1 + Math.max(drift, this.settings.drift)));
  }

  protected longestHoldMs(): number {
    const holds = [this.settings, this.earlierSettings ?? this.settings].map((one) => this.longestHoldUnder(one));
    return Math.max(...holds) + this.extraHoldMs();
  }

  protected longestHoldUnder(settings: LedgerSettings): number {
    const leases = poolsOf(this.features).map((pool) => leaseOf(pool, settings));
    return holdOf(Math.max(baseLeaseOf(settings), ...leases), settings);
  }
}
