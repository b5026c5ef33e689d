import { ledgerVersions } from '@lic/core/internal/ledger';
import { DirectorySync } from '../../admin/directory/directory-sync.ts';
import { SettingsUpdater } from '../../cluster/members/settings-updater.ts';
import { supportedVersion } from '../../cluster/members/upgrade-hold.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { YieldEnding } from '../../cluster/rivals/yield-ending.ts';
import { AcknowledgementSweeper } from '../../observe/status/acknowledgement-sweeper.ts';
import { DiskWatch } from '../../observe/watchers/disk-watch.ts';
import { IncidentRecorder } from '../../observe/watchers/incident-recorder.ts';
import { LicenseNoticeLog } from '../../observe/watchers/license-notice-log.ts';
import { LogFilesWatch } from '../../observe/watchers/log-files-watch.ts';
import { Readiness } from '../../observe/watchers/readiness.ts';
import { RefusedLeapRecorder } from '../../observe/watchers/refused-leap-recorder.ts';
import { SlowestDisk } from '../../observe/watchers/slowest-disk.ts';
import { BorrowService } from '../../sessions/borrows/borrow-service.ts';
import { ActiveClock } from '../../sessions/holds/active-clock.ts';
import { EndingAgeExchange } from '../../sessions/holds/ending-age-exchange.ts';
import { EndingAges } from '../../sessions/holds/ending-ages.ts';
import type { LeadershipTerm } from '../../sessions/leadership-term.ts';
import { UsageRecorder } from '../../usage/usage-recorder.ts';
import { UsageSigner } from '../../usage/usage-signer.ts';
import type { JoinedLog } from '../log-backend/log-backend.ts';
import { LostEntriesCheck } from '../log-backend/lost-entries-check.ts';
import { composeAdmin, composeMemberAdmin } from './admin-components.ts';
import { composeCluster, composeMemberCluster } from './cluster-components.ts';
import type { ComposedServer, LayerParts, Member, ServerParts } from './components.ts';
import { composeEdge, isOverloaded } from './edge-components.ts';
import { composeObserve, factsOf } from './observe-components.ts';
import { composeConsensus, composeStateMachine, followConsensus, watchDataDirectory } from './replicated-log.ts';
import { composeTerm } from './session-components.ts';

/** Creates the components that a server has from its start, layer by layer. Nothing is dialled, read or written yet. */
export function composeServer(parts: ServerParts): ComposedServer {
  const { options, behaviour, supervisor } = parts;
  const context = composeCluster(parts, {
    facts: () => factsOf(server, supervisor),
    isOverloaded: () => isOverloaded(server, supervisor),
    rivalWatch: () => server.member?.rivals,
    usage: () => server.usage,
  });
  const usage = options.usage && new UsageRecorder({ usage: options.usage, ...context });
  const layerParts: LayerParts = { ...parts, context, usage, server: () => server };
  const observe = composeObserve(layerParts);
  const admin = composeAdmin(layerParts);
  const edge = composeEdge(layerParts, observe, admin);
  const { runtime, settings } = options;
  const activeClock = new ActiveClock(runtime, settings.marginMs, context.isOverloaded, behaviour.stallPollMs);
  const server: ComposedServer = {
    ...context,
    ...observe,
    ...admin,
    ...edge,
    context,
    behaviour,
    usage,
    stateMachine: composeStateMachine(layerParts),
    activeClock,
    endingAges: new EndingAges(activeClock),
    startedMs: runtime.monotonic(),
    member: undefined,
  };
  return server;
}

/** Creates the components that a server has as a member of its triad. It takes no part before `consensus.start`. */
export function composeMember(server: ComposedServer, joined: JoinedLog, parts: ServerParts): Member {
  const { behaviour, activeClock, endingAges, localActions, receipts, usage, reports, demand } = server;
  const { consensus, commits, gate, timeKeeper, propose, ruleChanges } = composeConsensus(server, joined);
  const isHalted = (): boolean => states.isHalted || rivals.isHalted;
  const context: MemberContext = { consensus, propose, timeKeeper, isHalted, ruleChanges, ...server.context };
  const { options, self, clock } = context;
  const isAwaitingHolders = (): boolean => term.sessions?.returnEstimate.isAwaitingHolders === true;
  const cluster = composeMemberCluster(context, parts, isAwaitingHolders);
  const { failback, states, versions, rivals, duplicates, members } = cluster;
  const borrows = new BorrowService(context);
  const { isNew } = joined.formed;
  const { recovery } = parts.backend;
  const signing = behaviour.signing(clock);
  const signer = new UsageSigner({ gate, signing, ...context });
  const hooks = behaviour.termHooks({ signer, usage, administer: (request) => admin.run(request, self), ...context });
  const losses = new LostEntriesCheck({
    usage,
    lastOwnRecord: async () => (joined.isContinued ? usage?.lastBeforeRun() : undefined),
    recover: () => term.recover('rollback'),
    suspensions: cluster.suspensions,
    ...context,
  });
  receipts.reportTo((mark) => losses.shown(mark));
  const term: LeadershipTerm = composeTerm(context, {
    activeClock,
    endingAges,
    borrows,
    rivals,
    versions,
    isNew,
    recovery,
    losses,
    hooks,
    sessionHooks: behaviour.sessionHooks(context),
  });
  const directory = new DirectorySync(context);
  const yieldEnding = new YieldEnding({ rivals, recover: () => term.recover('rivalGone'), ...context });
  const admin = composeMemberAdmin(server, context, {
    failback,
    states,
    borrows,
    term,
    signer,
    directory,
    yieldEnding,
  });

  const { checkForOlderCopy, detectors } = watchDataDirectory(context, joined, parts);
  const noticeLog = new LicenseNoticeLog(context);
  const disk = new DiskWatch({ activeClock, ...context });
  const slowestDisk = new SlowestDisk(context, disk);
  const readiness = new Readiness(context, disk);
  const logFiles = new LogFilesWatch({ store: options.store, ...context });
  const sweeper = new AcknowledgementSweeper({ reports, demand, ...context });
  const refusedLeaps = new RefusedLeapRecorder(context);
  const awaitsUpgrade = options.holdUpgrade === true || supportedVersion(options) < ledgerVersions.max;
  const tasks = behaviour.chooseTasks({
    // A server that starts during an upgrade has to raise the ledger version later.
    essential: () => [
      members,
      timeKeeper,
      term,
      signer,
      localActions,
      sweeper,
      losses,
      ...(awaitsUpgrade ? [versions] : []),
    ],
    all: () => [
      failback,
      states,
      versions,
      new SettingsUpdater(context),
      duplicates,
      members,
      timeKeeper,
      term,
      signer,
      directory,
      localActions,
      logFiles,
      noticeLog,
      disk,
      slowestDisk,
      readiness,
      sweeper,
      new IncidentRecorder(context),
      refusedLeaps,
      new EndingAgeExchange({ endingAges, onOlder: (grant) => term.sessions?.endingAged(grant), ...context }),
      losses,
      yieldEnding,
      ...detectors,
    ],
  });
  const member = {
    ...context,
    ...cluster,
    term,
    losses,
    admin,
    signer,
    directory,
    commits,
    disk,
    slowestDisk,
    logFiles,
    readiness,
    refusedLeaps,
    checkForOlderCopy,
    tasks,
  };
  followConsensus(server, member, parts);
  return member;
}
