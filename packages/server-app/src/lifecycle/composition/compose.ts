import { DirectorySync } from '../../admin/directory/directory-sync.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { AcknowledgementSweeper } from '../../observe/status/acknowledgement-sweeper.ts';
import { DiskWatch } from '../../observe/watchers/disk-watch.ts';
import { IncidentRecorder } from '../../observe/watchers/incident-recorder.ts';
import { LicenseNoticeLog } from '../../observe/watchers/license-notice-log.ts';
import { Readiness } from '../../observe/watchers/readiness.ts';
import { ActiveClock } from '../../sessions/active-clock.ts';
import { BorrowService } from '../../sessions/borrow-service.ts';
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
  const { options, supervisor } = parts;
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
    usage,
    stateMachine: composeStateMachine(layerParts),
    activeClock: new ActiveClock(options.runtime, options.settings.marginMs, context.isOverloaded),
    member: undefined,
  };
  return server;
}

/** Creates the components that a server has as a member of its triad. It takes no part before `consensus.start`. */
export function composeMember(server: ComposedServer, joined: JoinedLog, parts: ServerParts): Member {
  const { activeClock, localActions, rollbacks, usage, reports, demand } = server;
  const { consensus, gate, propose } = composeConsensus(server, joined);
  const context: MemberContext = { ...server, consensus, propose, isHalted: () => states.isHalted || rivals.isHalted };
  const { options, runtime, logger, timing, logRules, self, ledger, license, peers, calls, clock, status } = context;
  const cluster = composeMemberCluster(context, parts);
  const { failback, states, versions, rivals, duplicates, members } = cluster;
  const borrows = new BorrowService({ options, logRules, ledger, peers, propose });
  const { isNew } = joined.formed;
  const { recovery } = parts.backend;
  const term = composeTerm(context, { activeClock, borrows, rivals, versions, isNew, recovery });
  const signer = new UsageSigner({ options, runtime, logger, ledger, clock, status, consensus, propose, gate });
  const directory = new DirectorySync({ options, runtime, logger, ledger, status, propose });
  const admin = composeMemberAdmin(server, context, { failback, states, borrows, term, signer, directory });
  if (joined.isContinued && usage !== undefined) usage.onFound = (mark) => rollbacks.expect('usage', mark);

  const { checkForOlderCopy, detectors } = watchDataDirectory(context, joined, parts);
  const noticeLog = new LicenseNoticeLog({ options, runtime, logger, timing, ledger, license, clock, consensus });
  const disk = new DiskWatch({ options, runtime, timing, consensus, activeClock });
  const readiness = new Readiness({ runtime, timing, status, consensus }, disk);
  const tasks = [
    failback,
    states,
    versions,
    duplicates,
    members,
    term,
    signer,
    directory,
    localActions,
    noticeLog,
    disk,
    readiness,
    new AcknowledgementSweeper({ runtime, logger, ledger, status, propose, reports, demand }),
    new IncidentRecorder({ options, runtime, logger, self, ledger, calls, status, propose }),
    rollbacks,
    ...detectors,
  ];
  const member = { ...context, ...cluster, term, admin, signer, directory, disk, readiness, checkForOlderCopy, tasks };
  followConsensus(server, member);
  return member;
}
