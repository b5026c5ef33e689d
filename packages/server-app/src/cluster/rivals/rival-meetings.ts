import { sha256Hex } from '@lic/core';
import type { PeerId } from '@lic/interfaces';
import * as z from 'zod';
import { isNetworkFailure } from '../peers/link-failure.ts';
import type { JsonInput } from '../peers/peer-calls.ts';
import { peerLimits } from '../peers/peer-frames.ts';
import type { RecordExchange, RivalHandler } from '../peers/rival-exchange.ts';
import { type Offer, offerSchema, prevails, type RivalPriority } from '../peers/rival-priority.ts';
import type { ServerContext } from '../replica/context.ts';
import { joinedMembers } from './instance-members.ts';
import { offeredLeases } from './offered-leases.ts';
import type { RivalWatch } from './rival-watch.ts';
import { ServiceAge } from './service-age.ts';

export interface RivalMeetingsParts
  extends Pick<
    ServerContext,
    | 'runtime'
    | 'timing'
    | 'self'
    | 'ledger'
    | 'roster'
    | 'peers'
    | 'calls'
    | 'clock'
    | 'status'
    | 'sightings'
    | 'comparisons'
    | 'departures'
  > {
  /** Undefined until the server has joined its triad. */
  readonly watch: () => RivalWatch | undefined;
}

/** The parts of a priority that the leader has to ask its peers for. */
interface PeerAnswers {
  readonly servedMs: number;
  readonly keepsQuorum: boolean;
}

/** How long the leader may take for its part of a meeting, ms. */
const leaderMs = 1_000;
const answerSchema = z.object({ peer: z.string(), theirs: offerSchema });
const concludeSchema = answerSchema.extend({ mine: offerSchema });

/**
 * This instance's side of meetings with other instances (guarantee M9 One instance grants). The
 * leader represents the instance, and a standby forwards to it.
 *
 * An instance that grants takes part in one meeting at a time, and yields only to one that grants. So one granting
 * instance always remains, although the times in the priorities depend on delays, and the priorities of three instances
 * need not be ordered.
 */
export class RivalMeetings implements RivalHandler {
  readonly records: RecordExchange;
  readonly #parts: RivalMeetingsParts;
  readonly #age: ServiceAge;
  #serial = 0;
  /**
   * The offer of a granting instance whose answer is pending. If the meeting fails, the offer stays pending until the
   * rival can't use it any more.
   */
  #pending: { readonly serial: number; readonly untilMs: number } | undefined;

  constructor(parts: RivalMeetingsParts) {
    const { calls } = parts;
    this.#parts = parts;
    this.records = parts.comparisons;
    this.#age = new ServiceAge(parts);
    calls.handle('rivals.open', () => this.#open());
    calls.handle('rivals.answer', (params) => this.#answer(answerSchema.parse(params)));
    calls.handle('rivals.conclude', (params) => this.#conclude(concludeSchema.parse(params)));
  }

  open(): Promise<Offer> {
    return this.#atLeader('rivals.open', null, () => this.#open());
  }

  answer(peer: PeerId, theirs: Offer): Promise<Offer> {
    this.#parts.watch()?.answered(peer, theirs);
    return this.#atLeader('rivals.answer', { peer, theirs }, () => this.#answer({ peer, theirs }));
  }

  conclude(peer: PeerId, mine: Offer, theirs: Offer): void {
    this.#parts.watch()?.answered(peer, theirs);
    const meeting = { peer, mine, theirs };
    void this.#atLeader('rivals.conclude', meeting, async () => this.#conclude(meeting));
  }

  begin(peer: PeerId, instance: string): (theirs: Offer) => void {
    const { runtime, sightings } = this.#parts;
    const beganMs = runtime.monotonic();
    return (theirs) => sightings.note(peer, instance, theirs, beganMs);
  }

  unproved(peer: PeerId): void {
    this.#parts.watch()?.answered(peer, 'unknown');
  }

  async #atLeader(method: string, params: JsonInput, here: () => Promise<Offer>): Promise<Offer> {
    const { status, calls, self } = this.#parts;
    const { leader } = status.view();
    if (leader === null) return 'none';
    try {
      return leader === self ? await here() : offerSchema.parse(await calls.call(leader, method, params, leaderMs));
    } catch {
      return 'none';
    }
  }

  async #open(): Promise<Offer> {
    const mine = this.#priority(await this.#askPeers());
    if (mine === undefined) return 'none';
    const untilMs = this.#parts.runtime.monotonic() + peerLimits.handshakeMsMax;
    if (!mine.isYielding) this.#pending = { serial: mine.serial, untilMs };
    return mine;
  }

  async #answer({ peer, theirs }: z.infer<typeof answerSchema>): Promise<Offer> {
    const mine = this.#priority(await this.#askPeers());
    if (mine === undefined) return 'none';
    this.#decide(peer, mine, theirs);
    return mine;
  }

  #conclude({ peer, mine, theirs }: z.infer<typeof concludeSchema>): 'none' {
    if (typeof mine === 'string') return 'none';
    const isPending = this.#pendingSerial() === mine.serial;
    if (isPending) this.#pending = undefined;
    // A priority that no longer describes this instance decides nothing.
    if (mine.isYielding ? this.#parts.watch()?.isYielding === true : isPending) this.#decide(peer, mine, theirs);
    return 'none';
  }

  #decide(peer: PeerId, mine: RivalPriority, theirs: Offer): void {
    if (typeof theirs === 'string' || theirs.vendor !== mine.vendor) return;
    this.#parts.watch()?.met({ peer, theirs, isLost: prevails(theirs, mine) });
  }

  #pendingSerial(): number | undefined {
    const pending = this.#pending;
    return pending !== undefined && this.#parts.runtime.monotonic() < pending.untilMs ? pending.serial : undefined;
  }

  async #askPeers(): Promise<PeerAnswers> {
    const [servedMs, keepsQuorum] = await Promise.all([this.#age.servedMs(), this.#parts.departures.keepsQuorum()]);
    return { servedMs, keepsQuorum };
  }

  /** This instance's priority; undefined unless this server is the leader and can negotiate with another instance. */
  #priority({ servedMs, keepsQuorum }: PeerAnswers): RivalPriority | undefined {
    const { runtime, ledger, peers, roster, clock, self, status } = this.#parts;
    const watch = this.#parts.watch();
    const license = ledger.license();
    if (watch?.isLeader !== true || license === null || peers.instance === null) return undefined;
    if (this.#pendingSerial() !== undefined) return undefined;
    const { recoveredAtMs: atMs, licenseTimeMs } = ledger.summary();
    // A restored ledger may stamp its recovery with the time of the backup, so a server that saw the recovery goes by
    // its own clock.
    const agoMs = Math.floor(
      watch.recoveredMs === undefined
        ? Math.max(licenseTimeMs, clock.stampMs()) - (atMs ?? 0)
        : runtime.monotonic() - watch.recoveredMs,
    );
    const ranksOf = (ids: readonly PeerId[]): number[] => ids.map((id) => roster.rankOf(id));
    const consensus = status.consensus?.status();
    return {
      vendor: sha256Hex(license.vendor),
      instance: peers.instance,
      serial: ++this.#serial,
      rank: roster.rankOf(self),
      servedMs,
      isYielding: watch.isYielding,
      ...(atMs !== null && { recovery: { atMs, agoMs } }),
      ...(consensus && { members: ranksOf(joinedMembers(consensus)), voters: ranksOf(roster.voters) }),
      ledgerVersion: ledger.summary().ledgerVersion,
      cutFrom: ranksOf(peers.peers().filter((peer) => isNetworkFailure(peers.failureOf(peer)?.reason))),
      ...(watch.isYielding && { quietMs: Math.ceil(ledger.longestHoldMs()) }),
      leases: offeredLeases(ledger),
      ...(!keepsQuorum && { isDissolving: true }),
    };
  }
}
