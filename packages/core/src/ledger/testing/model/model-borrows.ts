import { compareVersions } from '../../../license/feature-versions.ts';
import type { RequesterAttributes } from '../../../policy/document.ts';
import type { AcceptBorrowCommand, BorrowCommand } from '../../commands/commands.ts';
import { namedBorrowsVersion, ownSeatBorrowsVersion } from '../../contract/ledger-versions.ts';
import { ModelCheckouts } from './model-checkouts.ts';
import { viewBorrowed } from './model-grant-views.ts';
import type { Ask } from './model-policy.ts';
import { denial } from './model-reasons.ts';
import type { Borrowed, Client, Share } from './model-records.ts';
import { keyOf, type ModelDenial, type ModelReply, refused, rejected } from './model-replies.ts';
import { versionOf } from './model-sources.ts';
import {
  activeParts,
  countOf,
  countsFor,
  endMs,
  isNamed,
  type ModelPool,
  type ModelSource,
  poolsOf,
  sharedByOf,
  sharersMaxOf,
  sharingOf,
  sum,
} from './model-terms.ts';

/** The model's borrows: seats that are taken until a fixed time, without heartbeats. */
export class ModelBorrows extends ModelCheckouts {
  /** All early returns that counted against a limit. `period`: the beginning of its instants in ISO 8601. */
  readonly #returned: { readonly pool: string; readonly period: string; readonly count: number }[] = [];
  /** Borrows that expired after a step, each until the running time at which it would have expired without it. */
  protected lapsed: (Borrowed & { readonly keptUntilRanMs: number; readonly isLimited: boolean })[] = [];

  protected borrow(client: Client, command: BorrowCommand): ModelReply {
    const { borrow: id, count, feature, seq } = command;
    const { epoch, user, host } = client;
    const known = this.borrowed.find((one) => one.id === id);
    const belongsToOther = known !== undefined && (known.user !== user || known.host !== host);
    if (belongsToOther || this.past.has(id)) {
      client.past.set(seq, { type: 'refused' });
      return refused('REFUSED');
    }
    if (known === undefined) {
      const ask = { ...command, feature, session: client.id };
      const denied = (reason: ModelDenial): ModelReply => {
        const why = this.placed(reason);
        client.past.set(seq, { type: 'denied', denial: why });
        return { kind: 'denied', epoch, denial: why };
      };
      const unfit = this.unfit(ask) ?? this.closed(ask);
      if (unfit !== null) return denied(unfit);
      const pool = this.#sourceToBorrow(ask, command.untilMs - this.timeMs);
      if ('code' in pool) return denied(pool);
      const closed = this.closed(ask, pool.name);
      if (closed !== null) return denied(closed);
      const untilMs = Math.min(
        command.untilMs,
        ...pool.parts.map(endMs).filter((ms) => this.#lacksRoom(pool, count, ms)),
      );
      this.#lend(pool, count, { id, requester: this.attributesOf(ask), user, host, sinceMs: this.timeMs, untilMs });
    }
    client.past.set(seq, { type: 'borrowed', id });
    return this.#borrowNow(client, id);
  }

  /** Whether the count drops at this time to less than the borrowed seats and `count` more. */
  #lacksRoom(pool: ModelSource, count: number, atMs: number): boolean {
    const left = countOf(activeParts(pool, atMs));
    const lent = sum(
      this.borrowed.filter((one) => one.pool === pool.key && one.untilMs > atMs).map((one) => one.count),
    );
    return atMs > this.timeMs && left < countOf(activeParts(pool, this.timeMs)) && lent + count * pool.price > left;
  }

  protected giveBack(borrow: string): ModelReply {
    const found = this.borrowed.find(({ id }) => id === borrow);
    if (found !== undefined && !this.#countReturn(found)) return rejected('BORROW_NOT_RETURNABLE');
    if (found !== undefined && this.#returnTerms(found).returnsMax !== undefined && found.untilMs <= this.timeMs) {
      if (this.finalTimeMs < found.untilMs) return { kind: 'ok' };
      this.noteLapse(found);
    }
    this.lapsed = this.lapsed.filter(({ id, isLimited }) => id !== borrow || isLimited);
    if (found !== undefined) this.endBorrow(found);
    if (!this.past.has(borrow))
      this.past.set(borrow, { reason: 'checkedIn', ...this.calendar.deadline(this.timeMs + this.longestHoldMs()) });
    return { kind: 'ok' };
  }

  /**
   * Counts an early return, and says whether the limit allows it: that of the active license, else that of the
   * borrow.
   */
  #countReturn(borrow: Borrowed): boolean {
    const { pool, count, untilMs } = borrow;
    const { returnsMax, returnsPer = 'day' } = this.#returnTerms(borrow);
    if (returnsMax === undefined || untilMs <= this.timeMs) return true;
    const period = new Date(this.timeMs).toISOString().slice(0, { day: 10, month: 7, year: 4 }[returnsPer]);
    const before = this.#returned.filter((one) => countsFor(this.features, one.pool, pool) && one.period === period);
    const { calendar } = this;
    const returned = calendar.isPlain
      ? sum(before.map((one) => one.count))
      : calendar.counted(pool, 'returns', returnsPer);
    if (returned + count > returnsMax) return false;
    this.#returned.push({ pool, period, count });
    calendar.count(pool, 'returns', returnsPer, count);
    return true;
  }

  #returnTerms({ pool, terms }: Borrowed): Partial<NonNullable<Borrowed['terms']>> {
    return [this.pool(pool)?.parts[0]?.borrow, terms].find((one) => one?.returnsMax !== undefined) ?? {};
  }

  protected noteLapse(borrow: Borrowed): void {
    const { all, ranMs } = this.calendar.state.steps;
    const step = all.find(({ toMs }) => toMs > borrow.sinceMs);
    if (step === undefined) return;
    const keptUntilRanMs = step.ranMs + borrow.untilMs + borrow.marginMs - Math.max(step.fromMs, borrow.sinceMs);
    if (keptUntilRanMs <= ranMs) return;
    const isLimited = this.#returnTerms(borrow).returnsMax !== undefined;
    this.lapsed = [...this.lapsed.filter(({ id }) => id !== borrow.id), { ...borrow, keptUntilRanMs, isLimited }];
  }

  protected reviveBorrows(): void {
    const running = this.lapsed.filter(
      ({ untilMs, keptUntilRanMs }) =>
        untilMs + this.borrowMarginMs > this.timeMs && keptUntilRanMs > this.calendar.state.steps.ranMs,
    );
    this.lapsed = this.lapsed.filter((one) => !running.includes(one));
    for (const { id, requester, user, host, sinceMs, untilMs, ...seats } of running) {
      const [feature = '', version = ''] = (seats.origin?.granted ?? seats.as ?? seats.pool).split(' ');
      const token = { feature, version, count: Math.floor(seats.count / seats.price), pool: seats.pool.split(' ')[0] };
      if (!this.borrowed.some((one) => one.id === id))
        this.#lendByToken(token, { id, requester, user, host, sinceMs, untilMs });
    }
  }

  protected acceptBorrow({ borrow: id, feature, version, ...borrow }: AcceptBorrowCommand): ModelReply {
    const { user, host, count, sinceMs } = borrow;
    const known = this.borrowed.find((one) => one.id === id);
    if (known !== undefined)
      return known.user === user && known.host === host ? { kind: 'ok' } : rejected('BORROW_ID_IN_USE');
    if (this.past.has(id)) return rejected('BORROW_RETURNED');
    if (borrow.untilMs + this.borrowMarginMs <= this.finalTimeMs) return { kind: 'ok' };
    if (this.recoveredAtMs === null) return rejected('BORROW_NOT_LOST');
    const requester = { user, host, project: '', product: '', display: '', address: '' };
    const { untilMs } = borrow;
    const isLent = this.#lendByToken({ feature, version, count }, { id, requester, user, host, sinceMs, untilMs });
    return isLent ? { kind: 'ok' } : rejected('UNKNOWN_FEATURE');
  }

  /** Takes the seats that a token names, preferably from a pool of the name `pool`. False if none serves them. */
  #lendByToken(
    {
      feature,
      version,
      count,
      pool: name,
    }: { feature: string; version: string; count: number; pool?: string | undefined },
    borrow: Pick<Borrowed, 'id' | 'requester' | 'user' | 'host' | 'sinceMs' | 'untilMs'>,
  ): boolean {
    const all = this.sources(feature).filter((one) => compareVersions(versionOf(one), version) >= 0);
    const serving = all.some((one) => one.name === name) ? all.filter((one) => one.name === name) : all;
    const exact = serving.find((one) => compareVersions(versionOf(one), version) === 0);
    const pool = exact ?? serving.find((one) => activeParts(one, this.timeMs).length > 0);
    if (pool === undefined) return false;
    const untilMs = Math.min(borrow.untilMs, Math.max(...pool.parts.map(endMs)));
    const granted = `${feature} ${version}`;
    const moved = exact === undefined && { origin: { pool: pool.as === null ? granted : pool.key, granted } };
    this.#lend(pool, count, { ...borrow, untilMs, ...moved });
    return true;
  }

  /** A named user borrows their own seat. Other borrows are shared only by user and host. */
  #lend(
    pool: ModelSource,
    count: number,
    borrow: Omit<Borrowed, keyof ReturnType<typeof seatsIn> | 'share' | 'terms' | 'owed' | 'order' | 'marginMs'>,
  ): void {
    this.assignSeatOnFirstUse(pool, borrow.user);
    const first = keyOf(borrow.id, 0);
    const own = this.#own(pool, borrow.requester, count);
    const share = isNamed(pool)
      ? this.shareFor(pool, { terms: sharingOf(['user'], [this.seatUser(borrow.user)]), isShared: true }, first)
      : (own.share ?? (own.holder && this.newShare(own.holder, first)));
    const untilMs = Math.max(0, ...own.lingering.map((one) => one.untilMs));
    const owed = { count: own.reused, untilMs: own.reused > 0 ? untilMs : 0 };
    this.reuse(pool, own.holder?.terms, own.reused);
    const order = this.nextOrder++;
    this.borrowed.push({
      ...borrow,
      ...seatsIn(pool, count),
      order,
      share,
      owed,
      marginMs: this.borrowMarginMs,
      terms: pool.parts[0]!.borrow,
    });
  }

  /** The floating seats that a borrow shares or reuses, and how many more it needs. */
  #own(pool: ModelSource, requester: RequesterAttributes, count: number) {
    const seats = count * pool.price;
    const sharedBy = sharedByOf(pool);
    const fields = { ...requester, user: this.seatUser(requester.user), key: '' };
    const values = sharedBy.map((field) => fields[field]);
    const isShared = sharedBy.includes('user') && sharedBy.includes('host') && !values.includes('');
    const holder =
      isShared && this.ledgerVersion >= ownSeatBorrowsVersion
        ? { terms: sharingOf(sharedBy, values, sharersMaxOf(pool)), isShared }
        : null;
    const open = this.openShareOf(pool, holder);
    const share = open !== null && this.#canJoin(pool, open, seats) ? open : null;
    const unshared = Math.max(0, seats - (share === null ? 0 : this.shareSeats(share)));
    const lingering = this.lingering.filter((one) => one.pool === pool.key && one.holder === holder?.terms);
    const reused = this.#free(pool) < 0 ? 0 : Math.min(unshared, sum(lingering.map((one) => one.count)));
    return { holder, share, lingering, reused, needed: unshared - reused };
  }

  #canJoin(pool: ModelPool, share: Share, seats: number): boolean {
    const grants = this.held.filter((one) => one.share === share);
    if (this.borrowed.some((one) => one.share === share) || grants.some(({ ending }) => ending !== null)) return false;
    if (this.#free(pool) >= 0) return true;
    const parts = activeParts(pool, this.timeMs);
    if (this.inUse(pool.key) > this.capacity(pool, parts) || this.lentOf(pool.key) + seats > countOf(parts))
      return false;
    return grants.some(({ key, isOverdraft, count }) => key === share.first && !isOverdraft && seats <= count);
  }

  /** Seats that would have been lingering without the borrow linger for the rest of their time. */
  protected endBorrow(borrow: Borrowed): void {
    const { id, pool: key, user, host, sinceMs, share, owed } = borrow;
    const before = this.inUse(key);
    this.borrowed = this.borrowed.filter((one) => one !== borrow);
    const count = Math.min(owed.count, before - this.inUse(key));
    const pool = this.pool(key);
    const { untilMs } = owed;
    if (count === 0 || untilMs <= this.timeMs || pool === undefined || activeParts(pool, this.timeMs).length === 0)
      return;
    const seats = { pool: key, count, sinceMs, ...this.calendar.deadline(untilMs), booking: undefined };
    this.lingering.push({ key: keyOf(id, 0), holder: share!.terms, user, host, client: borrow.requester, ...seats });
  }

  protected override became(client: Client, seq: number): ModelReply {
    const past = client.past.get(seq);
    return past?.type === 'borrowed' ? this.#borrowNow(client, past.id) : super.became(client, seq);
  }

  /** The source that can lend the requested seats for `durationMs`, or the denial. */
  #sourceToBorrow(ask: Ask & Pick<BorrowCommand, 'pastQueue'>, durationMs: number): ModelSource | ModelDenial {
    const terms = ({ parts }: ModelPool) => parts[0]!.borrow;
    const isLent = (pool: ModelPool) => terms(pool) !== undefined && activeParts(pool, this.timeMs).length > 0;
    const all = this.fitting(ask).filter(isLent);
    if (all.length === 0) return denial('BORROW_NOT_LICENSED', ask);
    const countsOnce = all.length === 1 || this.ledgerVersion >= namedBorrowsVersion;
    const named = (pool: ModelPool) => (countsOnce && isNamed(pool) ? this.useOf(pool, this.userOf(ask)) : undefined);
    const ownIn = (pool: ModelSource) => this.#own(pool, this.attributesOf(ask), ask.count);
    const useIn = (pool: ModelSource) => named(pool) ?? ownIn(pool).share;
    const overMax = all.map((pool) => this.#denyOverMax(ask, useIn(pool)));
    const barred = this.barred(ask) ?? this.narrowed(ask, all) ?? (overMax.includes(null) ? null : overMax[0]!);
    if (barred !== null) return barred;
    const ruled = this.usable(ask)
      .filter(isLent)
      .map((pool) => ({ pool, why: this.#ruled(pool, ask, { durationMs, use: useIn(pool) }) }));
    const lent = ruled.filter(({ why }) => why === null).map(({ pool }) => pool);
    if (lent.length === 0) return ruled[0]!.why!;
    if (durationMs <= 0) return denial('INVALID_REQUEST', ask);
    const long = lent.filter((pool) => durationMs <= terms(pool)!.longestSeconds * 1000);
    if (long.length === 0) return denial('BORROW_TOO_LONG', ask);
    const open = long.filter((pool) => this.lentOf(pool.key) + ask.count * pool.price <= terms(pool)!.countMax);
    if (open.length === 0) return denial('BORROW_LIMIT', ask);
    const own = this.ownSeat(open, ask);
    if (own !== undefined) return own.pool;
    const floating = open.filter((pool) => !isNamed(pool));
    const shared = floating.find((pool) => ownIn(pool).needed === 0);
    if (shared !== undefined) return shared;
    const unawaited = floating.filter(
      (pool) =>
        ask.pastQueue === true || this.rivals(pool).length === 0 || this.leavesEnough(pool, ask, ownIn(pool).needed),
    );
    const free = unawaited.filter((pool) => ownIn(pool).needed <= this.#free(pool));
    const found = free.find((pool) => ownIn(pool).needed <= this.unreserved(pool, ask));
    if (found !== undefined) return found;
    const toName = this.seatToName(open, ask);
    if (toName !== undefined) return toName.pool;
    const unnamed = this.unnamed(open, ask);
    if (unnamed !== null) return unnamed;
    const line = this.reservation(free, ask);
    return line !== undefined
      ? denial('RESERVED', ask, { rule: `policy line ${line}`, ...this.seats(ask, open) })
      : denial('NO_SEATS', ask, this.seats(ask, open));
  }

  /** A limit counts all borrowed seats, except those of the share that the borrow joins. */
  #denyOverMax(ask: Ask, use: Share | null): ModelDenial | null {
    const line = this.beyond(ask, use);
    return line === undefined ? null : denial('MAX_REACHED', ask, { rule: `policy line ${line}` });
  }

  /** Applies the policy's rules on borrowing the pool's feature. */
  #ruled(
    source: ModelSource,
    ask: Ask,
    { durationMs, use }: { readonly durationMs: number; readonly use: Share | null },
  ): ModelDenial | null {
    const { name, price, as } = source;
    const count = ask.count * price;
    const beyond =
      this.#denyOverMax(ask, use) ?? (as === null ? null : this.#denyOverMax({ ...ask, feature: name, count }, use));
    if (beyond !== null) return { ...beyond, requested: ask.count };
    const rule = this.setting('borrow', name);
    if (rule === undefined) return null;
    const { longestMs = Infinity, countMax = Infinity, keep = 0 } = rule.borrow!;
    const why = { rule: `policy line ${rule.line}` };
    if (durationMs > longestMs) return denial('BORROW_TOO_LONG', ask, why);
    const pools = poolsOf(this.features).filter((pool) => pool.name === name);
    const lent = sum(pools.map(({ key }) => this.lentOf(key)));
    const floating = pools.filter((pool) => !isNamed(pool));
    const free = sum(
      floating.map((pool) => (activeParts(pool, this.timeMs).length > 0 ? Math.max(0, this.#free(pool)) : 0)),
    );
    const isKept = !isNamed(source) && free - this.#own(source, this.attributesOf(ask), ask.count).needed < keep;
    return lent + count > countMax || isKept ? denial('BORROW_LIMIT', ask, why) : null;
  }

  /** An overdraft is not lent. */
  #free(pool: ModelPool): number {
    return countOf(activeParts(pool, this.timeMs)) - this.inUse(pool.key);
  }

  #borrowNow({ epoch }: Client, id: string): ModelReply {
    const borrow = this.borrowed.find((one) => one.id === id);
    return borrow === undefined
      ? refused('ENDED', 'expired')
      : { kind: 'borrowed', epoch, borrow: viewBorrowed(borrow, this.pool(borrow.pool)) };
  }
}

function seatsIn({ key, as, price }: ModelSource, count: number) {
  return { pool: key, as, price, count: count * price };
}
