import { ledgerVersions } from '@lic/core';
import { DirectorySync } from '../../admin/directory/directory-sync.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { AcknowledgementSweeper } from '../../observe/status/acknowledgement-sweeper.ts';
import { DiskWatch } from '../../observe/watchers/disk-watch.ts';
import { IncidentRecorder } from '../../observe/watchers/incident-recorder.ts';
import { LicenseNoticeLog } from '../../observe/watchers/license-notice-log.ts';
import { LogFilesWatch } from '../../observe/watchers/log-files-watch.ts';
import { Readiness } from '../../observe/watchers/readiness.ts';
import { SlowestDisk } from '../../observe/watchers/slowest-disk.ts';
import { BorrowService } from '../../sessions/borrows/borrow-service.ts';
import { ActiveClock } from '../../sessions/holds/active-clock.ts';
import type { LeadershipTerm } from '../../sessions/leadership-term.ts';
import { UsageRecorder } from '../../usage/usage-recorder.ts';
import { UsageSigner } from '../../usage/usage-signer.ts';
import type { JoinedLog } from '../log-backend/log-backend.ts';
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
  });
  const { runtime, logger, self, ledger, roster, calls } = context;
  const usage =
    options.usage && new UsageRecorder({ runtime, logger, self, ledger, roster, calls, usage: options.usage });
  const layerParts: LayerParts = { ...parts, context, usage, server: () => server };
  const observe = composeObserve(layerParts);
  const admin = composeAdmin(layerParts);
  const edge = composeEdge(layerParts, observe, admin);
  const server: ComposedServer = {
    ...context,
    ...observe,
    ...admin,
    ...edge,
    behaviour,
    usage,
    stateMachine: composeStateMachine(layerParts),
    activeClock: new ActiveClock(
      options.runtime,
      options.settings.marginMs,
      context.isOverloaded,
      behaviour.stallPollMs,
    ),
    member: undefined,
  };
  return server;
}

/** Creates the components that a server has as a member of its triad. It takes no part before `consensus.start`. */
export function composeMember(server: ComposedServer, joined: JoinedLog, parts: ServerParts): Member {
  const { behaviour, activeClock, localActions, rollbacks, usage, reports, demand } = server;
  const { consensus, gate, propose } = composeConsensus(server, joined);
  const context: MemberContext = { ...server, consensus, propose, isHalted: () => states.isHalted || rivals.isHalted };
  const { options, runtime, logger, timing, logRules, self, ledger, license, signerGuard } = context;
  const { peers, calls, clock, status } = context;
  const isAwaitingHolders = (): boolean => term.sessions?.returnEstimate.isAwaitingHolders === true;
  const cluster = composeMemberCluster(context, parts, isAwaitingHolders);
  const { failback, states, versions, rivals, duplicates, members } = cluster;
  const borrows = new BorrowService({ options, logRules, ledger, peers, propose });
  const { isNew } = joined.formed;
  const { recovery } = parts.backend;
  const signing = behaviour.signing(clock);
  const signer = new UsageSigner({
    options,
    runtime,
    logger,
    ledger,
    clock,
    status,
    consensus,
    propose,
    gate,
    signing,
  });
  const hooks = behaviour.termHooks({
    options,
    runtime,
    self,
    logRules,
    ledger,
    license,
    signerGuard,
    clock,
    propose,
    signer,
    usage,
    administer: (request) => admin.run(request, self),
  });
  const recover = (): Promise<void> => term.recover();
  const losses = logRules.canLoseEntriesUnnoticed
    ? behaviour.createLossCheck?.({ runtime, logger, timing, ledger, peers, calls, status, usage, recover })
    : undefined;
  const term: LeadershipTerm = composeTerm(context, {
    activeClock,
    borrows,
    rivals,
    versions,
    isNew,
    recovery,
    losses,
    hooks,
    sessionHooks: behaviour.sessionHooks(context),
  });
  const directory = new DirectorySync({ options, runtime, logger, ledger, status, propose });
  const admin = composeMemberAdmin(server, context, { failback, states, borrows, term, signer, directory });
  if (joined.isContinued && usage !== undefined) usage.onFound = (mark) => rollbacks.expect('usage', mark);

  const { checkForOlderCopy, detectors } = watchDataDirectory(context, joined, parts);
  const noticeLog = new LicenseNoticeLog({ options, runtime, logger, timing, ledger, license, clock, consensus });
  const disk = new DiskWatch({ options, runtime, timing, consensus, activeClock });
  const slowestDisk = new SlowestDisk({ runtime, timing, peers: context.peers, calls }, disk);
  const readiness = new Readiness({ runtime, timing, status, consensus }, disk);
  const logFiles = new LogFilesWatch({ runtime, logger, store: options.store });
  const sweeper = new AcknowledgementSweeper({ runtime, logger, ledger, status, propose, reports, demand });
  const awaitsUpgrade = (options.ledgerVersions ?? ledgerVersions).max < ledgerVersions.max;
  const tasks = behaviour.chooseTasks({
    // A server that starts during an upgrade has to raise the ledger version later.
    essential: () => [members, term, signer, localActions, sweeper, rollbacks, ...(awaitsUpgrade ? [versions] : [])],
    all: () => [
      failback,
      states,
      versions,
      duplicates,
      members,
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
      new IncidentRecorder({ options, runtime, logger, self, ledger, calls, status, propose }),
      rollbacks,
      ...detectors,
      ...(losses ? [losses] : []),
    ],
  });
  const member = {
    ...context,
    ...cluster,
    term,
    admin,
    signer,
    directory,
    disk,
    slowestDisk,
    logFiles,
    readiness,
    checkForOlderCopy,
    tasks,
  };
  followConsensus(server, member);
  return member;
}
