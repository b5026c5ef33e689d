// The advice for servers that belong to different instances (guarantee M9 One instance grants).
import { absentIncarnation, type PeerId } from '@lic/interfaces';
import { commandWord, type Notice } from '@lic/protocol';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ServerStatus } from '../../cluster/replica/server-status.ts';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';

export interface InstanceAdviceParts
  extends Pick<ServerContext, 'runtime' | 'timing' | 'ledger' | 'peers' | 'sightings'> {
  readonly status: Pick<ServerStatus, 'view' | 'consensus'>;
  readonly roster: Pick<PeerRoster, 'servers'>;
}

/** The running servers of one instance. */
export interface Side {
  /** By rank. */
  readonly names: readonly string[];
  readonly hasLeader: boolean;
  /** License time. Only a leader tells the other sides of it, so it is null without one. */
  readonly recoveredAtMs: number | null;
}

/** A server counts as running for this many rounds after a meeting. There is one at least every 10 rounds. */
const recentRounds = 50;

/** Replaces advice that is wrong for a server of another instance, and for one that has missed a recovery. */
export function withInstanceAdvice(parts: InstanceAdviceParts, notices: readonly Notice[]): readonly Notice[] {
  const consensus = parts.status.consensus?.status();
  if (consensus?.localLog === undefined) return notices;
  const { own, others } = sidesOf(parts);
  const choice = others.length === 0 ? undefined : choiceAdvice([own, ...others], parts.roster.servers);
  const adviceOn = (one: Notice): string | undefined => {
    const { code, id, server } = one;
    if (code === 'OTHER_INSTANCE' || code === 'NO_QUORUM' || id.startsWith('LINK_REFUSED/OTHER_INSTANCE/'))
      return choice;
    const lost = code === 'SERVER_LOST' ? parts.roster.servers.find(({ name }) => name === server) : undefined;
    if (lost === undefined) return undefined;
    if (others.some(({ names }) => names.includes(lost.name))) return choice;
    const hasJoined = consensus.members.some(
      (member) => member.id === lost.id && member.incarnation !== absentIncarnation,
    );
    return hasJoined ? undefined : missedRecoveryAdvice(parts, lost, one.advice);
  };
  return notices.map((one) => ({ ...one, advice: adviceOn(one) ?? one.advice }));
}

/**
 * Names the sides, and the commands that keep each side that can be joined. It does not depend on the order of the
 * sides, so all servers give the same advice. Undefined if no side has a leader.
 */
export function choiceAdvice(
  sides: readonly Side[],
  servers: readonly { readonly name: string }[],
): string | undefined {
  const rankOf = ({ names }: Side): number => servers.findIndex(({ name }) => name === names[0]);
  const ordered = sides.toSorted((a, b) => (b.recoveredAtMs ?? 0) - (a.recoveredAtMs ?? 0) || rankOf(a) - rankOf(b));
  const described = ordered.map((side) => {
    const { names, recoveredAtMs } = side;
    // Both sides have a recovery from before they parted.
    const isOwn = recoveredAtMs !== null && sides.every((one) => one === side || one.recoveredAtMs !== recoveredAtMs);
    return `${names.join(' and ')}${isOwn ? ` (recovered at ${timeText(recoveredAtMs)})` : ''}`;
  });
  const choices = ordered
    .filter(({ hasLeader }) => hasLeader)
    .map((kept) => {
      const leaving = ordered.flatMap((side) => (side === kept ? [] : side.names));
      const commands = leaving.map((name) => `${rejoinCommand(name, kept.names[0]!)} on ${name}`);
      return `To keep the data of ${kept.names.join(' and ')}, run ${commands.join(', and then ')}.`;
    });
  if (choices.length === 0) return undefined;
  return `The servers belong to separate instances: ${described.join('; ')}. ${choices.join(' ')} Each command first lists the data that would be lost on that server, and saves a copy of the data.`;
}

function sidesOf(parts: InstanceAdviceParts): { readonly own: Side; readonly others: readonly Side[] } {
  const { runtime, timing, ledger, peers, roster, status, sightings } = parts;
  const sinceMs = runtime.monotonic() - recentRounds * timing.roundMs;
  const isOwn = (id: PeerId): boolean => id === peers.self || peers.isUp(id);
  const others = new Map<string, Side>();
  for (const { id, name } of roster.servers) {
    const sighting = isOwn(id) ? undefined : sightings.since(id, sinceMs);
    if (sighting === undefined) continue;
    const { instance, priority } = sighting;
    const known = others.get(instance);
    others.set(instance, {
      names: [...(known?.names ?? []), name],
      hasLeader: known?.hasLeader === true || priority !== undefined,
      recoveredAtMs: priority?.recovery?.atMs ?? known?.recoveredAtMs ?? null,
    });
  }
  const hasLeader = status.view().leader !== null;
  const names = roster.servers.filter(({ id }) => isOwn(id)).map(({ name }) => name);
  const own = { names, hasLeader, recoveredAtMs: hasLeader ? ledger.summary().recoveredAtMs : null };
  // A server that was replaced has no name in the license.
  return { own, others: names.length === 0 ? [] : [...others.values()] };
}

/** For a server that does not answer, and has never joined this instance. */
function missedRecoveryAdvice(
  { ledger, peers, roster, status }: InstanceAdviceParts,
  lost: { readonly id: PeerId; readonly name: string },
  usual: string,
): string | undefined {
  const { recoveredAtMs } = ledger.summary();
  const kept = roster.servers.find(({ id }) => id === (status.view().leader ?? peers.self));
  if (recoveredAtMs === null || kept === undefined) return undefined;
  const advice = `The triad was recovered at ${timeText(recoveredAtMs)} as a new instance on ${kept.name}, and ${lost.name} has not joined that instance. Start the old servers one at a time, because any two old servers that run at the same time would form a second instance. Once ${lost.name} is running with its old data, run ${rejoinCommand(lost.name, kept.name)} on that server. A server with an empty data directory joins automatically.`;
  // The usual advice for a stopped server is to start it, and nothing else.
  const isStopped = (peers.failureOf(lost.id)?.reason ?? 'refused') === 'refused';
  return isStopped ? advice : `${usual} ${advice}`;
}

function rejoinCommand(server: string, kept: string): string {
  return `\`lic repair ${commandWord(server)} --join ${commandWord(kept)}\``;
}

function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
