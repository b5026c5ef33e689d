// Collects what one server knows into the input of `nextSteps`.

import { lastingYieldVersion } from '@lic/core/internal/ledger';
import type { PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import {
  type InstanceSituation,
  oneInstance,
  type ServerSituation,
  serverSituationOf,
  type TriadSituation,
} from '@lic/protocol/internal';
import { isNetworkFailure } from '../../cluster/peers/link-failure.ts';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';
import type { TriadPeers } from '../../cluster/peers/triad-peers.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ServerStatus } from '../../cluster/replica/server-status.ts';
import { joinedMembers } from '../../cluster/rivals/instance-members.ts';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';
import type { Survey } from './server-survey.ts';

export interface TriadSituationParts extends Pick<ServerContext, 'runtime' | 'timing' | 'sightings'> {
  readonly logRules: Pick<ServerContext['logRules'], 'isLogShared'>;
  readonly ledger: Pick<ServerContext['ledger'], 'summary' | 'longestHoldMs'>;
  readonly peers: Pick<TriadPeers, 'self' | 'isHeard' | 'failureOf'>;
  readonly status: Pick<ServerStatus, 'consensus'>;
  readonly roster: Pick<PeerRoster, 'servers' | 'voters'>;
}

/** An instance with its voters, which decide whether it can still have a leader. */
interface VotingInstance extends InstanceSituation {
  readonly voters: readonly string[];
}

/** A server counts as running for this many rounds after a meeting. There is one at least every 10 rounds. */
const recentRounds = 50;

/** Undefined on a shared log, where the next steps don't apply. */
export function triadSituationOf(parts: TriadSituationParts, survey: Survey): TriadSituation | undefined {
  const { peers, roster, logRules } = parts;
  const self = roster.servers.find(({ id }) => id === peers.self);
  if (logRules.isLogShared) return undefined;
  const history = survey.history?.situation;
  // A server that is being replaced has no name in the license, and can't join another instance.
  if (self === undefined) return { ...oneInstance(survey.rows.map(serverSituationOf)), self: '', history };
  const own = ownInstance(parts, survey);
  const others = otherInstances(parts, own);
  const all = [own, ...others];
  return {
    self: self.name,
    servers: survey.rows.map((row) => ({
      ...serverSituationOf(row),
      ...silenceOf(parts, survey, row),
      cutFrom: cutFrom(parts, survey, row),
    })),
    own: withoutLostLeader(own, all),
    others: others.map((one) => withoutLostLeader(one, all)),
    history,
  };
}

function ownInstance(parts: TriadSituationParts, { gathered }: Survey): VotingInstance {
  const { ledger, peers, roster } = parts;
  const { recoveredAtMs } = ledger.summary();
  const running = namesWhere(roster.servers, ({ id }) => gathered.has(id) || peers.isHeard(id));
  return {
    seen: running,
    running,
    serving: namesWhere(roster.servers, ({ id }) => ['in-control', 'standby'].includes(gathered.get(id)?.state ?? '')),
    members: namesWhere(roster.servers, ({ id }) => !hasMissedBeginning(parts, id)),
    voters: namesWhere(roster.servers, ({ id }) => roster.voters.includes(id)),
    recoveredAtMs,
    yielding: ownYielding(parts),
  };
}

function ownYielding({ ledger, peers, roster }: TriadSituationParts): InstanceSituation['yielding'] {
  const { isYielding, rivals } = ledger.summary();
  const haveAllRejoined = rivals.length > 0 && rivals.every(({ hasRejoined }) => hasRejoined);
  if (!isYielding || haveAllRejoined) return undefined;
  // No rejoin will follow if a server was replaced, or if its key is in this instance already: the server has lost its
  // data, this instance was restored on it, or the rival is a copy.
  const isOutside = (key: PeerId): boolean =>
    roster.servers.some(({ id }) => id === key) && key !== peers.self && !peers.isHeard(key);
  const canRejoin = rivals.every(({ server, hasRejoined }) => hasRejoined || isOutside(server));
  return { waitMs: ledger.longestHoldMs(), endsByRejoin: rivals.length > 0 && canRejoin };
}

/** Whether the instance was recovered or formed without this server, which may then have data of an earlier one. */
function hasMissedBeginning({ ledger, status }: TriadSituationParts, id: PeerId): boolean {
  const consensus = status.consensus?.status();
  if (consensus === undefined || joinedMembers(consensus).includes(id)) return false;
  // A replacement has not joined either, but its placeholder has no vote.
  const wasAbsentAtForming = consensus.members.some(
    (member) => member.id === id && member.voter && member.incarnation === absentIncarnation,
  );
  return wasAbsentAtForming || ledger.summary().recoveredAtMs !== null;
}

function otherInstances(parts: TriadSituationParts, own: InstanceSituation): readonly VotingInstance[] {
  const { roster, sightings } = parts;
  const byInstance = new Map<string, PeerEndpoint[]>();
  for (const server of roster.servers) {
    const instance = own.running.includes(server.name) ? undefined : sightings.last(server.id)?.instance;
    if (instance !== undefined) byInstance.set(instance, [...(byInstance.get(instance) ?? []), server]);
  }
  return [...byInstance.values()].map((seen) => otherInstance(parts, seen));
}

function otherInstance(parts: TriadSituationParts, seen: readonly PeerEndpoint[]): VotingInstance {
  const { runtime, timing, roster, sightings } = parts;
  const sinceMs = runtime.monotonic() - recentRounds * timing.roundMs;
  const recent = ({ id }: PeerEndpoint) => sightings.since(id, sinceMs);
  const priorities = [...seen.map(recent), ...seen.map(({ id }) => sightings.last(id))].map((one) => one?.priority);
  const priority = priorities.find((one) => one !== undefined);
  // Only a leader names the servers of its instance.
  const ranks = seen.map(({ rank }) => rank);
  const { members = ranks, voters = ranks } = priority ?? {};
  return {
    seen: seen.map(({ name }) => name),
    running: namesWhere(seen, (server) => recent(server) !== undefined),
    serving: namesWhere(seen, (server) => recent(server)?.priority !== undefined),
    members: namesWhere(roster.servers, ({ rank }) => members.includes(rank)),
    voters: namesWhere(roster.servers, ({ rank }) => voters.includes(rank)),
    recoveredAtMs: priority?.recovery?.atMs ?? null,
    yielding:
      priority?.isYielding === true
        ? { waitMs: priority.quietMs, endsByRejoin: (priority.ledgerVersion ?? 0) >= lastingYieldVersion }
        : undefined,
  };
}

/** For some seconds after a server has left, its former instance still seems to have a leader. */
function withoutLostLeader(instance: VotingInstance, all: readonly InstanceSituation[]): InstanceSituation {
  const { voters } = instance;
  const hasLeft = (name: string): boolean => all.some((one) => one !== instance && one.seen.includes(name));
  const gone = voters.filter(hasLeft).length;
  return gone > 0 && 2 * gone >= voters.length ? { ...instance, serving: [] } : instance;
}

/** Why an unreachable server can't be reached, as far as that changes the next steps. */
function silenceOf(
  { peers, roster, sightings }: TriadSituationParts,
  { gathered, earlierFailures }: Survey,
  { name, state }: Survey['rows'][number],
): Pick<ServerSituation, 'heardBy' | 'hasLinkFault'> {
  const id = roster.servers.find((server) => server.name === name)?.id;
  const reason = id === undefined || state !== 'unreachable' ? undefined : peers.failureOf(id)?.reason;
  if (id === undefined || reason === undefined) return {};
  // The handshake with a server of another instance always fails, and that failure stays until the next dial.
  if (!isNetworkFailure(reason)) return { hasLinkFault: sightings.last(id) === undefined };
  // Another server may have answered before it could notice that this one has just died.
  if (earlierFailures.get(id) === undefined) return {};
  const witness = roster.servers.find((server) => gathered.get(server.id)?.heard.includes(id));
  return { heardBy: witness?.name };
}

/** The servers that one can't reach. The own instance's servers say so in their facts, and another's leader in its offers. */
function cutFrom(parts: TriadSituationParts, { gathered }: Survey, { rank }: Survey['rows'][number]): string[] {
  const { roster, sightings } = parts;
  const id = roster.servers.find((server) => server.rank === rank)?.id;
  if (id === undefined) return [];
  const failed = gathered.get(id)?.unlinked.filter(({ failure }) => isNetworkFailure(failure?.reason)) ?? [];
  const priority = sightings.last(id)?.priority;
  const offered = priority?.rank === rank ? (priority.cutFrom ?? []) : [];
  return namesWhere(
    roster.servers,
    (other) => failed.some(({ peer }) => peer === other.id) || offered.includes(other.rank),
  );
}

function namesWhere(servers: readonly PeerEndpoint[], isWanted: (server: PeerEndpoint) => boolean): string[] {
  return servers.filter(isWanted).map(({ name }) => name);
}
