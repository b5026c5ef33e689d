import { type Ledger, sha256Hex } from '@lic/core';
import { holdOf } from '@lic/core/internal/ledger';
import type { PeerId } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import { probeMessage } from '@lic/protocol/internal';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { isOverHttp } from '../../edge/clients/over-http.ts';
import { errorReply } from '../../edge/clients/refusals.ts';
import type { ServerContext } from '../replica/context.ts';
import { Deferrals } from './deferrals.ts';
import type { RivalWatch } from './rival-watch.ts';

export interface ClientDetourParts extends Pick<ServerContext, 'runtime' | 'timing'> {
  readonly options: Pick<ServerContext['options'], 'settings'>;
  readonly ledger: Pick<Ledger, 'summary' | 'session' | 'borrow' | 'replyWithoutEffect' | 'longestHoldMs'>;
  readonly status: Pick<ServerContext['status'], 'view' | 'leaderHint' | 'hasHolderFields'>;
  /** Announces the leader to a client. */
  readonly announce: (link: ClientLink) => void;
  /** Undefined until the server has joined its triad. */
  readonly rivals: () => Pick<RivalWatch, 'isYielding' | 'possibleRival'> | undefined;
}

type SessionMessage = Extract<ClientMessage, { session: string }>;
type BorrowMessage = Extract<ClientMessage, { t: 'return' | 'present' }>;

/** Why a client is sent away, and for how long. */
interface Detour {
  readonly why: string;
  /** A server of the other instance. */
  readonly rival?: PeerId;
  /** The time since the first refusal, ms. */
  readonly ageMs: number;
  /** The time until this server answers, ms. */
  readonly leftMs: number;
}

const detourLimits = {
  /** A client has this many rounds to find the other instance. Each further search is as long as all before it. */
  searchRoundsMin: 10,
  searchRoundsMax: 160,
  /**
   * A client that has searched for this long gets each further refusal this much later, ms. If both instances send it
   * away, it would otherwise reconnect dozens of times a second.
   */
  pauseMs: 1_000,
  /** A new session is sent away at most once in this many rounds on each connection. */
  everyRounds: 100,
  /** How long a yielding instance leaves a borrow to the one that grants, ms. */
  knownBorrowMs: 2_000,
  /**
   * How long a granting instance leaves the return of an unknown borrow to another one, ms. It outlasts `knownBorrowMs`,
   * but not the 10 s of a client's call.
   */
  unknownBorrowMs: 4_000,
} as const;

/**
 * Sends clients to another instance (guarantee M9 One instance grants). A client stays with the first leader that it
 * reaches, and takes its answers as final. So this leader answers `NOT_IN_CONTROL` where the other instance may know
 * better, and the client tries its other addresses. Every detour is bounded, in case the client finds nothing there.
 */
export class ClientDetour {
  readonly #parts: ClientDetourParts;
  readonly #deferrals: Deferrals;
  readonly #sentAwayMs = new WeakMap<ClientLink, number>();
  /** The connections whose clients are about to be invited back. */
  readonly #searching = new WeakSet<ClientLink>();

  constructor(parts: ClientDetourParts) {
    this.#parts = parts;
    this.#deferrals = new Deferrals(parts.runtime);
  }

  /** Returns true if it has refused the message. */
  refuses(link: ClientLink, message: ClientMessage): boolean {
    if (message.t === 'return' || message.t === 'present') return this.#defersBorrow(link, message);
    if (!('session' in message)) return false;
    // No instance has the session of a probe.
    if (message.t === 'heartbeat' && message.session === probeMessage.session) return false;
    if ('opening' in message && message.epoch === 0) return this.#refusesNewSession(link, message);
    // A client that has bound its session to this connection has chosen this instance.
    if (link.hasSession === true && message.t !== 'resume') return false;
    // A recovered ledger would accept the higher epoch, and answer without the grants that the session has got since.
    const isAhead = message.epoch > (this.#parts.ledger.session(message.session)?.epoch ?? 0);
    return isAhead && this.defersSession(link, message);
  }

  /**
   * Refuses a message whose answer could end a session that another instance holds. Returns false if there is no other
   * instance, or the client has had enough time to resume there.
   */
  defersSession(link: ClientLink, message: SessionMessage): boolean {
    const rival = this.#parts.rivals()?.possibleRival();
    if (rival === undefined) return false;
    // A resume at any instance raises the epoch, so the next one gets a new wait. An HTTP caller always sends the same
    // epoch, but needs no bound: its lease runs out, and its next checkout has another session.
    const ageMs = isOverHttp(link) ? 0 : this.#deferrals.ageMs(`${message.session} ${message.epoch}`);
    const leftMs = this.#sessionWaitMs() - ageMs;
    if (leftMs <= 0) return false;
    this.#sendAway(link, message, { why: 'Another instance may have this session', rival, ageMs, leftMs });
    return true;
  }

  /**
   * A client makes no new checkout while its resume is deferred. So an instance that grants waits only for the default
   * reclaim timeout, which one feature with a very long lease does not prolong.
   */
  #sessionWaitMs(): number {
    const { options, ledger, rivals } = this.#parts;
    const settings = ledger.summary().settings ?? options.settings;
    return rivals()?.isYielding ? ledger.longestHoldMs() : holdOf(settings.leaseMs, settings);
  }

  /** If the client is still connected when it is invited back, its request is denied. */
  #refusesNewSession(link: ClientLink, message: SessionMessage): boolean {
    const { runtime, timing, ledger } = this.#parts;
    if (!knowsSeveralServers(link) || !ledger.summary().isYielding) return false;
    const nowMs = runtime.monotonic();
    if (nowMs - (this.#sentAwayMs.get(link) ?? -Infinity) < detourLimits.everyRounds * timing.roundMs) return false;
    this.#sentAwayMs.set(link, nowMs);
    this.#sendAway(link, message, { why: 'Another instance is serving this license', ageMs: 0, leftMs: 0 });
    return true;
  }

  #defersBorrow(link: ClientLink, message: BorrowMessage): boolean {
    const rival = this.#parts.rivals()?.possibleRival();
    if (rival === undefined) return false;
    const key = message.t === 'return' ? message.borrow : sha256Hex(message.token);
    const ageMs = this.#deferrals.ageMs(key);
    const leftMs = this.#borrowWaitMs(link, message) - ageMs;
    if (leftMs <= 0) {
      this.#deferrals.end(key);
      return false;
    }
    this.#sendAway(link, message, { why: 'Another instance may count this borrow', rival, ageMs, leftMs });
    return true;
  }

  /**
   * A ledger confirms the return of any id. The client then deletes its borrow, which the issuer would keep counting.
   */
  #borrowWaitMs(link: ClientLink, message: BorrowMessage): number {
    const { ledger, rivals } = this.#parts;
    const isUnknown =
      message.t === 'return' &&
      ledger.borrow(message.borrow) === undefined &&
      ledger.replyWithoutEffect({ kind: 'return', at: 0, borrow: message.borrow }) === undefined;
    // On a session's connection, an unknown id is usually that of a consumption to refund.
    if (!rivals()?.isYielding) return isUnknown && link.hasSession !== true ? detourLimits.unknownBorrowMs : 0;
    if (isUnknown) return ledger.longestHoldMs();
    return knowsSeveralServers(link) ? detourLimits.knownBorrowMs : 0;
  }

  #sendAway(link: ClientLink, message: SessionMessage | BorrowMessage, detour: Detour): void {
    const refuse = (): void => this.#refuse(link, message, detour);
    if (detour.ageMs < detourLimits.pauseMs) refuse();
    else this.#parts.runtime.setTimer(detourLimits.pauseMs, refuse, { keepAlive: false });
  }

  #refuse(link: ClientLink, message: SessionMessage | BorrowMessage, detour: Detour): void {
    const { status } = this.#parts;
    const control = detour.rival === undefined ? null : status.leaderHint(detour.rival);
    if (message.t === 'heartbeat') {
      link.send({ t: 'heartbeatRefused', number: message.number, code: 'NOT_IN_CONTROL', control });
    } else {
      const text = `${detour.why} (OTHER_INSTANCE). Try the other servers.`;
      link.send(errorReply('NOT_IN_CONTROL', text, { id: message.id, control, details: { reason: 'OTHER_INSTANCE' } }));
    }
    if (isOverHttp(link)) return;
    // Most clients choose their server by announcements alone, and would repeat the request here or through this relay.
    link.send({
      t: 'control',
      state: 'standby',
      term: status.view().term,
      control,
      ...(status.hasHolderFields && { holderFields: true }),
    });
    this.#inviteBack(link, detour);
  }

  /** Announces this leader again once the client has had time to search. */
  #inviteBack(link: ClientLink, { ageMs, leftMs }: Detour): void {
    const { runtime, timing, announce } = this.#parts;
    if (this.#searching.has(link)) return;
    this.#searching.add(link);
    const invite = (): void => {
      this.#searching.delete(link);
      // Only the standby can tell its client that it relays, and it does so whenever a relay ends.
      if (link.relayedBy === undefined) announce(link);
      else link.close();
    };
    // An invitation makes some clients drop their other connection attempts, so a slow one needs a longer search.
    const searchMs = Math.min(ageMs, leftMs, detourLimits.searchRoundsMax * timing.roundMs);
    const waitMs = Math.max(searchMs, detourLimits.searchRoundsMin * timing.roundMs);
    runtime.setTimer(waitMs, invite, { keepAlive: false });
  }
}

/** Clients that ask for relays know several servers. An HTTP caller has no connection to wait on. */
function knowsSeveralServers(link: ClientLink): boolean {
  return link.mayBeRelayed && !isOverHttp(link);
}
