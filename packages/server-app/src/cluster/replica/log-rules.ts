import type { InstallCommand, License } from '@lic/core';
import type { ConfiguredMember, ConsensusStatus, PeerId } from '@lic/interfaces';
import type { Notice, ServerState, StatusReport } from '@lic/protocol';
import type { RemovalFacts } from '../roster/removal.ts';

/**
 * The rules that depend on where the log is stored: on the servers' own disks, or in a shared service. Each log backend
 * implements them, so that no other component has to know which backend is in use.
 */
export interface LogRules {
  /** Whether all servers use one log in a service such as etcd, so that none can grant seats from a copy of its own. */
  readonly isLogShared: boolean;
  /** The state that a server reports until it has joined its triad. */
  readonly stateBeforeJoining: ServerState;
  /** Whether a server that reaches no peer may take license time from its own clock. */
  readonly isOwnClockEnough: boolean;
  /** Whether a server can safely rebuild its state from the log when no majority shows whose state is wrong. */
  readonly canReplayState: boolean;
  /** Whether a restarted server would follow an older copy of the log, unless it asks its peers. */
  readonly canLoseEntriesUnnoticed: boolean;
  /** How long a server that does not answer delays the choice of the first ledger version, and a later upgrade, ms. */
  readonly versionWaitMs: { readonly initial: number; readonly upgrade: number };
  /** The fields that this backend adds to the command that installs a license. */
  readonly installFields: Pick<InstallCommand, 'anyServers'>;
  /** Throws if a reload changes the license's servers in a way that the members of this log can't follow. */
  checkServerExchange(current: License, next: License, members: readonly ConfiguredMember[]): void;
  /** Why this server does not belong to its triad any more; null while it does. */
  removalOf(facts: RemovalFacts): string | null;
  /** The trouble that consensus reports, with this backend's advice. */
  troubleOf(status: ConsensusStatus, self: PeerId): string | null;
  /** This backend's advice for a notice of the status; undefined if the usual one holds. */
  adviceOn(notice: Notice, states: Pick<StatusReport, 'quorum' | 'servers'>): string | undefined;
  /** The name of the triad instance in borrow tokens. It changes with each recovery that may have lost borrows. */
  borrowInstance(instance: string | null, recoveryStampMs: number | null): string;
}
