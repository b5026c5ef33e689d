import { probeMessage } from '@lic/protocol/internal';
import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import type { Emit } from '../outputs.ts';
import {
  idleLookupCheckMs,
  idleSearchMs,
  idleSearchPauseMs,
  leaderGraceMs,
  probeAfterMs,
  probeAnswerMs,
} from '../timing.ts';
import { permanentFailure } from './failures.ts';
import type { ServerLink } from './server-link.ts';
import type { ServerLinks } from './server-links.ts';

/** Whether a client has a leader. `sinceMs` is when it began to look for one, monotonic ms. */
export type WatchState =
  | { readonly kind: 'available'; readonly server: string }
  | { readonly kind: 'connecting' | 'reconnecting' | 'unavailable'; readonly sinceMs: number };

/**
 * Tracks whether the client has a connection to the leader (clients/README.md, Watching the servers). Once started, it
 * also probes quiet connections, and gives up on a leader that stays away.
 */
export class LeaderWatch {
  readonly #links: ServerLinks;
  readonly #emit: Emit;
  readonly #blocked: BlockedTime;
  #state: WatchState = { kind: 'connecting', sinceMs: 0 };
  #isStarted = false;
  /** Whether the loss of a leader was reported, and no return since. */
  #isLossReported = false;
  /** When the search pauses next, monotonic ms; Infinity unless an idle client is searching. */
  #pauseAtMs = Infinity;

  constructor(links: ServerLinks, emit: Emit, blocked: BlockedTime) {
    this.#links = links;
    this.#emit = emit;
    this.#blocked = blocked;
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }

  get state(): WatchState {
    return this.#state;
  }

  /** The state that decides how the client searches; undefined unless the watch was started. */
  get watched(): WatchState['kind'] | undefined {
    return this.#isStarted ? this.#state.kind : undefined;
  }

  start(nowMs: number): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    if (this.#state.kind !== 'available') this.#state = { kind: 'connecting', sinceMs: nowMs };
  }

  /** Probes the quiet connections, and gives up those that have left a probe unanswered. */
  probe(nowMs: number): void {
    for (const link of this.#links.all()) {
      if (nowMs < this.#dueMs(link)) continue;
      if (link.probedMs < Infinity) this.#links.goStale(link.id, nowMs);
      else {
        link.probedMs = nowMs;
        this.#emit({ kind: 'send', link: link.id, message: probeMessage });
      }
    }
  }

  /** Interrupts a search that nobody waits for, so that a process without other work can exit. */
  pauseSearch(nowMs: number, { isIdle }: { readonly isIdle: boolean }): void {
    if (!isIdle || this.#links.searchSinceMs === null) this.#pauseAtMs = Infinity;
    else if (this.#pauseAtMs === Infinity) this.#pauseAtMs = nowMs + idleSearchMs;
    else if (nowMs >= this.#pauseAtMs) this.#pause(nowMs);
  }

  #pause(nowMs: number): void {
    const links = this.#links;
    if (links.isBlockedByResolver) {
      // A lookup outlasts its cancelled dial, and would overlap with the next ones forever.
      this.#pauseAtMs = nowMs + idleLookupCheckMs;
      links.pauseDials(this.#pauseAtMs + idleSearchPauseMs);
      return;
    }
    this.#pauseAtMs = nowMs + idleSearchMs;
    links.cancelDials();
    links.pauseDials(nowMs + idleSearchPauseMs);
  }

  /** Updates the state from the open connections. */
  update(nowMs: number): void {
    const state = this.#state;
    const server = this.#links.leaderName;
    if (server !== undefined) this.#found(server);
    else if (state.kind === 'available') {
      this.#state = { kind: 'reconnecting', sinceMs: nowMs };
      this.#isLossReported = true;
      this.#emit({ kind: 'leaderLost', server: state.server });
    } else if (this.#isStarted && (nowMs >= this.#graceEndMs || permanentFailure(this.#links) !== undefined))
      this.#state = { kind: 'unavailable', sinceMs: state.sinceMs };
  }

  /**
   * When the watch needs a wake-up, monotonic ms. A started watch always needs one: its dials don't keep the process
   * alive, so the timer has to while a seat is held.
   */
  nextMs(nowMs: number): number {
    if (!this.#isStarted) return Infinity;
    return Math.min(
      nowMs + probeAfterMs,
      this.#graceEndMs,
      this.#pauseAtMs,
      ...this.#links.all().map((link) => this.#dueMs(link)),
    );
  }

  #found(server: string): void {
    if (this.#state.kind === 'available' && this.#state.server === server) return;
    this.#state = { kind: 'available', server };
    if (this.#isLossReported) this.#emit({ kind: 'leaderFound', server });
    this.#isLossReported = false;
  }

  get #graceEndMs(): number {
    const state = this.#state;
    if (state.kind === 'available' || state.kind === 'unavailable') return Infinity;
    return this.#blocked.shift(state.sinceMs) + leaderGraceMs;
  }

  /** When to probe a connection, or to give it up if it has been probed, monotonic ms. */
  #dueMs({ isSilent, probedMs, heardMs }: ServerLink): number {
    if (probedMs === Infinity) return heardMs + probeAfterMs;
    return isSilent ? Infinity : this.#blocked.shift(probedMs) + probeAnswerMs;
  }
}
