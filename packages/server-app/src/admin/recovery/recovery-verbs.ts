import type { PeerId } from '@lic/interfaces';
import type { NextStep } from '@lic/protocol/internal';
import type { VerbResult } from '@lic/protocol/internal/api';
import type { VerifiedLicense } from '../../cluster/license/license-service.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { RestartRequest } from '../../cluster/replica/restart-request.ts';
import type { UsageOptions } from '../../options/server-options.ts';
import type { AdminOutcome } from '../verbs/verbs.ts';
import type { OtherServer, RecoveredPeer } from './recovery-checks.ts';
import type { RejoinTarget } from './rejoin-target.ts';
import type { ConditionStatus } from './server-condition.ts';

/** The server that is asked, among the others of its license. */
export interface AskedServer {
  readonly name: string;
  nameOf(id: PeerId): string;
  /** The current states of the other servers. */
  others(): Promise<readonly OtherServer[]>;
  /** The names of the other servers whose ports accept connections, although they don't answer. */
  stalled(): readonly string[];
  /**
   * Tells the other servers that this one is recovered. Returns the names of those that discard their logs. Throws
   * `STORE_FULL` before any of them does, if one has no room for its copy.
   */
  supersedeOthers(own: Pick<RecoveredPeer, 'refusesLeader'>): Promise<readonly string[]>;
  /** The steps that would follow a repair of this server. */
  stepsAfterRepair(): Promise<NextStep[]>;
}

/** A request that the asked server join another instance. */
export interface AskedRejoin {
  readonly name: string;
  readonly isDryRun: boolean;
  /** Throws unless the instance can be joined. */
  findTarget(): Promise<RejoinTarget>;
  /** The answer to a dry run. */
  preview(target: RejoinTarget): Promise<Pick<VerbResult<'rejoin'>, 'givenUp' | 'lines'>>;
  /** The steps that would follow the rejoin. */
  stepsAfter(target: RejoinTarget): Promise<NextStep[]>;
  /** How the rejoin limits a rollback of this server, if it does. */
  rollbackWarning(target: RejoinTarget): string | undefined;
  /** Keeps the action for the usage record of the joined instance. */
  record(): Promise<void>;
}

/**
 * The verbs that apply to the server that is asked, whatever state it is in. Each verb is answered before its work
 * begins. Throws `LicError`s with the codes of docs/run/failures.md.
 */
export interface RecoveryVerbs {
  repair(asked: AskedServer): Promise<AdminOutcome>;
  rejoin(asked: AskedRejoin): Promise<AdminOutcome>;
  recover(asked: AskedServer): Promise<AdminOutcome>;
  form(asked: AskedServer): Promise<AdminOutcome>;
  /** A peer is to be recovered. Throws `STORE_FULL` if this server would give way, but can't keep a copy of its log. */
  checkGivingWay?(peer: RecoveredPeer, ownName: string): Promise<void>;
  /** A peer is being recovered. Returns whether this server discards its log, to be resynced from that peer. */
  giveWayTo?(peer: RecoveredPeer): Promise<boolean>;
}

/** The context of the recovery verbs. */
export interface RecoveryContext extends Pick<ServerContext, 'runtime' | 'self'> {
  readonly options: { readonly usage?: Pick<UsageOptions, 'folder'> | undefined };
  readonly license: Pick<ServerContext['license'], 'checkNamed'> & {
    readonly initial: Pick<VerifiedLicense, 'hash'>;
    read(): Promise<Pick<VerifiedLicense, 'license'>>;
  };
  readonly status: ConditionStatus & Pick<ServerContext['status'], 'ending' | 'waitingFor'>;
  /** Resolves when this server has formed or found its triad. */
  readonly joined: Promise<void>;
  /** Restarts this server after one peer round, so that the caller is answered first. */
  readonly restart: (request: RestartRequest) => void;
  /** Takes this server out of consensus until its restart. */
  readonly suspend: (why: string) => void;
  /** Records in the log that entries may be lost. Throws if this server is not the leader. */
  readonly recover: () => Promise<void>;
}
