import { type ConsensusStatus, isLicError, type PeerId } from '@lic/interfaces';
import type { ControlReason } from '@lic/protocol/internal';
import type { MemberContext } from '../replica/context.ts';
import { caughtUpEntriesMax, type FailbackMember, type FailbackPeer } from './failback.ts';

/** How long another server may take to answer a call about a transfer, ms. Such a call takes one round trip. */
export const controlCallMs = 500;
/** How long a server that could not take over as leader is not asked again, ms. */
const unfitMs = 1_000;

type LeadershipTransfersParts = Pick<
  MemberContext,
  'runtime' | 'ledger' | 'roster' | 'peers' | 'calls' | 'clock' | 'consensus'
>;

/** The leader's side of a transfer, whoever has asked for it: finds the servers that can take over, and moves to one. */
export class LeadershipTransfers {
  readonly #parts: LeadershipTransfersParts;
  readonly #healthySinceMs = new Map<PeerId, number>();
  /** For each server that could not take over as leader, the time until which it is not asked again, monotonic ms. */
  readonly #unfitUntilMs = new Map<PeerId, number>();
  readonly #stopping = new Set<PeerId>();
  readonly #bootIds = new Map<PeerId, string>();
  #moving: Promise<void> | undefined;

  constructor(parts: LeadershipTransfersParts) {
    const { calls, peers } = parts;
    this.#parts = parts;
    calls.handle('control.stopping', (_params, from) => {
      this.#stopping.add(from);
      return null;
    });
    peers.channel('control').onLink(({ peer, bootId }) => {
      // The stopping process was replaced.
      if (this.#bootIds.get(peer) !== bootId) this.#stopping.delete(peer);
      this.#bootIds.set(peer, bootId);
    });
  }

  /** The transfer in progress. */
  get pending(): Promise<void> | undefined {
    return this.#moving;
  }

  /** Forgets for how long the other servers have been healthy. */
  resetHealth(): void {
    this.#healthySinceMs.clear();
  }

  /** Announces a transfer to its target, and carries it out. With `suspend`, the new leader does not fail back. */
  move(to: PeerId, suspend: boolean, reason: ControlReason): Promise<void> {
    this.#moving = this.#announceAndMove(to, suspend, reason).finally(() => {
      this.#moving = undefined;
    });
    return this.#moving;
  }

  /** Throws as an operator's transfer would, if the server refuses it or does not answer. */
  async check(to: PeerId): Promise<void> {
    try {
      await this.#parts.calls.call(to, 'control.check', null, controlCallMs);
    } catch (error) {
      // A server of the previous release does not know this call.
      if (!isLicError(error, 'METHOD_UNKNOWN')) throw error;
    }
  }

  async #announceAndMove(to: PeerId, suspend: boolean, reason: ControlReason): Promise<void> {
    const { calls, consensus, runtime } = this.#parts;
    try {
      await calls.call(to, 'control.expect', { suspend, reason }, controlCallMs);
      await consensus.transferControl(to);
    } catch (error) {
      this.#unfitUntilMs.set(to, runtime.monotonic() + unfitMs);
      this.#healthySinceMs.delete(to);
      void calls.call(to, 'control.unexpect', null, controlCallMs).catch(() => {});
      throw error;
    }
  }

  /** The other servers that can take over as leader now, best rank first. */
  candidates(): readonly FailbackPeer[] {
    return this.others(this.#parts.consensus.status())
      .filter((peer) => peer.isCaughtUp && !peer.isDrained)
      .sort((a, b) => Number(a.hasAlarm) - Number(b.hasAlarm) || a.rank - b.rank);
  }

  /** The other servers, and since when each has been healthy. */
  others(status: ConsensusStatus): readonly FailbackPeer[] {
    const { runtime, peers, clock } = this.#parts;
    const nowMs = runtime.monotonic();
    return status.peers.map((peer) => {
      const member = this.member(peer.id, clock.alarmOf(peer.id));
      const isVoter = status.members.some(
        ({ id, incarnation, voter }) => voter && id === peer.id && incarnation === peer.incarnation,
      );
      const isCaughtUp =
        isVoter &&
        peer.active &&
        peers.isUp(peer.id) &&
        peer.matchIndex + caughtUpEntriesMax >= status.commitIndex &&
        !this.#stopping.has(peer.id) &&
        nowMs >= (this.#unfitUntilMs.get(peer.id) ?? 0);
      // Failback needs a server that was healthy for a while (guarantee F7 Failback).
      if (!isCaughtUp || member.isDrained || member.hasAlarm) this.#healthySinceMs.delete(peer.id);
      else if (!this.#healthySinceMs.has(peer.id)) this.#healthySinceMs.set(peer.id, nowMs);
      return { ...member, isCaughtUp, healthySinceMs: this.#healthySinceMs.get(peer.id) ?? nowMs };
    });
  }

  member(id: PeerId, hasAlarm: boolean): FailbackMember {
    const { ledger, roster } = this.#parts;
    return {
      id,
      rank: roster.servers.find((endpoint) => endpoint.id === id)?.rank ?? Number.MAX_SAFE_INTEGER,
      isDrained: ledger.summary().drained.includes(id),
      hasAlarm,
    };
  }
}
