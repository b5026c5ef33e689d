import type { Ledger } from '@lic/core';
import { holderFieldsVersion } from '@lic/core/internal/ledger';
import type { Cause, Consensus, ConsensusStatus, TroubleCode } from '@lic/interfaces';
import type { ControlHint } from '@lic/protocol/internal';
import type { TriadClock } from '../clock/triad-clock.ts';
import type { TriadPeers } from '../peers/triad-peers.ts';
import type { PeerRoster } from '../roster/peer-roster.ts';
import { hintOf, type LeaderView } from './leader-view.ts';
import type { LogRules } from './log-rules.ts';

/** The trouble of a server whose identity a peer has seen in another process. */
export const identityInUseText = 'another process is using this identity key (IDENTITY_IN_USE)';
const identityInUse: Cause<TroubleCode> = { code: 'IDENTITY_IN_USE' };

export interface ServerStatusParts {
  readonly logRules: LogRules;
  readonly ledger: Pick<Ledger, 'summary'>;
  readonly roster: PeerRoster;
  readonly peers: TriadPeers;
  readonly clock: Pick<TriadClock, 'alarm'>;
}

/**
 * The observable state of one server. A component that changes an input of {@link ServerStatus.view} calls `changed`.
 */
export class ServerStatus {
  /** The consensus engine; undefined until the server has joined its triad. */
  consensus: Pick<Consensus<unknown>, 'status' | 'readBarrier' | 'unappliedCommands'> | undefined;
  /** Whether this server serves sessions. */
  isServing = false;
  /** The condition that this server waits for before it can join its triad. */
  waitingFor: string | null = null;
  /** The cause of `waitingFor`, if it is known. */
  waitingCause: Cause<TroubleCode> | undefined;
  /** Why this server takes no part in any triad until it is repaired. */
  failure: { readonly code: string; readonly message: string } | null = null;
  /** Whether peers have found another process with this server's identity, and no operator has chosen one yet. */
  hasDuplicate = false;
  /** Why the server has stopped serving, and whether it restarts; undefined until it stops. */
  ending: { readonly why: string; readonly cause?: Cause<TroubleCode>; readonly isRestarting: boolean } | undefined;
  readonly #parts: ServerStatusParts;
  readonly #listeners: (() => void)[] = [];
  /**
   * The cached view while listeners are called: each listener asks for it several times, and clients wait meanwhile.
   */
  #announced: LeaderView | undefined;

  constructor(parts: ServerStatusParts) {
    this.#parts = parts;
  }

  /**
   * Adds a listener that is called whenever the leader or this server's role may have changed. No listener is called
   * once the server stops.
   */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  changed(): void {
    if (this.ending !== undefined) return;
    this.#announced = this.#currentView();
    try {
      for (const listener of this.#listeners) listener();
    } finally {
      this.#announced = undefined;
    }
  }

  view(): LeaderView {
    return this.#announced ?? this.#currentView();
  }

  #currentView(): LeaderView {
    const { peers, logRules } = this.#parts;
    const status = this.consensus?.status();
    if (this.ending !== undefined) {
      const { why, cause, isRestarting } = this.ending;
      const state = isRestarting ? 'learner' : 'isolated';
      return { state, term: status?.term ?? 0, leader: null, trouble: why, troubleCause: cause, isStopping: true };
    }
    const outside = { term: 0, leader: null };
    if (peers.identityInUse)
      return { ...outside, state: 'fenced', trouble: identityInUseText, troubleCause: identityInUse };
    if (status === undefined)
      return {
        ...outside,
        state: logRules.stateBeforeJoining,
        trouble: this.waitingFor,
        troubleCause: this.waitingCause,
      };
    const removed = this.#removal(status);
    if (removed !== null) return { state: 'fenced', term: status.term, leader: null, trouble: removed };
    const trouble = logRules.troubleOf(status, peers.self);
    // Consensus does not know why it has been suspended.
    const troubleCause = this.hasDuplicate ? identityInUse : status.troubleCause;
    return { state: status.state, term: status.term, leader: status.leader, trouble, troubleCause };
  }

  /** The leader's description for clients. `leader`, if given, is the server that is known to be the next leader. */
  leaderHint(leader?: unknown): ControlHint | null {
    const known = typeof leader === 'string' ? leader : this.view().leader;
    return known === null ? null : hintOf(this.#parts.roster.find(known));
  }

  /** The term that this server has won and does not serve yet, if clients may already be told so. */
  get comingTerm(): number | undefined {
    if (this.isServing) return undefined;
    const { state, term, leader } = this.view();
    const isElected = leader === this.#parts.peers.self && (state === 'candidate' || state === 'in-control');
    if (!isElected) return undefined;
    // The ledger may still be behind the log, and clients fail some calls if a leader denies them the holder fields.
    return this.#parts.ledger.summary().ledgerVersion >= holderFieldsVersion ? term : undefined;
  }

  /** Whether another process has the same identity. */
  get isDuplicated(): boolean {
    return this.hasDuplicate || this.#parts.peers.identityInUse;
  }

  /**
   * Whether this server is drained, has a wrong clock, or yields to a rival. Clients then prefer another server for
   * requests that any server can answer.
   */
  get isAvoided(): boolean {
    const { ledger, peers, clock } = this.#parts;
    const { drained, isYielding } = ledger.summary();
    return drained.includes(peers.self) || clock.alarm || isYielding;
  }

  /** Whether a checkout or a consumption may say whom it is for. */
  get hasHolderFields(): boolean {
    const { ledgerVersion, licenseHash } = this.#parts.ledger.summary();
    // A new triad's first leader has yet to choose the version, and its clients must not be told to upgrade meanwhile.
    // If it chooses an older one, it refuses the fields itself.
    if (licenseHash === null) return this.view().state === 'in-control';
    return ledgerVersion >= holderFieldsVersion;
  }

  /** Why this server has been replaced; null if it has not. */
  #removal({ members }: ConsensusStatus): string | null {
    const { logRules, roster, peers } = this.#parts;
    return logRules.removalOf({
      self: peers.self,
      servers: roster.servers.map(({ id }) => id),
      members: members.map(({ id }) => id),
      peers: peers.peers().map((id) => ({ id, isUp: peers.isUp(id) })),
      refusals: () => peers.refusals(),
    });
  }
}
