import type { Cause, Consensus, ConsensusContext, Member, TroubleCode } from '@lic/interfaces';
import type { LogLoss } from '../../admin/recovery/log-loss.ts';
import type { RecoveryContext, RecoveryVerbs } from '../../admin/recovery/recovery-verbs.ts';
import type { FormedRecord } from '../../cluster/forming/directory-record.ts';
import type { LicenseService, VerifiedLicense } from '../../cluster/license/license-service.ts';
import type { MemberFacts, MemberStep } from '../../cluster/members/next-member-step.ts';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { LogRules } from '../../cluster/replica/log-rules.ts';
import type { RestartRequest } from '../../cluster/replica/restart-request.ts';
import type { Recovery } from '../../sessions/leadership-term.ts';

/** All that differs between a log on each server's disk and a log in a shared service. */
export interface LogBackend {
  readonly rules: LogRules;
  /** The next step that brings the members in line with the license; null if none is due or possible. */
  readonly nextMemberStep: (facts: MemberFacts) => MemberStep | null;
  /** The triad instance that this server is known to belong to; null before it has formed. */
  readonly instance: string | null;
  /** An operator's `lic recover` that the log does not have yet. Available once the backend is open. */
  readonly recovery: Recovery;
  /** Undefined if there is no data directory, and until it is open. */
  readonly rejoin?: Rejoin | undefined;
  /** Whether the data directory had a log at the start, even a damaged one. */
  readonly hasLog?: boolean;
  /** What a recovery would lose of a damaged log. Undefined if there is no damage. */
  loss?(): Promise<LogLoss | undefined>;
  /** Opens the data directory, if there is one, and finds the license to start with. */
  open(license: LicenseService): Promise<InitialLicense>;
  /**
   * Forms the triad or finds it, and reports what it waits for. Rejects with the signal's reason, and with permanent
   * errors.
   */
  join(parts: JoinParts): Promise<JoinedLog>;
  /** Marks the data directory as an older copy. */
  renew(): void;
  /** The verbs that repair this server. */
  verbs(context: RecoveryContext): RecoveryVerbs;
  /** A restart after which the server rebuilds its state, from its peers or from the shared log. */
  restartResynced(why: string): RestartRequest;
  /** A restart for a data directory that has joined an abandoned triad instance. Undefined if there is no directory. */
  restartForgotten?(why: string): RestartRequest;
  /** Closes the data directory. Called only without a consensus engine, since an engine closes the directory itself. */
  close(): Promise<void>;
}

/** An operator's `lic repair --join`, which ties the data directory to one instance until the server votes there. */
export interface Rejoin {
  isPending(): boolean;
  done(): void;
}

/** The license that a server is started with. */
export interface InitialLicense {
  readonly license: VerifiedLicense;
  /** The last index of the log in which it was found; Infinity if it comes from the license file. */
  readonly throughIndex: number;
}

/** The dependencies of a server that joins its triad. */
export interface JoinParts extends Pick<ServerContext, 'runtime' | 'logger' | 'self' | 'peers' | 'calls'> {
  /** The license's servers, this one among them. */
  readonly endpoints: readonly PeerEndpoint[];
  readonly licenseHash: string;
  readonly signal: AbortSignal;
  /** Called whenever what it waits for changes, with a sentence for status and log. */
  readonly onWaiting: (reason: string, cause?: Cause<TroubleCode>) => void;
}

/** The triad that a server has joined. */
export interface JoinedLog {
  readonly formed: FormedRecord;
  /** The log is expected to have all that this server has applied in earlier runs. */
  readonly isContinued: boolean;
  /** Whether this is the first start after `lic restore`. */
  readonly isRestored?: boolean;
  readonly self: Member;
  /** Makes the consensus engine, which takes over the open data directory. Called once. */
  create<Result>(context: ConsensusContext): Consensus<Result>;
}
