import { DirectorySync } from '../../admin/directory/directory-sync.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { AcknowledgementSweeper } from '../../observe/status/acknowledgement-sweeper.ts';
import { DiskWatch } from '../../observe/watchers/disk-watch.ts';
import { LicenseNoticeLog } from '../../observe/watchers/license-notice-log.ts';
import { Readiness } from '../../observe/watchers/readiness.ts';
import { ActiveClock } from '../../sessions/active-clock.ts';
import { BorrowService } from '../../sessions/borrow-service.ts';
import { LeadershipTerm } from '../../sessions/leadership-term.ts';
import { UsageRecorder } from '../../usage/usage-recorder.ts';
import { UsageSigner } from '../../usage/usage-signer.ts';
import type { JoinedLog } from '../log-backend/log-backend.ts';
import { composeAdmin, composeMemberAdmin } from './admin-room.ts';
import { composeCluster, composeMemberCluster } from './cluster-room.ts';
import type { ComposedServer, Member, RoomParts, ServerParts } from './components.ts';
import { composeEdge, isOverloaded } from './edge-room.ts';
import { composeObserve, factsOf } from './observe-room.ts';
import { composeConsensus, composeStateMachine, followConsensus, watchDataDirectory } from './replicated-log.ts';

/** Creates the components that a server has from its start, room by room. Nothing is dialled, read or written yet. */
export function composeServer(parts: ServerParts): ComposedServer {
  const { options, supervisor } = parts;
  const context = composeCluster(parts, {
    facts: () => factsOf(server, supervisor),
    isOverloaded: () => isOverloaded(server, supervisor),
    rivalWatch: () => server.member?.rivals,
  });
  const usage = options.usage && new UsageRecorder({ ...context, usage: options.usage });
  const room: RoomParts = { ...parts, context, usage, server: () => server };
  const observe = composeObserve(room);
  const admin = composeAdmin(room);
  const edge = composeEdge(room, { ...context, ...observe, ...admin });
  const server: ComposedServer = {
    ...context,
    ...observe,
    ...admin,
    ...edge,
    usage,
    stateMachine: composeStateMachine(room),
    activeClock: new ActiveClock(options.runtime, options.settings.marginMs, context.isOverloaded),
    member: undefined,
  };
  return server;
}

/** Creates the components that a server has as a member of its triad. It takes no part before `consensus.start`. */
export function composeMember(server: ComposedServer, joined: JoinedLog, parts: ServerParts): Member {
  const { activeClock, localActions, rollbacks, usage, logRules } = server;
  const { consensus, gate, propose } = composeConsensus(server, joined);
  const context: MemberContext = { ...server, consensus, propose, isHalted: () => states.isHalted || rivals.isHalted };
  const cluster = composeMemberCluster(context, parts);
  const { failback, states, versions, rivals, duplicates, members } = cluster;
  const borrows = new BorrowService(context);
  const term = new LeadershipTerm({
    ...context,
    activeClock,
    borrows,
    rivals,
    isNew: joined.formed.isNew,
    recovery: parts.backend.recovery,
    versionKnownByAll: () => versions.knownByAll(logRules.versionWaitMs.initial),
  });
  const signer = new UsageSigner({ ...context, gate });
  const directory = new DirectorySync(context);
  const admin = composeMemberAdmin(server, { ...context, failback, states, borrows, term, signer, directory });
  if (joined.isContinued && usage !== undefined) usage.onFound = (mark) => rollbacks.expect('usage', mark);

  const { checkForOlderCopy, detectors } = watchDataDirectory(context, joined, parts);
  const noticeLog = new LicenseNoticeLog(context);
  const disk = new DiskWatch(context);
  const readiness = new Readiness(context, disk);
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
    new AcknowledgementSweeper({ ...server, propose }),
    rollbacks,
    ...detectors,
  ];
  const member = { ...context, ...cluster, term, admin, signer, directory, disk, readiness, checkForOlderCopy, tasks };
  followConsensus(server, member);
  return member;
}
