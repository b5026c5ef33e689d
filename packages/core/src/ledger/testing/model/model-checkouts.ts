import type { CheckoutCommand, CheckoutItem, LedgerSettings } from '../../commands/commands.ts';
import { frozenWaitVersion, limitWaitsVersion, usableSeatsVersion } from '../../contract/ledger-versions.ts';
import { ledgerLimits } from '../../contract/limits.ts';
import { ModelGrants, type Part } from './model-grants.ts';
import type { Ask } from './model-policy.ts';
import { denial } from './model-reasons.ts';
import type { Client, Held, Joint, Waiting } from './model-records.ts';
import { keyOf, type ModelDenial, type ModelGrant, type ModelReply, refused } from './model-replies.ts';
import { coveredBy, holdOf, isNamed, leaseOf, type ModelSource, poolsOf } from './model-terms.ts';

/** The model's decision on a checkout: seats, a queue entry, or a denial. */
export class ModelCheckouts extends ModelGrants {
  isOpen = true;
  protected isYielding = false;
  recoveredAtMs: number | null = null;
  /** The license time of the first entry. */
  formedAtMs = this.timeMs;

  protected checkout(client: Client, command: CheckoutCommand): ModelReply {
    const { seq, waitMs = 0, address, booking, book } = command;
    const { epoch } = client;
    const denied = (why: ModelDenial): ModelReply => {
      client.past.set(seq, { type: 'denied', denial: why });
      return { kind: 'denied', epoch, denial: why };
    };
    const items = itemsOf(command);
    const isTwice = new Set(items.map((item) => item.feature)).size < items.length;
    if (isTwice || (items.length > 1 && waitMs > 0 && book !== true))
      return denied(this.placed(denial('INVALID_REQUEST', command)));
    const before = {
      held: this.held,
      lingering: this.lingering.map((one) => ({ ...one })),
      names: this.names.map((one) => ({ ...one })),
    };
    this.held = this.held.map((one) => ({ ...one }));
    const asks = items.map((item) => ({ ...item, session: client.id, named: command, address, booking, book }));
    const taken: ModelGrant[] = [];
    const replaced: Held[] = [];
    const served: Ask[] = [];
    for (const ask of asks) {
      const found = this.#decide(ask, command, false);
      if ('part' in found) {
        taken.push(this.take(client, found.part, { ...ask, seq: seq + taken.length }));
        served.push({ ...ask, count: found.part.count, countMin: ask.countMin ?? ask.count });
        if (found.part.replaces !== undefined) replaced.push(found.part.replaces);
        continue;
      }
      const isHopeless = 'code' in found && isLackOfSeats(found) && this.hopeless([...served, ask])?.ask === ask;
      const together = isHopeless ? this.denyHopeless([...served, ask]) : undefined;
      // All or nothing: the seats taken for the earlier items are given back.
      Object.assign(this, before);
      const first = 'code' in found ? (together ?? found) : this.#enqueue(asks, command);
      const mayWait = first?.code === 'MAX_REACHED' && waitMs > 0 && this.ledgerVersion >= limitWaitsVersion;
      const why = mayWait ? this.#waitForLimit(asks, command, first) : first;
      return why === undefined ? this.became(client, seq) : denied(why);
    }
    for (const grant of replaced) this.remember(grant, 'superseded', true);
    return granted(epoch, taken, command);
  }

  /** Queues all features of a checkout, or none if one of them is denied. */
  #enqueue(asks: readonly Ask[], command: CheckoutCommand): ModelDenial | undefined {
    const joint = this.#jointOf(asks, command);
    const before = this.waiting;
    for (const [at, ask] of asks.entries()) {
      const found = this.#decide(ask, command, true);
      if (!('wanted' in found)) {
        this.waiting = before;
        return 'code' in found ? found : undefined;
      }
      this.waiting = [...this.waiting, this.#entryOf({ ...found.wanted, joint }, command, at)];
      const together = this.denyHopeless(this.waiting.slice(before.length));
      if (together !== undefined) {
        this.waiting = before;
        return together;
      }
    }
    return undefined;
  }

  /** Lets all features of a checkout wait for their limits, unless they would wait in vain. */
  #waitForLimit(asks: readonly Ask[], command: CheckoutCommand, reached: ModelDenial): ModelDenial | undefined {
    for (const ask of asks.length > 1 ? asks : []) {
      const found = this.#decide(ask, command, true);
      if ('code' in found && found.code !== 'MAX_REACHED') return found;
    }
    if (!asks.every((ask) => this.isServable(ask))) return reached;
    const inVain = this.denyHopeless(asks) ?? this.denyTooLow(asks);
    if (inVain !== undefined) return inVain;
    const joint = this.#jointOf(asks, command);
    this.outside = [...this.outside, ...asks.map((ask, at) => this.#entryOf({ ...ask, joint }, command, at))];
    return undefined;
  }

  /** The denial of requests that exceed a limit by themselves. */
  protected denyTooLow(asks: readonly Ask[]): ModelDenial | undefined {
    const limit = this.limitsOf(asks).find(({ rule, seats }) => seats > rule.count!);
    return limit && denial('MAX_REACHED', [...limit.prices.keys()][0]!, { rule: `policy line ${limit.rule.line}` });
  }

  #jointOf(asks: readonly Ask[], { waitMs = 0 }: CheckoutCommand): Joint | undefined {
    const keepsFromMs = this.timeMs + Math.min(ledgerLimits.bookingPassedMsMax, Math.ceil(waitMs / 2));
    return asks.length > 1 ? { features: asks.map(({ feature }) => feature), keepsFromMs } : undefined;
  }

  #entryOf(ask: Ask, { seq: firstSeq, waitMs = 0, credential }: CheckoutCommand, at: number): Waiting {
    const leaseMs = leaseOf(this.fitting(ask)[0]!, this.settings);
    const seq = firstSeq + at;
    const deadline = this.calendar.deadline(this.timeMs + Math.ceil(waitMs));
    const holdMs = holdOf(leaseMs, this.settings);
    return { ...ask, key: keyOf(ask.session, seq), seq, credential, ...deadline, leaseMs, holdMs };
  }

  /** Decides one feature: the seats to take, the request to queue, or the denial. */
  #decideIfOpen(ask: Ask, command: CheckoutCommand, mustWait: boolean): { part: Part } | { wanted: Ask } | ModelDenial {
    const { pastQueue, waitMs = 0, takeOver = false } = command;
    if ((ask.countMin ?? 1) > ask.count) return denial('INVALID_REQUEST', ask);
    const unfit = this.unfit(ask) ?? this.closed(ask);
    if (unfit !== null) return unfit;
    const booked = ask.book === true ? takeOver && this.replaced(ask) : this.allowedDraw(ask);
    if (booked && !mustWait) return { part: booked };
    const barred = this.barred(ask) ?? this.narrowed(ask);
    if (barred !== null) return barred;
    const isLarge = (pool: ModelSource) => this.seatsAtMost(pool) >= (ask.countMin ?? ask.count);
    const activeParts = this.#activeParts(ask);
    if (ask.book === true && !activeParts.some(isLarge)) return denial('INVALID_REQUEST', ask);
    const wanted = this.#asFarAsLet(ask);
    const exceeded = activeParts.map((pool) => this.exceeded(pool, wanted));
    const usable = activeParts.filter((_, at) => exceeded[at] === undefined);
    if (!usable.some(isLarge)) {
      const line = exceeded.find((one, at) => one !== undefined && isLarge(activeParts[at]!));
      return denial('MAX_REACHED', ask, { rule: `policy line ${line}` });
    }
    const drawn = ask.book === true ? undefined : this.allowedDraw(wanted);
    if (drawn !== undefined) return { part: drawn };
    const open = usable.filter(
      (pool) =>
        pastQueue === true ||
        this.rivals(pool).length === 0 ||
        this.#isOwnReserved(pool, wanted) ||
        this.leavesEnough(pool, wanted, wanted.count * pool.price),
    );
    const own = this.ownSeat(usable, wanted);
    const found = own?.count === wanted.count ? own : this.#floatingPart(open, wanted, usable);
    const part = found ?? own ?? this.seatToName(usable, wanted);
    if (part !== undefined && !mustWait) return { part };
    const unnamed = this.unnamed(usable, ask);
    if (unnamed !== null) return unnamed;
    if (waitMs === 0) return this.#denySeats(open, wanted, ask);
    // A queued checkout may be served from any of the sources, so it must obey the rules of all.
    const line = this.exceededWaiting(this.admitted(ask), wanted);
    return line === undefined ? { wanted } : denial('MAX_REACHED', ask, { rule: `policy line ${line}` });
  }

  /** A request that accepts fewer seats gets those that are reserved for it, whoever waits. */
  #floatingPart(open: readonly ModelSource[], ask: Ask, usable: readonly ModelSource[]): Part | undefined {
    const pool = this.firstWithOffer(usable, ask) ?? this.firstWithSeats(open, ask);
    if (pool !== undefined) return { pool, count: ask.count };
    const part = this.firstWithPart(open, ask);
    if (part !== undefined || this.ledgerVersion < usableSeatsVersion) return part ?? this.firstOffered(usable, ask);
    for (const one of usable.filter((source) => !isNamed(source)))
      for (let count = ask.count - 1; count >= (ask.countMin ?? ask.count); count--)
        if (this.#isOwnReserved(one, { ...ask, count })) return { pool: one, count };
    return undefined;
  }

  /** The active sources that may serve the request. Seats of named users can't be booked. */
  #activeParts(ask: Ask): readonly ModelSource[] {
    return this.usable(ask).filter((pool) => ask.book !== true || !isNamed(pool));
  }

  /** The denial while the servers grant nothing new. */
  protected closed(ask: Ask, name = ask.feature): ModelDenial | null {
    if (this.isYielding) return denial('OTHER_INSTANCE', ask);
    if (this.isOpen || (this.wait !== null && this.waitLeftMs(name) === 0)) return null;
    const singleMs = Math.max(0, (this.recoveredAtMs ?? this.formedAtMs) + this.longestHoldMs() - this.timeMs);
    const leftMs = this.wait === null ? singleMs : this.waitLeftMs(name);
    return denial('NOT_OPEN_YET', ask, { leftMs, earliestMs: this.timeMs + leftMs });
  }

  /**
   * Closes checkouts. No name opens before the reclaim timeout of any of its pools has passed, or before an earlier
   * wait ends.
   */
  protected beginWait(waitMsMin = 0): void {
    this.isOpen = false;
    if (this.ledgerVersion < frozenWaitVersion) return;
    const names = this.#names();
    const holdMsOf = (name: string) =>
      Math.max(this.#holdUnder(name, this.settings), this.#holdUnder(name, this.earlierSettings ?? this.settings));
    const waitMsOf = (name: string) => Math.max(waitMsMin, this.waitLeftMs(name), holdMsOf(name) + this.extraHoldMs());
    const longestMs = Math.max(this.longestHoldMs(), this.wait === null ? 0 : this.wait.longestMs - this.wait.waitedMs);
    this.wait = { byName: new Map(names.map((name) => [name, waitMsOf(name)])), longestMs, waitedMs: 0 };
  }

  /** No name opens before the reclaim timeout of any of its pools under these settings has passed. */
  protected prolongWait(settings: LedgerSettings): void {
    if (this.wait === null) return;
    const { byName, longestMs, waitedMs } = this.wait;
    const extraMs = Math.ceil(this.leaseExtensionMs * (1 + settings.drift));
    const waitMsOf = (name: string) =>
      Math.max(byName.get(name) ?? longestMs, this.#holdUnder(name, settings) + extraMs);
    this.wait = {
      byName: new Map(this.#names().map((name) => [name, waitMsOf(name)])),
      longestMs: Math.max(longestMs, this.longestHoldUnder(settings) + extraMs),
      waitedMs,
    };
  }

  #names(): readonly string[] {
    return poolsOf(this.features).flatMap((pool) => [pool.name, ...coveredBy(pool).map(({ name }) => name)]);
  }

  #holdUnder(name: string, settings: LedgerSettings): number {
    return Math.max(...this.sources(name).map((pool) => holdOf(leaseOf(pool, settings), settings)));
  }

  /** The decision on one feature, unless it would draw from a pool that is closed. */
  #decide(ask: Ask, command: CheckoutCommand, mustWait: boolean): { part: Part } | { wanted: Ask } | ModelDenial {
    const found = this.#decideIfOpen(ask, command, mustWait);
    if ('part' in found) {
      const closed = this.closed(ask, found.part.pool.name);
      return closed === null ? found : this.placed(closed);
    }
    if ('wanted' in found) return this.denyHopeless([ask]) ?? found;
    return (isLackOfSeats(found) ? this.denyHopeless([ask]) : undefined) ?? this.placed(found);
  }

  /** The current outcome of a request. */
  protected became(client: Client, seq: number): ModelReply {
    const { epoch } = client;
    const key = keyOf(client.id, seq);
    const grant = this.held.find((one) => one.key === key);
    if (grant !== undefined)
      return grant.ending === null
        ? { kind: 'granted', epoch, grant: this.view(grant) }
        : refused('ENDED', grant.ending.reason);
    const entry = this.entries().find((one) => one.key === key);
    if (entry !== undefined) {
      const queue = this.entriesFor(entry.feature);
      return { kind: 'queued', epoch, key, position: queue.indexOf(entry) + 1, untilMs: entry.untilMs };
    }
    const past = client.past.get(seq);
    if (past === undefined || past.type === 'refused') return refused('REFUSED');
    if (past.type === 'denied') return { kind: 'denied', epoch, denial: past.denial };
    return past.type === 'ended' ? refused('ENDED', past.reason) : { kind: 'done', epoch };
  }

  /** The denial if the policy bars the client. */
  protected barred(ask: Ask): ModelDenial | null {
    const barred = this.barredBy(ask);
    return barred === null ? null : denial(barred.code, ask, { rule: `policy line ${barred.line}` });
  }

  /** Lowers the count to the policy's limit, if the request accepts fewer seats. */
  #asFarAsLet(ask: Ask): Ask {
    const least = Math.min(ask.count, ...this.lets(ask).map(({ left }) => left));
    // The highest count that the rules of any one pool allow.
    const inPools = this.#activeParts(ask).map((pool) => {
      const lets = pool.as === null ? [] : this.lets({ ...ask, feature: pool.name });
      return Math.min(Number.POSITIVE_INFINITY, ...lets.map(({ left }) => Math.floor(left / pool.price)));
    });
    return { ...ask, count: Math.max(ask.countMin ?? ask.count, Math.min(least, Math.max(0, ...inPools))) };
  }

  /** Whether the seats are reserved for this request, so that no queued checkout competes for them. */
  #isOwnReserved(pool: ModelSource, ask: Ask): boolean {
    return this.needed(pool, ask) <= this.ownReserved(pool, ask);
  }

  /** The line of the first reservation that keeps seats from the client. */
  protected reservation(pools: readonly ModelSource[], ask: Ask): number | undefined {
    return pools.flatMap((pool) => this.keptFrom(pool, ask))[0]?.line;
  }

  #denySeats(open: readonly ModelSource[], wanted: Ask, ask: Ask): ModelDenial {
    const line = this.reservation(open, ask);
    return line !== undefined && this.isOnlyReserved(open, wanted)
      ? denial('RESERVED', ask, { rule: `policy line ${line}`, ...this.seats(ask, this.#activeParts(ask)) })
      : denial('NO_SEATS', ask, this.seats(ask, this.#activeParts(ask)));
  }
}

function isLackOfSeats({ code }: ModelDenial): boolean {
  return code === 'NO_SEATS' || code === 'RESERVED';
}

/** The items of a checkout, one for each feature. Their grants have consecutive sequence numbers. */
export function itemsOf(command: CheckoutCommand): readonly CheckoutItem[] {
  return [command, ...(command.more ?? [])];
}

/** The reply with all grants of a checkout. */
export function granted(epoch: number, [grant, ...more]: readonly ModelGrant[], command: CheckoutCommand): ModelReply {
  return { kind: 'granted', epoch, grant: grant!, ...(command.more === undefined ? {} : { more }) };
}
