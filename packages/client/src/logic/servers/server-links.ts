import type { ServerState, WelcomeMessage } from '@lic/protocol';
import type { ControlHint } from '@lic/protocol/internal';
import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { KnownLicenses } from '../grants/known-license.ts';
import type { Clocks, Input, LinkFailure, LinkId, Servers } from '../inputs.ts';
import type { Emit } from '../outputs.ts';
import { swallowedDialMsMin } from '../timing.ts';
import { AddressBook, type AddressBookParts, byPreference, isNetworkFailure } from './address-book.ts';
import { Dials, type DialTiming } from './dials.ts';
import { Lookups } from './lookups.ts';
import { type ControlReport, isBetter, newLink, noteReport, type ServerLink } from './server-link.ts';

/** How long a search waits for a slow server before it dials another. */
export interface SearchTiming extends DialTiming {
  /** A connection that is already known to be too slow. */
  readonly slow: LinkId | null;
}

/**
 * The connections to servers, and what they report about the leader (guarantee F4 Finding control).
 * A search dials all servers, staggered, and each open connection reports the leader as soon as it is elected. Outside
 * a search, one connection is kept.
 */
export class ServerLinks {
  /** The newest error of any server, if it is `BUSY`. It outlasts its connection, which a waiting call may replace. */
  lastBusy: { readonly message: string; readonly atMs: number } | undefined;
  /** Whether a search has ended with a connection, so that the next one is not the client's first. */
  hasHadServer = false;
  readonly lookups = new Lookups();
  readonly #addresses: AddressBook;
  readonly #dials: Dials;
  readonly #open = new SmallMap<LinkId, ServerLink>();
  readonly #emit: Emit;
  readonly #blocked: BlockedTime;
  #searchSinceMs: number | null = null;
  #pausedUntilMs = -Infinity;

  constructor(parts: AddressBookParts & { readonly emit: Emit; readonly blocked: BlockedTime }) {
    this.#addresses = new AddressBook(parts);
    this.#dials = new Dials({
      addresses: this.#addresses,
      lookups: this.lookups,
      entropy: parts.entropy,
      emit: parts.emit,
      hasAnsweringServer: () => this.hasAnswering,
    });
    this.#emit = parts.emit;
    this.#blocked = parts.blocked;
  }

  get(link: LinkId): ServerLink | undefined {
    return this.#open.get(link);
  }

  /** When the search for a leader began, monotonic ms; null if there is none. */
  get searchSinceMs(): number | null {
    return this.#searchSinceMs;
  }

  /**
   * Until when a server counts as making progress, monotonic ms: while the handshake on an accepted connection is
   * pending, and for `withinMs` after a leader's welcome.
   */
  answeringUntilMs(withinMs: number): number {
    if (this.#dials.isAnyAccepted) return Infinity;
    let untilMs = -Infinity;
    for (const { state, upMs } of this.#open.values())
      if (state === 'in-control') untilMs = Math.max(untilMs, this.#blocked.shift(upMs) + withinMs);
    return untilMs;
  }

  get hasOpen(): boolean {
    return this.#open.size > 0;
  }

  /** Whether a connection is open, and was not given up as silent. */
  get hasAnswering(): boolean {
    for (const { isStale } of this.#open.values()) if (!isStale) return true;
    return false;
  }

  /** The name of the leader, if a connection that is not silent leads to it, directly or through a relay. */
  get leaderName(): string | undefined {
    let relayed: string | undefined;
    for (const { isSilent, state, server, relays, control } of this.#open.values()) {
      if (isSilent) continue;
      if (state === 'in-control') return server.name;
      if (state === 'standby' && relays) relayed ??= control?.name;
    }
    return relayed;
  }

  /** All open connections, by preference for requests that any server answers. */
  all(): readonly ServerLink[] {
    return [...this.#open.values()].sort(byPreference);
  }

  /** The last failure of each address that has no connection. */
  failures(): ReturnType<AddressBook['failures']> {
    return this.#addresses.failures();
  }

  /** The addresses that have accepted a connection, and have sent no welcome. */
  stalled(): readonly string[] {
    return this.#addresses.stalled((link) => this.#open.has(link));
  }

  /** Since when a dial to every address has failed, monotonic ms; -Infinity while a server is connected. */
  get unreachableSinceMs(): number {
    return this.hasOpen ? -Infinity : this.#addresses.unreachableSinceMs;
  }

  /** Whether every address failed with `code`. */
  haveAllFailedWith(code: string): boolean {
    return !this.hasOpen && this.#addresses.haveAllFailedWith(code);
  }

  /** Whether something other than a license server has answered the last dial of every unconnected address. */
  get areAllStrangers(): boolean {
    return this.#addresses.areAllStrangers((link) => this.#open.has(link));
  }

  /** Returns the best link to a leader: one that is not stale, then the highest term, then the newest connection. */
  best(): ServerLink | undefined {
    let best: ServerLink | undefined;
    for (const link of this.#open.values()) {
      if (link.state === 'in-control' && (best === undefined || isBetter(link, best))) best = link;
    }
    return best;
  }

  /**
   * The best standby that can relay: it names a leader that could not be reached for `afterMs`
   * (guarantee F5 Relay).
   */
  relay(nowMs: number, afterMs: number): ServerLink | undefined {
    return this.all().find((link) => nowMs >= this.#relaysFromMs(link, afterMs));
  }

  nextRelayMs(nowMs: number, afterMs: number): number {
    let nextMs = Infinity;
    for (const link of this.#open.values()) {
      const atMs = this.#relaysFromMs(link, afterMs);
      if (atMs > nowMs && atMs < nextMs) nextMs = atMs;
    }
    return nextMs;
  }

  #relaysFromMs({ state, control, hintedSinceMs, isStale, relays }: ServerLink, afterMs: number): number {
    if (state !== 'standby' || control === null || isStale || !relays) return Infinity;
    for (const other of this.#open.values()) if (other.server.key === control.key && !other.isStale) return Infinity;
    return Math.min(hintedSinceMs, this.#addresses.diallingSinceMs(control.key)) + afterMs;
  }

  /** Begins a search, unless one is running. */
  search(nowMs: number): void {
    if (this.#searchSinceMs !== null) return;
    this.#searchSinceMs = nowMs;
    this.#addresses.stagger(nowMs);
  }

  /** Prepares for a new call, which earlier failures must neither delay nor fail. */
  resetBackoff(nowMs: number): void {
    this.#addresses.resetBackoff(nowMs);
  }

  /** Replaces the dials that an earlier network may have swallowed. */
  replaceSwallowedDials(nowMs: number): void {
    this.#dials.replaceSwallowed(nowMs, swallowedDialMsMin);
  }

  /** Starts afresh after a sleep, which dials and other connections than `keep` are unlikely to have survived. */
  restart(keep: LinkId | null, nowMs: number): void {
    this.endSearch(keep);
    this.resetBackoff(nowMs);
  }

  /** Dials other addresses from now on. The open connections stay, but any new one is preferred. */
  redirect(servers: Servers): void {
    this.#dials.cancelAll();
    for (const link of this.#open.values()) link.isStale = true;
    this.#addresses.replace(servers);
  }

  /** Ends the search, and all connections but `keep`. */
  endSearch(keep: LinkId | null): void {
    this.#searchSinceMs = null;
    this.#dials.cancelAll();
    for (const link of [...this.#open.keys()]) if (link !== keep) this.#hangUp(link);
    const kept = this.#addresses.of(keep);
    if (kept === undefined) return;
    kept.failures = 0;
    this.hasHadServer = true;
  }

  /** Dials the addresses that are due in the running search. */
  dialDue(nowMs: number, timing: SearchTiming): void {
    if (nowMs >= this.#pausedUntilMs) this.#dials.beginDue(nowMs, this.#dialTiming(timing));
  }

  /** Begins no dials before `untilMs`. */
  pauseDials(untilMs: number): void {
    this.#pausedUntilMs = untilMs;
  }

  cancelDials(): void {
    this.#dials.cancelAll();
  }

  /** Whether a lookup is pending, and no address can be dialled without the resolver. */
  get isBlockedByResolver(): boolean {
    return this.lookups.isBlocking(this.#addresses.all);
  }

  /** When the running search dials its next address, monotonic ms. */
  nextDialMs(timing: SearchTiming): number {
    return Math.max(this.#pausedUntilMs, this.#dials.nextMs(this.#dialTiming(timing)));
  }

  accepted(id: LinkId, nowMs: number): void {
    this.#dials.accepted(id, nowMs);
  }

  /** Gives the connected servers, which will learn the leader, time before other servers are dialled. */
  #dialTiming(timing: SearchTiming): DialTiming {
    let { notBeforeMs } = timing;
    for (const { id, state, isStale, upMs, roundTripMs } of this.#open.values()) {
      const willNameLeader = id !== timing.slow && !isStale && knowsLeader.has(state);
      if (willNameLeader) notBeforeMs = Math.max(notBeforeMs, upMs + roundTripMs);
    }
    return { ...timing, notBeforeMs };
  }

  /** Adds the connection to a verified server. Returns undefined if the connection is no longer needed. */
  up(id: LinkId, welcome: WelcomeMessage, licenses: KnownLicenses, clocks: Clocks): ServerLink | undefined {
    const nowMs = clocks.monotonicMs;
    const endpoint = this.#dials.succeeded(id);
    if (endpoint === undefined) return undefined;
    const { server, control } = welcome;
    endpoint.key = server.key;
    endpoint.failure = null;
    endpoint.isStranger = false;
    endpoint.unreachableMs = -Infinity;
    endpoint.timeouts = 0;
    endpoint.roundTripMs = nowMs - this.#blocked.shift(endpoint.dialledMs);
    endpoint.isAvoided = welcome.avoid === true;
    const link = newLink({ id, endpoint, welcome, licenses, clocks });
    const twin = [...this.#open.values()].find((other) => other.server.key === server.key && !other.isStale);
    this.#open.set(id, link);
    this.#dials.reviewSecond();
    if (twin !== undefined) {
      this.#hangUp(id);
      return undefined;
    }
    this.#addresses.learn(welcome.servers);
    this.#addresses.pick(endpoint, welcome.servers);
    this.hint(control, nowMs);
    this.#doubt(link, nowMs);
    return link;
  }

  failed({ link: id, failure, isStranger = false }: Extract<Input, { kind: 'linkFailed' }>, nowMs: number): void {
    const second = this.#dials.secondOf(id);
    const endpoint = this.#dials.failed(id) ?? second;
    if (endpoint === undefined) return;
    if (endpoint === second) {
      // A refusal may mean that the seats have moved. A proxy can cause it too, so the first dial goes on.
      const isRefusal = failure.code === 'ACCESS_REFUSED';
      // A later failure outdates an answer, because the network may have changed.
      if (endpoint.hasAnsweredSecond) endpoint.failure = null;
      endpoint.hasAnsweredSecond = isRefusal || isStranger;
      endpoint.isStranger = isStranger;
      if (endpoint.hasAnsweredSecond) endpoint.failure = failure;
      if (!isRefusal) return;
    } else {
      // The first dial may be from an earlier network, so its timeout says less than the answer to a second one.
      const answer = endpoint.hasAnsweredSecond && failure.code === 'TIMEOUT' ? endpoint.failure : null;
      this.#addresses.backOff(endpoint, failure, nowMs);
      if (answer === null) endpoint.isStranger = isStranger;
      else endpoint.failure = answer;
    }
    endpoint.unreachableMs = isNetworkFailure(failure) ? nowMs : -Infinity;
    if (!isNetworkFailure(failure))
      this.#emit({ kind: 'clientEvent', event: { type: 'serverRefused', address: endpoint.address, ...failure } });
  }

  down(id: LinkId, failure: LinkFailure, nowMs: number): ServerLink | undefined {
    const link = this.#open.get(id);
    const endpoint = this.#addresses.of(id);
    this.#open.delete(id);
    if (endpoint !== undefined) this.#addresses.backOff(endpoint, failure, nowMs);
    return link;
  }

  /** Records a server's report of a leader change. */
  control(id: LinkId, report: ControlReport, nowMs: number): void {
    const link = this.#open.get(id);
    if (link === undefined) return;
    noteReport(link, report, nowMs);
    this.hint(report.control, nowMs);
    this.#doubt(link, nowMs);
  }

  /** Records that a supposed leader or relay has refused a request. */
  refused(id: LinkId, control: ControlHint | null, nowMs: number): void {
    const link = this.#open.get(id);
    if (link === undefined) return;
    if (link.state === 'in-control') link.state = 'standby';
    link.relays = false;
    if (control !== null) link.control = control;
    this.hint(control, nowMs);
  }

  /** Dials the named server immediately. It is verified like any other. */
  hint(control: ControlHint | null, nowMs: number): void {
    if (control === null) return;
    this.#addresses.learn([control]);
    this.#addresses.dialSoon(control.key, nowMs);
  }

  /** Marks an unresponsive connection as stale and redials its server. The old connection stays open meanwhile. */
  goStale(id: LinkId, nowMs: number): void {
    const link = this.#open.get(id);
    const endpoint = this.#addresses.of(id);
    if (link === undefined) return;
    link.isSilent = true;
    if (link.isStale) return;
    link.isStale = true;
    if (endpoint === undefined) return;
    endpoint.link = null;
    endpoint.nextDialMs = nowMs;
    endpoint.isUrgent = true;
  }

  /** Redials the servers that have left a request without a session unanswered for `afterMs`. */
  giveUpSilent(nowMs: number, afterMs: number): void {
    for (const { id, askedMs } of this.#open.values())
      if (nowMs >= this.#blocked.shift(askedMs) + afterMs) this.goStale(id, nowMs);
  }

  nextSilentMs(afterMs: number): number {
    let nextMs = Infinity;
    for (const { askedMs, isStale } of this.#open.values())
      if (!isStale) nextMs = Math.min(nextMs, this.#blocked.shift(askedMs) + afterMs);
    return nextMs;
  }

  /** Resets the earlier connections to the server of `link`, except those whose binding is unanswered. */
  dropReplacedBy(link: ServerLink): void {
    for (const { id, server, isStale, hasBindingOut } of [...this.#open.values()])
      if (isStale && !hasBindingOut && server.key === link.server.key) this.#hangUp(id, false);
  }

  /** Drops a connection that may be dead, and dials its server again immediately. */
  redial(id: LinkId, nowMs: number): void {
    const endpoint = this.#addresses.of(id);
    this.#hangUp(id, false);
    if (endpoint === undefined) return;
    endpoint.nextDialMs = nowMs;
    endpoint.isUrgent = true;
  }

  #doubt({ control, term }: ServerLink, nowMs: number): void {
    for (const link of this.#open.values()) {
      if (link.server.key === control?.key && link.term < term) link.doubtedSinceMs ??= nowMs;
    }
  }

  #hangUp(id: LinkId, isOrderly = this.#open.get(id)?.hasBindingOut !== true): void {
    const endpoint = this.#addresses.of(id);
    if (endpoint !== undefined) endpoint.link = null;
    this.#open.delete(id);
    this.#emit({ kind: 'hangUp', link: id, isOrderly });
  }
}

/** Servers in these states learn the leader as soon as it is elected. */
const knowsLeader: ReadonlySet<ServerState> = new Set(['in-control', 'standby', 'candidate']);
