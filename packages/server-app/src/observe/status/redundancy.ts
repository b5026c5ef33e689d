import type { ConsensusPeerStatus, ConsensusTiming, PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { noticeAt } from '@lic/protocol/internal';
import { caughtUpEntriesMax } from '../../cluster/leadership/failback.ts';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';
import { longPauseNotices, slowFailoverNotices, type TriadSpeed } from './failover-time.ts';
import { linkDownNotice } from './link-notices.ts';
import { largeMessageNotices, type NamedPath, unreachableNotices } from './path-notices.ts';
import type { KnownServer } from './report-notices.ts';

/** The inputs of {@link redundancyOf}. */
export interface TriadFacts {
  readonly roster: Pick<PeerRoster, 'servers' | 'memberOf' | 'voters'>;
  /** The servers that have answered. */
  readonly gathered: ReadonlyMap<PeerId, KnownServer>;
  readonly paths: readonly NamedPath[];
  readonly timing: ConsensusTiming;
  /** What the leader had applied before it asked the others; 0 without a leader. */
  readonly leaderIndex: number;
  /** What the leader knows of its standbys; empty without a leader. */
  readonly followers: readonly Pick<ConsensusPeerStatus, 'id' | 'hasMatchedTerm'>[];
  /** With a shared log, servers need no links to elect a leader. */
  readonly isLogShared: boolean;
}

/**
 * Decides whether the triad would survive the loss of any one server (guarantee F8 In sync). The
 * notices give the reasons that neither a server's state nor its own notices show.
 */
export function redundancyOf(facts: TriadFacts): { readonly isDegraded: boolean; readonly notices: readonly Notice[] } {
  const { roster, gathered, paths, leaderIndex, followers, isLogShared } = facts;
  const { servers } = roster;
  const lagging = servers.flatMap(({ id, name }) => {
    const isUnmatched = followers.some((one) => one.id === id && one.hasMatchedTerm === false);
    return lagNotices(gathered.get(id), leaderIndex, isUnmatched).map((one) => noticeAt(name, one));
  });
  const unlinked = servers.flatMap((server, at) =>
    servers.slice(at + 1).flatMap((other) => linkNotices(server, other, gathered)),
  );
  // Before the configuration is known every server counts as a voter.
  const isFit = ({ id }: PeerEndpoint): boolean =>
    takesPart(gathered.get(id)) && (roster.memberOf(id) ?? 'voter') === 'voter';
  // A server that is being replaced counts in the quorum until it has left, and may be down.
  const hasOtherVoters = roster.voters.some((voter) => servers.every(({ id }) => id !== voter));
  const speed = speedOf(facts);
  // A single server has no failover, and with a shared log, that log's speed decides how long one takes.
  const slow = isLogShared || servers.length === 1 ? [] : slowFailoverNotices(speed);
  // A server with a closed address has that notice already.
  const closed = servers.filter(({ id }) => (gathered.get(id)?.closed.length ?? 0) > 0).map(({ name }) => name);
  const faults = [...lagging, ...unreachableNotices(paths.filter(({ to }) => !closed.includes(to))), ...slow];
  const linkFaults = [...unlinked, ...largeMessageNotices(paths)];
  const isDegraded =
    !servers.every(isFit) || hasOtherVoters || faults.length > 0 || (linkFaults.length > 0 && !isLogShared);
  const mayBePaused = slow.length === 0 && (isDegraded || leaderIndex === 0);
  return { isDegraded, notices: [...faults, ...linkFaults, ...(mayBePaused ? longPauseNotices(speed) : [])] };
}

function speedOf({ roster, gathered, paths, timing }: TriadFacts): TriadSpeed {
  const servers = roster.servers.map(({ id, name }) => {
    const known = gathered.get(id);
    return { name, writeMs: known?.writeMs, pauses: known?.pauses };
  });
  return { timing, servers, paths };
}

/** Whether a server is the leader or could take over, and could be connected to again after a restart. */
function takesPart(server: KnownServer | undefined): boolean {
  if (server === undefined || (server.state !== 'in-control' && server.state !== 'standby')) return false;
  if (server.noticeDetails.some(({ code }) => code === 'LOG_FILES_LOST' || code === 'COMMITS_STALLED')) return false;
  const isDiskSlow = server.noticeDetails.some(({ code }) => code === 'DISK_SLOW');
  const isConnectable = server.closed.length === 0 && server.refusal === undefined && server.isLockedOut !== true;
  return server.trouble === null && !isDiskSlow && isConnectable;
}

/** Why a standby could not acknowledge the leader's next entry immediately. */
function lagNotices(server: KnownServer | undefined, leaderIndex: number, isUnmatched: boolean): readonly Notice[] {
  if (server?.state !== 'standby') return [];
  if (server.isConfirmed === false)
    return [
      notice(
        'SERVER_JOINING',
        "The server has started, but can't vote until the other servers have confirmed that its log is not stale.",
      ),
    ];
  const entries = leaderIndex - server.lastApplied;
  if (entries > caughtUpEntriesMax) return [notice('SERVER_BEHIND', `The server is ${entries} log entries behind.`)];
  // A server's own index says nothing about whose entries it has. A full or slow disk has a notice of its own.
  if (!isUnmatched || !takesPart(server)) return [];
  return [notice('SERVER_BEHIND', 'The server has not acknowledged any entry from the leader in the current term.')];
}

/** One notice for a pair of servers, or one for each wrong address. */
function linkNotices(a: PeerEndpoint, b: PeerEndpoint, gathered: TriadFacts['gathered']): readonly Notice[] {
  if (!gathered.has(a.id) || !gathered.has(b.id)) return [];
  const seenBy = (server: PeerEndpoint, other: PeerEndpoint) =>
    (gathered.get(server.id)?.unlinked ?? [])
      .filter(({ peer }) => peer === other.id)
      .map(({ failure }) => ({ failure, notice: noticeAt(server.name, linkDownNotice(other.name, failure)) }));
  const seen = [...seenBy(a, b), ...seenBy(b, a)];
  const misdirected = seen.filter(({ failure }) => failure?.reason === 'wrong-server');
  return (misdirected.length > 0 ? misdirected : seen.slice(0, 1)).map((one) => one.notice);
}
