import { SmallMap } from '@lic/runtime/internal/collections';
import type { Entropy } from './entropy.ts';
import type { LinkId } from './inputs.ts';

/** Longest pause after a refused or unanswered heartbeat, ms. */
const retryMsMax = 1_000;
/** How many unanswered heartbeats are remembered. */
const outstandingMax = 16;
/** The interval within which a server answers all heartbeats together, ms (guarantee L2 Confirmed heartbeats). */
const roundMs = 100;
/** The most that a heartbeat may be sent early, as a fraction of the regular interval (a quarter of the lease). */
const soonerMax = 0.1;

/** The heartbeats of a session on its bound connection (guarantee Q2 One connection). */
export class Heartbeats {
  readonly #send: (link: LinkId, number: number, nowMs: number) => void;
  /** The send time of each unanswered heartbeat by its number, monotonic ms; oldest first. */
  readonly #outstanding = new SmallMap<number, number>();
  #number = 0;
  #lastMs = -Infinity;
  #isForced = false;
  #isLeaseWanted = false;
  /** How early the next heartbeat is sent, ms. */
  #soonerMs = 0;
  /** The session's shortest lease, from the newest answer, ms. The lease of a queue entry is known only from there. */
  #reportedLeaseMs: number | undefined;

  constructor(send: (link: LinkId, number: number, nowMs: number) => void) {
    this.#send = send;
  }

  get reportedLeaseMs(): number | undefined {
    return this.#reportedLeaseMs;
  }

  /** When the oldest unanswered heartbeat was sent, monotonic ms; Infinity if there is none. */
  oldestOutMs(): number {
    return this.#outstanding.first ?? Infinity;
  }

  /** Makes the next heartbeat due immediately. */
  force(): void {
    this.#isForced = true;
  }

  /** Makes the next heartbeat due as soon as none is unanswered, so that a burst of queued checkouts needs few. */
  askForLease(): void {
    this.#isLeaseWanted = true;
  }

  /** Forgets the heartbeats of an earlier connection. */
  reset(): void {
    this.#outstanding.clear();
  }

  /**
   * When the next heartbeat is due, monotonic ms: a quarter of the lease after the last confirmation or heartbeat, or
   * up to two rounds earlier. It is due much sooner if a heartbeat is unanswered, or the server has no quorum.
   */
  dueMs(leaseMs: number, confirmedMs: number, hasNoQuorum: boolean): number {
    if (this.#isForced || (this.#isLeaseWanted && this.#outstanding.size === 0)) return -Infinity;
    const quarterMs = leaseMs / 4;
    const regularMs = Math.max(confirmedMs, this.#lastMs) + quarterMs - this.#soonerMs;
    if (!hasNoQuorum && this.#outstanding.size === 0) return regularMs;
    return Math.min(regularMs, this.#lastMs + Math.min(quarterMs, retryMsMax));
  }

  beat(link: LinkId, nowMs: number): void {
    this.#number += 1;
    this.#lastMs = nowMs;
    this.#isForced = false;
    this.#isLeaseWanted = false;
    this.#outstanding.set(this.#number, nowMs);
    const [oldest = 0] = this.#outstanding.keys();
    if (this.#outstanding.size > outstandingMax) this.#outstanding.delete(oldest);
    this.#send(link, this.#number, nowMs);
  }

  /** Returns when the answered heartbeat was sent, or undefined if it was forgotten. */
  answered(
    { number, leaseMs }: { readonly number: number; readonly leaseMs: number },
    nowMs: number,
    entropy: Entropy,
  ): number | undefined {
    const sentMs = this.#outstanding.get(number);
    if (sentMs === undefined) return undefined;
    this.#reportedLeaseMs = leaseMs;
    // Clients that were answered together send their next heartbeats together, which wakes the server less often. The
    // random choice of one or two rounds gradually spreads out large groups, such as those formed by a failover.
    const rounds = entropy.fraction() < 0.5 ? 1 : 2;
    this.#soonerMs = Math.min(Math.max(0, rounds * roundMs - (nowMs - sentMs)), (leaseMs / 4) * soonerMax);
    for (const earlier of this.#outstanding.keys()) if (earlier <= number) this.#outstanding.delete(earlier);
    return sentMs;
  }

  /** Records a refusal, which extends no lease. Returns false if it was sent under an earlier binding. */
  refused(number: number): boolean {
    return this.#outstanding.delete(number);
  }
}
