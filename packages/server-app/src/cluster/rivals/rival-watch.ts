import { durationText, incidentsVersion } from '@lic/core/internal';
import { errorCode, type PeerId, type Timer } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { backoff } from '@lic/runtime/internal/async';
import type { Offer, RivalPriority } from '../peers/rival-priority.ts';
import type { MemberContext } from '../replica/context.ts';

export interface RivalWatchParts
  extends Pick<
    MemberContext,
    'runtime' | 'logger' | 'timing' | 'ledger' | 'roster' | 'propose' | 'sightings' | 'self'
  > {
  readonly status: Pick<MemberContext['status'], 'view'>;
  readonly peers: Pick<MemberContext['peers'], 'peers' | 'isUp' | 'lastContactMs'>;
  /**
   * Raises the ledger version as far as the members of this instance know it. The rival's servers would be waited for
   * in vain.
   */
  readonly raiseVersion: () => Promise<void>;
}

/** The outcome of a meeting with a rival that has proved its key. */
export interface Meeting {
  readonly peer: PeerId;
  readonly theirs: RivalPriority;
  readonly isLost: boolean;
}

/** The wait of an instance that yields, as its leader times it. */
export interface Yielding {
  /** The whole wait, which begins when the rival is gone, ms. */
  readonly waitMs: number;
  /** The rest of the wait, ms; undefined while the rival is still there. */
  readonly leftMs: number | undefined;
}

/** Times of {@link RivalWatch}. Servers without a link dial each other at least every 10 rounds. */
const rivalLimits = {
  /** A rival counts as gone after this many rounds without a message from it. */
  goneRounds: 100,
  /** A new leader waits at most this many rounds for a meeting with a rival that grants. */
  meetingRounds: 30,
  /** The longest time for which an instance yields to a rival that is gone, unless the longest hold is longer, ms. */
  quietMsMax: 3_600_000,
  /** The same incident is recorded at most once in this time, ms. */
  incidentEveryMs: 24 * 3_600_000,
  /** The most incidents in that time. */
  incidentsMax: 32,
} as const;

const yieldingText = 'This instance denies new checkouts, but keeps its existing grants and data.';

/**
 * Reacts to meetings with other instances of the license (guarantee M9 One instance grants): makes
 * this instance yield and grant again, and reports and records rivals. The log records that the instance yields, so
 * that no failover or restart ends the yielding.
 */
export class RivalWatch {
  /** When this server recovered its instance, monotonic ms; undefined if it has not since its start. */
  recoveredMs: number | undefined;
  readonly #parts: RivalWatchParts;
  /**
   * When a rival last answered under each key, monotonic ms: `#metMs` for rivals that took part in a meeting,
   * `#unknownMs` for rivals that can't.
   */
  readonly #metMs = new Map<PeerId, number>();
  readonly #unknownMs = new Map<PeerId, number>();
  /** When each peer was last known to belong to a rival with a leader, monotonic ms. */
  readonly #servingMs = new Map<PeerId, number>();
  /** When this server first became the leader, monotonic ms. */
  #firstLedMs: number | undefined;
  /** When a rival that grants last answered, monotonic ms. */
  #grantingMs = -Infinity;
  /** When each incident was recorded, monotonic ms. */
  readonly #recordedMs = new Map<string, number>();
  #isLeader = false;
  /**
   * This leader has lost a meeting. The loss takes effect before the log records it, and also under a ledger version
   * that can't record it.
   */
  #hasLost = false;
  /**
   * How often this instance has granted again. Each time doubles the next wait, so that a flapping link soon gains
   * nothing.
   */
  #resumptions = 0;
  #resume: Timer | undefined;
  /** When `#resume` fires, and when this leader last lost a meeting, monotonic ms. */
  #resumeMs = 0;
  #lostMs = -Infinity;
  #onMet: (() => void) | undefined;

  constructor(parts: RivalWatchParts) {
    this.#parts = parts;
  }

  /** Whether this server represents its instance. */
  get isLeader(): boolean {
    return this.#isLeader;
  }

  get isYielding(): boolean {
    return this.#hasLost || this.#parts.ledger.summary().isYielding;
  }

  /** Whether this instance yields, but its ledger does not deny by itself. */
  get isHalted(): boolean {
    return this.#hasLost && !this.#parts.ledger.summary().isYielding;
  }

  /** Undefined unless this server leads an instance that yields. */
  yielding(): Yielding | undefined {
    if (!this.#isLeader || !this.isYielding) return undefined;
    const { runtime, timing } = this.#parts;
    const nowMs = runtime.monotonic();
    const hasRival = !this.#haveAllJoined() && nowMs - this.#lostMs < rivalLimits.meetingRounds * timing.roundMs;
    return { waitMs: this.#quietMs(), leftMs: hasRival ? undefined : Math.max(1, this.#resumeMs - nowMs) };
  }

  /**
   * This server is the leader, and its ledger is initialized. If a rival that grants is known, returns a promise that
   * sessions have to wait for: otherwise waiting clients would get seats before the next meeting.
   */
  lead(): Promise<void> | undefined {
    const { runtime, timing } = this.#parts;
    this.#isLeader = true;
    this.#firstLedMs ??= runtime.monotonic();
    if (this.isYielding) this.#resumeAfter(this.#quietMs());
    if (this.isYielding || !this.#isRecent(this.#grantingMs)) return undefined;
    return new Promise((resolve) => {
      this.#onMet = resolve;
      runtime.setTimer(rivalLimits.meetingRounds * timing.roundMs, resolve, { keepAlive: false });
    });
  }

  /** This server is no longer the leader. */
  stop(): void {
    this.#isLeader = false;
    this.#hasLost = false;
    this.#resume?.cancel();
  }

  /** A server of another instance has answered this server, which need not be the leader. */
  answered(peer: PeerId, theirs: Offer): void {
    const nowMs = this.#parts.runtime.monotonic();
    if (theirs !== 'none') this.#servingMs.set(peer, nowMs);
    if (theirs === 'unknown') this.#unknownMs.set(peer, nowMs);
    else if (theirs !== 'none' && !theirs.isYielding) this.#grantingMs = nowMs;
  }

  /** The leader has met a rival. */
  met(meeting: Meeting): void {
    if (!this.#isLeader) return;
    const { peer, theirs, isLost } = meeting;
    const nowMs = this.#parts.runtime.monotonic();
    this.#metMs.set(peer, nowMs);
    this.#servingMs.set(peer, nowMs);
    if (isLost) {
      this.#hasLost = true;
      this.#lostMs = nowMs;
      this.#resumeAfter(this.#quietMs());
    }
    void this.#log(meeting);
    if (isLost || !theirs.isYielding) this.#onMet?.();
  }

  /** A server whose instance may hold sessions and borrows that this ledger lacks; undefined if there is none. */
  possibleRival(): PeerId | undefined {
    const { runtime, peers } = this.#parts;
    // A server with a link belongs to this instance, whatever it was before a rejoin.
    const unlinked = peers.peers().filter((peer) => !peers.isUp(peer));
    const sinceMs = runtime.monotonic() - this.#leastQuietMs();
    const serving = unlinked.find((peer) => (this.#servingMs.get(peer) ?? -Infinity) > sinceMs);
    if (serving !== undefined) return serving;
    if (this.isYielding) return unlinked[0];
    // A site that has just booted may have a leader before it meets the server that was recovered meanwhile. After its
    // own recovery, a server knows why its peers are absent, and has to resume the sessions of its lost entries.
    const isNew = this.recoveredMs === undefined && this.#isRecent(this.#firstLedMs ?? -Infinity);
    return isNew ? unlinked.find((peer) => peers.lastContactMs(peer) === undefined) : undefined;
  }

  notices(): readonly Notice[] {
    const { state } = this.#parts.status.view();
    if (state !== 'in-control' && state !== 'standby') return [];
    const unknown = this.#recentNames(this.#unknownMs);
    const unknownText = `Another instance that serves this license is responding as ${unknown}. That instance failed to authenticate. As a result, both instances continue to grant seats, and the same seats may be granted twice.`;
    const text = this.#isLeader ? this.#text() : undefined;
    return [
      ...(text === undefined ? [] : [notice('OTHER_INSTANCE', text)]),
      ...(unknown === '' ? [] : [notice('OTHER_INSTANCE', unknownText, { about: 'unproved' })]),
    ];
  }

  #text(): string | undefined {
    const names = this.#recentNames(this.#metMs);
    if (names !== '')
      return `This license is also served by ${names}, with different data. ${this.isYielding ? yieldingText : 'Only this instance grants seats.'}`;
    if (!this.isYielding || this.#haveAllJoined()) return undefined;
    return `Another instance was recently granting seats under this license. ${yieldingText} This instance will resume granting seats once the other instance has not been detected for ${durationText(this.#quietMs())}.`;
  }

  /** Whether every other server was in this instance when it was last seen, so that no other instance is left. */
  #haveAllJoined(): boolean {
    const { roster, sightings, self } = this.#parts;
    return roster.servers.every(({ id }) => id === self || sightings.wasLinked(id));
  }

  /** The servers that have recently answered for another instance, and have not joined this one since. */
  #recentNames(lastMessageMs: ReadonlyMap<PeerId, number>): string {
    const { roster, peers } = this.#parts;
    return [...lastMessageMs]
      .filter(([peer, atMs]) => this.#isRecent(atMs) && !peers.isUp(peer))
      .map(([peer]) => roster.nameOf(peer))
      .sort()
      .join(' and ');
  }

  #isRecent(atMs: number): boolean {
    const { runtime, timing } = this.#parts;
    return runtime.monotonic() - atMs < rivalLimits.goneRounds * timing.roundMs;
  }

  /**
   * Proposes the parts of a meeting's outcome that are not in the log yet. A failed proposal is repeated after the next
   * meeting.
   */
  async #log(meeting: Meeting): Promise<void> {
    const { ledger, logger, propose, raiseVersion } = this.#parts;
    const isInForce = (): boolean => ledger.summary().ledgerVersion >= incidentsVersion;
    try {
      if (!isInForce()) await raiseVersion();
      if (!isInForce()) return;
      if (this.isHalted) await propose({ kind: 'yield', on: true });
      await this.#record(meeting);
    } catch (error) {
      logger.debug('could not yet log contact with another instance', { code: errorCode(error) });
    }
  }

  async #record({ peer, theirs }: Meeting): Promise<void> {
    const { runtime, logger, roster, propose } = this.#parts;
    const nowMs = runtime.monotonic();
    for (const [key, atMs] of this.#recordedMs)
      if (nowMs - atMs >= rivalLimits.incidentEveryMs) this.#recordedMs.delete(key);
    const key = theirs.instance;
    if (this.#recordedMs.has(key) || this.#recordedMs.size >= rivalLimits.incidentsMax) return;
    this.#recordedMs.set(key, nowMs);
    const outcome = this.isYielding ? yieldingText : 'This instance continues.';
    const text = `This license is also served by ${roster.nameOf(peer)}, as instance ${theirs.instance}. ${outcome}`;
    try {
      await propose({ kind: 'incident', code: 'OTHER_INSTANCE', text });
    } catch (error) {
      this.#recordedMs.delete(key);
      throw error;
    }
    logger.error(`OTHER_INSTANCE: ${text}`);
  }

  /** How long after a rival is gone its clients may still hold seats, ms. */
  #leastQuietMs(): number {
    const { ledger, timing } = this.#parts;
    return Math.max(ledger.longestHoldMs(), rivalLimits.goneRounds * timing.roundMs);
  }

  /** How long a rival must be gone before this instance grants again, ms. */
  #quietMs(): number {
    const leastMs = this.#leastQuietMs();
    return Math.max(leastMs, backoff(this.#resumptions, { min: leastMs, max: rivalLimits.quietMsMax }));
  }

  #resumeAfter(waitMs: number): void {
    this.#resume?.cancel();
    this.#resumeMs = this.#parts.runtime.monotonic() + waitMs;
    this.#resume = this.#parts.runtime.setTimer(waitMs, () => void this.#grantAgain(), { keepAlive: false });
  }

  async #grantAgain(): Promise<void> {
    const { ledger, logger, propose, timing } = this.#parts;
    const timer = this.#resume;
    this.#hasLost = false;
    try {
      if (ledger.summary().isYielding) await propose({ kind: 'yield', on: false });
    } catch {
      if (this.#isLeader && this.#resume === timer) this.#resumeAfter(timing.roundMs);
      return;
    }
    this.#resumptions++;
    logger.warn('the other instance of this license is gone, and checkouts are open again');
  }
}
