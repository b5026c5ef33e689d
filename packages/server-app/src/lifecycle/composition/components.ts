import type { Transport } from '@lic/interfaces';
import type { Administrators } from '../../admin/access/administrators.ts';
import type { LocalActions } from '../../admin/audit/local-actions.ts';
import type { DirectorySync } from '../../admin/directory/directory-sync.ts';
import type { QueryService } from '../../admin/queries/query-service.ts';
import type { RecoveryService } from '../../admin/recovery/recovery-service.ts';
import type { RecoveryContext } from '../../admin/recovery/recovery-verbs.ts';
import type { SignInService } from '../../admin/sign-in/sign-in-service.ts';
import type { AdminService } from '../../admin/verbs/admin-service.ts';
import type { FailbackController } from '../../cluster/leadership/failback-controller.ts';
import type { Suspensions } from '../../cluster/leadership/suspensions.ts';
import type { DuplicateIdentityDetector } from '../../cluster/members/duplicate-identity-detector.ts';
import type { LedgerVersionUpgrader } from '../../cluster/members/ledger-version-upgrader.ts';
import type { MembershipReconciler } from '../../cluster/members/membership-reconciler.ts';
import type { StateHashMonitor } from '../../cluster/members/state-hash-monitor.ts';
import type { MemberContext, ServerContext } from '../../cluster/replica/context.ts';
import type { LedgerStateMachine } from '../../cluster/replica/ledger-state-machine.ts';
import type { SupervisorHandle } from '../../cluster/replica/restart-request.ts';
import type { RivalWatch } from '../../cluster/rivals/rival-watch.ts';
import type { ClientHub } from '../../edge/clients/client-hub.ts';
import type { ConnectionCounts } from '../../edge/clients/connection-counts.ts';
import type { WebPages } from '../../edge/clients/web-pages.ts';
import type { AlertService } from '../../observe/alerts/alert-service.ts';
import type { DemandWatch } from '../../observe/alerts/demand-watch.ts';
import type { StatusService } from '../../observe/status/status-service.ts';
import type { AddressCheck } from '../../observe/watchers/address-check.ts';
import type { CommitWatch } from '../../observe/watchers/commit-watch.ts';
import type { DiskWatch } from '../../observe/watchers/disk-watch.ts';
import type { LogFilesWatch } from '../../observe/watchers/log-files-watch.ts';
import type { Readiness } from '../../observe/watchers/readiness.ts';
import type { RefusedLeapRecorder } from '../../observe/watchers/refused-leap-recorder.ts';
import type { RelayWatch } from '../../observe/watchers/relay-watch.ts';
import type { ShownReceipts } from '../../observe/watchers/shown-receipts.ts';
import type { SlowestDisk } from '../../observe/watchers/slowest-disk.ts';
import type { ServerOptions } from '../../options/server-options.ts';
import type { ActiveClock } from '../../sessions/holds/active-clock.ts';
import type { EndingAges } from '../../sessions/holds/ending-ages.ts';
import type { LeadershipTerm } from '../../sessions/leadership-term.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import type { UsageSigner } from '../../usage/usage-signer.ts';
import type { LogBackend } from '../log-backend/log-backend.ts';
import type { LostEntriesCheck } from '../log-backend/lost-entries-check.ts';
import type { ClientRouter } from '../routing/client-router.ts';
import type { Behaviour } from './behaviour.ts';

/** What the composition of a server takes from outside. */
export interface ServerParts {
  readonly options: ServerOptions;
  readonly behaviour: Behaviour;
  readonly transports: readonly Transport[];
  readonly backend: LogBackend;
  readonly supervisor: SupervisorHandle;
  /** The dependencies of the admin requests that repair this server. */
  readonly recovery: Pick<RecoveryContext, 'joined' | 'restart'>;
}

/** The components of every server, whether or not it has joined its triad. */
export interface ComposedServer extends ServerContext, ObserveComponents, AdminComponents, EdgeComponents {
  /** The context alone, to pass to the components that are created later. */
  readonly context: ServerContext;
  readonly behaviour: Behaviour;
  readonly stateMachine: LedgerStateMachine;
  readonly activeClock: ActiveClock;
  readonly endingAges: EndingAges;
  /** When the server started, monotonic ms. */
  readonly startedMs: number;
  /** The usage recorder; undefined if no usage record is kept. */
  readonly usage: UsageRecorder | undefined;
  /** The components of a member; undefined until the server has joined its triad. */
  member: Member | undefined;
}

/** The inputs of a layer's composition. */
export interface LayerParts extends ServerParts {
  readonly context: ServerContext;
  readonly usage: UsageRecorder | undefined;
  /** The finished server, for callbacks into layers that are composed later. Don't call it during the composition. */
  readonly server: () => ComposedServer;
}

export interface ObserveComponents {
  readonly reports: StatusService;
  readonly addressCheck: AddressCheck;
  readonly alerts: AlertService;
  readonly demand: DemandWatch;
  readonly relayWatch: RelayWatch;
  readonly receipts: ShownReceipts;
}

export interface AdminComponents {
  readonly administrators: Administrators;
  readonly localActions: LocalActions;
  readonly queries: QueryService;
  readonly recoveries: RecoveryService;
  readonly signIns: SignInService;
}

export interface EdgeComponents {
  readonly hub: ClientHub;
  readonly router: ClientRouter;
  readonly pages: WebPages;
  readonly counts: ConnectionCounts;
}

/** The cluster components of a server that has joined its triad. */
export interface MemberClusterComponents {
  readonly failback: FailbackController;
  readonly states: StateHashMonitor;
  readonly versions: LedgerVersionUpgrader;
  readonly rivals: RivalWatch;
  readonly duplicates: DuplicateIdentityDetector;
  readonly members: MembershipReconciler;
  readonly suspensions: Suspensions;
}

/** The components of a server that has joined its triad. */
export interface Member extends MemberContext, MemberClusterComponents {
  readonly term: LeadershipTerm;
  readonly losses: LostEntriesCheck;
  readonly admin: AdminService;
  readonly signer: UsageSigner;
  readonly directory: DirectorySync;
  readonly commits: CommitWatch;
  readonly disk: DiskWatch;
  readonly logFiles: LogFilesWatch;
  readonly slowestDisk: SlowestDisk;
  readonly readiness: Readiness;
  readonly refusedLeaps: RefusedLeapRecorder;
  /** Components that run in the background. They are started before consensus, and stopped before it. */
  readonly tasks: readonly { start?(): void; stop(): void }[];
  /** If peers have shown that the data directory is an older copy, takes the peers' addresses from the license file. */
  checkForOlderCopy(): Promise<void>;
}
