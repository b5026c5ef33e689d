import { SmallMap } from '@lic/runtime/internal/collections';
import type { Entropy } from '../entropy.ts';
import type { LinkId } from '../inputs.ts';
import type { Emit } from '../outputs.ts';
import type { AddressBook, DialSchedule, Endpoint } from './address-book.ts';
import type { Lookups } from './lookups.ts';
import { SecondDial } from './second-dial.ts';

/** How long a search waits for a slow server before it dials another. */
export interface DialTiming {
  /** The pause after a dial that no machine has accepted yet, ms. */
  readonly staggerMs: number;
  /** The pause after an accepted dial, ms. It doubles with each accepted dial. */
  readonly handshakeWaitMs: number;
  /** The minimum time between two dials of a server that failed, while another dial is pending, ms. */
  readonly redialMs: number;
  /** The longest time between two dials of an address, ms. It overrides all other pauses. */
  readonly redialMsMax: number;
  /** Whether a call waits, which shortens the backoff of each address. Other pauses still apply. */
  readonly isCallWaiting: boolean;
  /** Whether one address of each server is dialled without waiting for other dials. */
  readonly isParallel: boolean;
  /** Until when the open connections get time to name the leader or to bind the session, monotonic ms. */
  readonly notBeforeMs: number;
}

export interface DialsParts {
  readonly addresses: AddressBook;
  readonly lookups: Lookups;
  readonly entropy: Entropy;
  readonly emit: Emit;
  /** Whether a server is connected and answers. */
  hasAnsweringServer(): boolean;
}

/** The connection attempts that have no verified welcome yet, and when to begin the next one. */
export class Dials {
  readonly #parts: DialsParts;
  readonly #pending = new SmallMap<LinkId, Endpoint>();
  readonly #second: SecondDial;
  #nextLink = 1;

  constructor(parts: DialsParts) {
    this.#parts = parts;
    this.#second = new SecondDial(parts.entropy);
  }

  /** Whether a machine has accepted a dial, and its handshake is pending. */
  get isAnyAccepted(): boolean {
    for (const { acceptedMs } of this.#pending.values()) if (acceptedMs !== null) return true;
    return false;
  }

  /** Dials the addresses that are due. */
  beginDue(nowMs: number, timing: DialTiming): void {
    for (const [link, endpoint] of [...this.#pending.entries()]) {
      if (nowMs >= this.#replacedAtMs(link, endpoint, timing)) this.#cancel(link);
    }
    for (;;) {
      const endpoint = this.#parts.addresses.due(nowMs, this.#schedule(timing));
      if (endpoint === undefined) break;
      const link = this.#dial(endpoint);
      endpoint.link = link;
      endpoint.dialledMs = nowMs;
      endpoint.acceptedMs = null;
      endpoint.hasAnsweredSecond = false;
      endpoint.isUrgent = false;
      this.#pending.set(link, endpoint);
    }
    const endpoint = this.#second.takeDue(this.#silent(), timing, nowMs);
    if (endpoint === undefined) return;
    this.#endSecond();
    this.#second.pending = { link: this.#dial(endpoint), endpoint, dialledMs: nowMs };
  }

  /** When {@link Dials.beginDue} has something to do, monotonic ms. */
  nextMs(timing: DialTiming): number {
    let nextMs = this.#parts.addresses.nextDialMs(this.#schedule(timing));
    for (const [link, endpoint] of this.#pending.entries())
      nextMs = Math.min(nextMs, this.#replacedAtMs(link, endpoint, timing));
    return Math.min(nextMs, this.#second.dueMs(this.#silent(), timing));
  }

  accepted(link: LinkId, nowMs: number): void {
    const endpoint = this.#pending.get(link);
    if (endpoint !== undefined) endpoint.acceptedMs = nowMs;
  }

  /** Ends a dial that has brought a verified welcome. Returns its address, unless the dial was cancelled. */
  succeeded(link: LinkId): Endpoint | undefined {
    this.#promoteSecond(link);
    const endpoint = this.#pending.get(link);
    this.#pending.delete(link);
    return endpoint;
  }

  /** The address of `link`, if that is the second dial. */
  secondOf(link: LinkId): Endpoint | undefined {
    return this.#second.pending?.link === link ? this.#second.pending.endpoint : undefined;
  }

  /** Ends a dial that has failed. Returns its address, unless the dial was cancelled or was a second dial. */
  failed(link: LinkId): Endpoint | undefined {
    if (this.#second.pending?.link === link) this.#second.pending = undefined;
    const endpoint = this.#pending.get(link);
    if (endpoint === undefined) return undefined;
    this.#pending.delete(link);
    this.reviewSecond();
    return endpoint;
  }

  /**
   * Dials again immediately where no machine has accepted a dial for `afterMs`, and soon where one has, but is silent.
   */
  replaceSwallowed(nowMs: number, afterMs: number): void {
    this.#second.resetBackoff(this.isAnyAccepted);
    for (const [link, endpoint] of [...this.#pending.entries()]) {
      if (nowMs < this.#replacedAtMs(link, endpoint, { redialMsMax: afterMs })) continue;
      this.#cancel(link);
      endpoint.nextDialMs = nowMs;
      endpoint.isUrgent = true;
    }
  }

  cancelAll(): void {
    for (const link of [...this.#pending.keys()]) this.#cancel(link);
    this.reviewSecond();
  }

  /** Ends the second dial unless the first one is still silent. */
  reviewSecond(): void {
    const silent = this.#silent();
    if (silent.length === 0) this.#second.resetBackoff();
    if (!silent.some((endpoint) => endpoint === this.#second.pending?.endpoint)) this.#endSecond();
  }

  /**
   * When a new dial replaces one that no machine has accepted, monotonic ms. An accepted dial keeps its place at a busy
   * server, and a new dial would wait for the same resolver.
   */
  #replacedAtMs(
    link: LinkId,
    { acceptedMs, dialledMs }: Endpoint,
    { redialMsMax }: Pick<DialTiming, 'redialMsMax'>,
  ): number {
    if (acceptedMs !== null) return Infinity;
    return Math.max(dialledMs, this.#parts.lookups.endMsOf(link)) + redialMsMax;
  }

  #dial({ address, timeouts }: Endpoint): LinkId {
    const link = this.#nextLink++;
    this.#parts.emit({ kind: 'dial', link, address, timeoutFactor: 2 ** timeouts });
    return link;
  }

  #cancel(link: LinkId): void {
    const endpoint = this.#pending.get(link);
    if (endpoint !== undefined) endpoint.link = null;
    this.#pending.delete(link);
    this.#parts.emit({ kind: 'hangUp', link, isOrderly: true });
  }

  /**
   * The addresses that have accepted a dial but sent no welcome. The list is empty while another server answers, since
   * that server will name the leader or relay to it.
   */
  #silent(): readonly Endpoint[] {
    if (this.#parts.hasAnsweringServer()) return [];
    return [...this.#pending.values()].filter(({ acceptedMs }) => acceptedMs !== null);
  }

  #endSecond(): void {
    if (this.#second.pending !== undefined) this.#cancel(this.#second.pending.link);
    this.#second.pending = undefined;
  }

  /** If `link` is the second dial, it replaces the first dial of its address. */
  #promoteSecond(link: LinkId): void {
    if (this.#second.pending?.link !== link) return;
    const { endpoint, dialledMs } = this.#second.pending;
    this.#second.pending = undefined;
    if (endpoint.link !== null) this.#cancel(endpoint.link);
    endpoint.link = link;
    endpoint.dialledMs = dialledMs;
    this.#pending.set(link, endpoint);
  }

  /**
   * When the next address that is not urgent may be dialled. Servers that have accepted a dial get time first. A
   * reconnect storm makes them slow, and more dials would make them slower.
   */
  #schedule({
    staggerMs,
    handshakeWaitMs,
    redialMs,
    redialMsMax,
    isCallWaiting,
    isParallel,
    notBeforeMs,
  }: DialTiming): DialSchedule {
    let fromMs = notBeforeMs;
    let waited = 0;
    for (const { acceptedMs, dialledMs } of this.#pending.values()) {
      const nextMs = acceptedMs === null ? dialledMs + staggerMs : acceptedMs + handshakeWaitMs * 2 ** waited++;
      fromMs = Math.max(fromMs, nextMs);
    }
    return { fromMs, redialMs: this.#pending.size > 0 ? redialMs : 0, redialMsMax, isCallWaiting, isParallel };
  }
}
