import { incidentsVersion, lastingYieldVersion } from '@lic/core/internal/ledger';
import { errorCode, type PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { Offer, RivalPriority } from '../peers/rival-priority.ts';
import type { MemberContext } from '../replica/context.ts';
import type { Unstamped } from '../replica/propose.ts';
import { rivalLeases } from './offered-leases.ts';

export interface RivalWatchParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'timing' | 'ledger' | 'roster' | 'propose' | 'self'> {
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

/** Times of {@link RivalWatch}. Servers without a link dial each other at least every 10 rounds. */
export const rivalLimits = {
  /** A rival counts as gone after this many rounds without a message from it. */
  goneRounds: 100,
  /** A new leader waits at most this many rounds for a meeting with a rival that grants. */
  meetingRounds: 30,
  /** The same incident is recorded at most once in this time, ms. */
  incidentEveryMs: 24 * 3_600_000,
  /** The most incidents in that time. */
  incidentsMax: 32,
} as const;

const yieldingText = 'This instance denies new checkouts, but keeps its existing grants and data.';
const confirmationText = 'Once the other instance is gone, run `lic recover --other-gone` on this one.';
const heldUpgradeText = 'That is also necessary after a rejoin, because the upgrade is not final.';

/**
 * Reacts to meetings with other instances of the license (guarantee M9 One instance grants): makes
 * this instance yield, and reports and records rivals. The log records that the instance yields, so that no failover
 * or restart ends it. Only `YieldEnding` does.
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

  /** Whether a rival that grants has answered since this time, monotonic ms. */
  hasSeenGranting(sinceMs: number): boolean {
    return this.#grantingMs >= sinceMs;
  }

  /**
   * This server is the leader, and its ledger is initialized. If a rival that grants is known, returns a promise that
   * sessions have to wait for: otherwise waiting clients would get seats before the next meeting.
   */
  lead(): Promise<void> | undefined {
    const { runtime, timing } = this.#parts;
    this.#isLeader = true;
    this.#firstLedMs ??= runtime.monotonic();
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
  }

  /** The log has recorded that the other instance is gone. */
  yieldingEnded(): void {
    this.#hasLost = false;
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
    this.#metMs.set(peer, this.#parts.runtime.monotonic());
    this.answered(peer, theirs);
    if (isLost) this.#hasLost = true;
    void this.#log(meeting);
    if (isLost || !theirs.isYielding) this.#onMet?.();
  }

  /** A server whose instance may hold sessions and borrows that this ledger lacks; undefined if there is none. */
  possibleRival(): PeerId | undefined {
    const { runtime, peers } = this.#parts;
    // A server with a link belongs to this instance, whatever it was before a rejoin.
    const unlinked = peers.peers().filter((peer) => !peers.isUp(peer));
    const sinceMs = runtime.monotonic() - this.#heldForMs();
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
    const { ledger, roster } = this.#parts;
    const names = this.#recentNames(this.#metMs);
    const served = `This license is also served by ${names}, with different data.`;
    if (!this.isYielding) return names === '' ? undefined : `${served} Only this instance grants seats.`;
    const { rivals, ledgerVersion } = ledger.summary();
    // The name of a replaced server now belongs to its successor.
    const recorded = rivals.flatMap(({ server }) => (roster.isServer(server) ? roster.nameOf(server) : [])).sort();
    const where = recorded.length === 0 ? '' : ` on ${recorded.join(' and ')}`;
    const cause = names === '' ? `Another instance was granting seats under this license${where}.` : served;
    // The advice has the steps while the rival is there, and the confirmation would be refused.
    if (this.#isRecent(this.#grantingMs)) return `${cause} ${yieldingText}`;
    const held = ledgerVersion < lastingYieldVersion ? ` ${heldUpgradeText}` : '';
    return `${cause} ${yieldingText} ${confirmationText}${held}`;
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
   * meeting, and until the log says that this instance yields.
   */
  async #log(meeting: Meeting): Promise<void> {
    const { runtime, timing, ledger, logger, propose, raiseVersion } = this.#parts;
    const isActive = (): boolean => ledger.summary().ledgerVersion >= incidentsVersion;
    try {
      if (!isActive()) await raiseVersion();
      if (!isActive()) return;
      const rival = this.#unrecordedRival(meeting);
      if (this.isHalted || rival !== undefined) await propose({ kind: 'yield', on: true, ...(rival && { rival }) });
      await this.#record(meeting);
    } catch (error) {
      logger.debug('could not yet log contact with another instance', { code: errorCode(error) });
      if (this.isHalted) runtime.setTimer(timing.roundMs, () => void this.#log(meeting), { keepAlive: false });
    }
  }

  /** The instance that this one has lost to, and those of its servers that the log does not describe yet. */
  #unrecordedRival({ peer, theirs, isLost }: Meeting): Extract<Unstamped, { kind: 'yield' }>['rival'] {
    const { ledger, roster, peers, self } = this.#parts;
    const { rivals, ledgerVersion } = ledger.summary();
    if (!this.isYielding || !isLost || theirs.isYielding || ledgerVersion < lastingYieldVersion) return undefined;
    const { instance, members = [] } = theirs;
    const leases = rivalLeases(ledger, theirs);
    const isRecorded = (id: PeerId): boolean =>
      rivals.some(
        (one) =>
          one.server === id &&
          one.instance === instance &&
          one.waitMsMin >= leases.waitMsMin &&
          one.leaseExtensionMs >= leases.leaseExtensionMs,
      );
    // An old instance still counts the servers that have left it as members.
    const servers = roster.servers
      .filter(({ id, rank }) => id === peer || (members.includes(rank) && id !== self && !peers.isUp(id)))
      .map(({ id }) => id)
      .filter((id) => !isRecorded(id));
    return servers.length === 0 ? undefined : { instance, servers, ...leases };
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
  #heldForMs(): number {
    const { ledger, timing } = this.#parts;
    return Math.max(ledger.longestHoldMs(), rivalLimits.goneRounds * timing.roundMs);
  }
}
