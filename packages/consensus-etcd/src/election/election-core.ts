import type { ConsensusTiming, PeerId } from '@lic/interfaces';
import { leaderTimeoutMsOf } from '@lic/interfaces/internal';
import { type ElectionView, type Holder, nothingKnown, type Transfer } from './election-view.ts';

/** A server's next step in the leader election: one guarded transaction. */
export type ElectionStep =
  /** There is no leader: campaign. `over` is the revision of a transfer offer that ends with this step, or 0. */
  | { readonly kind: 'campaign'; readonly over: number }
  /** Challenge the leader to prove that it is alive. */
  | { readonly kind: 'challenge'; readonly holder: Holder }
  /** The leader has not answered: end its term. */
  | { readonly kind: 'depose'; readonly holder: Holder }
  /** Leadership is offered to this server: end the term of the server that offers it. */
  | { readonly kind: 'accept'; readonly holder: Holder; readonly transfer: Transfer }
  /** Answer a challenge. */
  | { readonly kind: 'confirm'; readonly term: number }
  /** End this server's term in etcd, after it has stepped down locally. */
  | { readonly kind: 'release'; readonly term: number };

/** An event that may change the decision. */
export type ElectionInput =
  /** A newer state of the election keys in etcd. */
  | { readonly kind: 'view'; readonly view: ElectionView }
  /** The state of the election keys after a restore of etcd, whose revision has gone back. */
  | { readonly kind: 'rewound'; readonly view: ElectionView }
  /** A heartbeat from the leader of `term`, with the interval that it announces, if any. */
  | { readonly kind: 'heartbeat'; readonly term: number; readonly intervalMs?: number | undefined }
  /** The last link to a peer closed, or a new one opened. */
  | { readonly kind: 'link'; readonly peer: PeerId; readonly up: boolean }
  /** A peer has also lost the leader of `term`. */
  | { readonly kind: 'alsoLost'; readonly peer: PeerId; readonly term: number }
  /**
   * Whether this server could become leader: it reaches etcd, has a lease, knows the log, is a voter and is not
   * suspended.
   */
  | { readonly kind: 'eligible'; readonly on: boolean }
  | { readonly kind: 'electable'; readonly on: boolean }
  /** Number of members with a better rank that are not known to be lost. */
  | { readonly kind: 'position'; readonly position: number }
  /** This server has the log up to here. */
  | { readonly kind: 'caughtUp'; readonly index: number }
  /** The transaction was carried out, or its conditions did not hold. */
  | {
      readonly kind: 'done';
      readonly step: ElectionStep;
      readonly succeeded: boolean;
      /** The time of all attempts, and that of the one that etcd answered. */
      readonly tookMs: number;
      readonly attemptMs: number;
    }
  /** This server's term is over, for a reason that etcd does not know yet. */
  | { readonly kind: 'over' };

export interface ElectionConfig {
  readonly self: PeerId;
  readonly life: string;
  readonly timing: ConsensusTiming;
  /** How long the leader may take to answer a challenge. Milliseconds. */
  readonly challengeMs: number;
}

/**
 * Each rank waits longer than the previous rank by this fraction of a peer round, which suffices for one transaction.
 */
const rankStepsPerRound = 4;
/**
 * An answer may take this many times as long as etcd needed for the challenge, since etcd is as slow for the other
 * side.
 */
const slowEtcdFactor = 4;

/**
 * Decides when a server campaigns, without I/O. It may be wrong about which servers are alive. That does no harm, since
 * every transaction compares the revisions that the decision was based on, and every append compares the term
 * (packages/consensus-etcd/README.md, Leader election).
 */
export class ElectionCore {
  readonly #config: ElectionConfig;
  view: ElectionView = nothingKnown;
  #isEligible = false;
  #isElectable = true;
  #position = 0;
  #logIndex = 0;
  /** This server leads no term up to this one: it has stepped down, or the term began before a restore. */
  #overTerm = 0;
  /** Since when there has been no leader while this server could campaign. */
  #leaderlessSince = 0;
  /** Since when no message from the leader has arrived. */
  #lastHeartbeatAt = 0;
  /** The interval of heartbeats that the current leader has announced. */
  #leaderHeartbeatMs: number | undefined;
  /** There has been no leader since this server started. The primary then gets time to start. */
  #isFirst = true;
  /** Peers without a link, and since when. */
  readonly #lost = new Map<PeerId, number>();
  /** Peers that have lost the leader as well: of which term, and when they reported it. */
  readonly #alsoLost = new Map<PeerId, { readonly term: number; readonly at: number }>();
  /** This server's unanswered challenge. */
  #asked: { readonly holder: Holder; readonly until: number } | null = null;

  constructor(config: ElectionConfig, now: number) {
    this.#config = config;
    this.#leaderlessSince = now;
    this.#lastHeartbeatAt = now;
  }

  /** The term in which this server is the leader; 0 if it is not. */
  get term(): number {
    const { holder } = this.view;
    return holder !== null && this.#isOwn(holder) && holder.term > this.#overTerm ? holder.term : 0;
  }

  step(input: ElectionInput, now: number): void {
    switch (input.kind) {
      case 'view':
        if (input.view.revision >= this.view.revision) this.#see(input.view, now);
        return;
      case 'rewound':
        this.#see(input.view, now);
        // The restored key may name a term that has ended. Later terms may have the numbers of undone ones.
        this.#overTerm = input.view.revision;
        this.#asked = null;
        return;
      case 'heartbeat':
        if (input.term !== this.view.holder?.term) return;
        this.#lastHeartbeatAt = now;
        this.#leaderHeartbeatMs = input.intervalMs;
        return;
      case 'link':
        if (input.up) this.#lost.delete(input.peer);
        else if (!this.#lost.has(input.peer)) this.#lost.set(input.peer, now);
        return;
      case 'alsoLost':
        this.#alsoLost.set(input.peer, { term: input.term, at: now });
        return;
      case 'eligible':
        // Messages that this server missed meanwhile do not count as silence of the others.
        if (input.on && !this.#isEligible) {
          this.#lastHeartbeatAt = now;
          this.#leaderlessSince = now;
          this.#asked = null;
        }
        this.#isEligible = input.on;
        return;
      case 'electable':
        this.#isElectable = input.on;
        return;
      case 'position':
        this.#position = input.position;
        return;
      case 'caughtUp':
        this.#logIndex = input.index;
        return;
      case 'done':
        this.#done(input, now);
        return;
      case 'over':
        this.#overTerm = Math.max(this.#overTerm, this.term);
        return;
    }
  }

  /** Returns what to do now; null: nothing before {@link ElectionCore.wakeAt}. */
  next(now: number): ElectionStep | null {
    const { holder } = this.view;
    if (holder !== null && this.#isOwn(holder)) return this.#asHolder(holder);
    if (!this.#isEligible) return null;
    if (holder === null) return now >= this.#campaignAt() ? { kind: 'campaign', over: this.#transferOver() } : null;
    const { transfer } = this.view;
    if (transfer?.to === this.#config.self && this.#isElectable && this.#logIndex >= transfer.index)
      return { kind: 'accept', holder, transfer };
    if (this.#hasMajorityLost(holder, now)) return now >= this.#challengeAt() ? { kind: 'depose', holder } : null;
    if (this.#asked !== null) return now >= this.#asked.until ? { kind: 'depose', holder: this.#asked.holder } : null;
    return now >= this.#challengeAt() ? { kind: 'challenge', holder } : null;
  }

  /** When the result of {@link ElectionCore.next} changes without an input. */
  wakeAt(): number {
    const { holder } = this.view;
    if (!this.#isEligible || (holder !== null && this.#isOwn(holder))) return Number.POSITIVE_INFINITY;
    if (holder === null) return this.#campaignAt();
    return this.#asked?.until ?? this.#challengeAt();
  }

  #asHolder(holder: Holder): ElectionStep | null {
    if (this.term === 0) return { kind: 'release', term: holder.term };
    const { challenge } = this.view;
    return challenge !== null && challenge.modified > holder.confirmed ? { kind: 'confirm', term: holder.term } : null;
  }

  #see(view: ElectionView, now: number): void {
    const before = this.view.holder;
    // A restore can bring back the key of a term that has ended.
    if (view.holder?.term !== before?.term) this.#overTerm = Math.max(this.#overTerm, this.term);
    this.view = view;
    const { holder } = view;
    if (holder === null) {
      if (before !== null) this.#leaderlessSince = now;
      this.#asked = null;
      return;
    }
    this.#isFirst = false;
    if (before?.term === holder.term && before.confirmed === holder.confirmed) return;
    this.#lastHeartbeatAt = now;
    // The leader has answered, so a link that stays closed is no reason for another challenge.
    if (this.#asked !== null) this.#lost.delete(holder.id);
    this.#asked = null;
    // A server that confirms its term is alive, whatever others reported.
    this.#alsoLost.clear();
    if (before?.term !== holder.term) {
      this.#leaderHeartbeatMs = undefined;
      // An earlier process of this server is dead, although its lease lasts.
      if (holder.id === this.#config.self && !this.#isOwn(holder)) this.#lastHeartbeatAt = Number.NEGATIVE_INFINITY;
    }
  }

  #done(input: Extract<ElectionInput, { kind: 'done' }>, now: number): void {
    const { step, succeeded, tookMs, attemptMs } = input;
    const { holder, challenge } = this.view;
    // The challenge may be answered already.
    const isOpen = holder !== null && challenge !== null && holder.confirmed < challenge.modified;
    if (step.kind === 'challenge' && succeeded) {
      // After an outage of etcd, the leader's next attempt may come as late as the outage was long.
      const waitMs = this.#config.challengeMs + (tookMs - attemptMs) + slowEtcdFactor * attemptMs;
      if (isOpen) this.#asked = { holder, until: now + waitMs };
      else this.#lost.delete(step.holder.id);
    }
    if (step.kind === 'depose') this.#asked = null;
    // The server that ended a term campaigns without waiting for better ranks.
    const hasEnded = (step.kind === 'depose' || step.kind === 'accept') && succeeded && holder === null;
    if (hasEnded && this.#isElectable) this.#leaderlessSince = Number.NEGATIVE_INFINITY;
  }

  #isOwn(holder: Holder): boolean {
    return holder.id === this.#config.self && holder.life === this.#config.life;
  }

  /** Two servers that have just lost the leader are a majority of three, so it need not be challenged. */
  #hasMajorityLost({ id, term }: Holder, now: number): boolean {
    if (!this.#lost.has(id)) return false;
    const freshSince = now - this.#config.timing.electionTimeoutMinMs;
    return [...this.#alsoLost.values()].some((each) => each.term === term && each.at >= freshSince);
  }

  #rankStepMs(): number {
    return this.#config.timing.roundMs / rankStepsPerRound;
  }

  /** A server that is not electable waits until all others have had time to campaign. */
  #deferMs(): number {
    return this.#isElectable ? 0 : 2 * this.#config.timing.electionTimeoutMaxMs;
  }

  #challengeAt(): number {
    const { timing } = this.#config;
    const lostAt = this.#lost.get(this.view.holder?.id ?? '');
    if (lostAt !== undefined) return lostAt + this.#position * this.#rankStepMs() + this.#deferMs();
    const timeoutMs = leaderTimeoutMsOf(timing, this.#leaderHeartbeatMs);
    const spread = (timing.electionTimeoutMaxMs - timeoutMs) / 2;
    return this.#lastHeartbeatAt + timeoutMs + Math.min(this.#position, 2) * spread + this.#deferMs();
  }

  #campaignAt(): number {
    const { transfer } = this.view;
    const { self, timing } = this.#config;
    if (transfer?.to === self)
      return this.#isElectable ? Number.NEGATIVE_INFINITY : this.#leaderlessSince + this.#deferMs();
    // The transferee gets time to take over.
    const offered = transfer === null ? 0 : timing.electionTimeoutMaxMs;
    const step = this.#isFirst ? timing.electionTimeoutMinMs : this.#rankStepMs();
    return this.#leaderlessSince + this.#position * step + offered + this.#deferMs();
  }

  #transferOver(): number {
    return this.view.transfer?.modified ?? 0;
  }
}
