import { decodeCommand } from '@lic/core/internal/ledger';
import type { PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { type HistorySituation, nextSteps, oneInstance, stepsText } from '@lic/protocol/internal';
import { pluralForm } from '@lic/runtime/internal/text';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';

/** A server of the license, with its facts if it answers. */
export interface ServerWithFacts {
  readonly id: PeerId;
  readonly name: string;
  readonly facts: Pick<ServerFacts, 'state' | 'history' | 'noticeDetails'> | undefined;
}

/** This server's facts about its history. Undefined while no peer's history stands in its way. */
export function historyFacts({ status, ledger }: Pick<ServerContext, 'status' | 'ledger'>): ServerFacts['history'] {
  const { histories, lastIndex = 0 } = status.consensus?.status() ?? {};
  if (histories === undefined) return undefined;
  return {
    lastIndex,
    lastChangeMs: Math.max(ledger.summary().licenseTimeMs, timeOf(status.consensus?.unappliedCommands?.()?.at(-1))),
    others: histories.flatMap((one) =>
      one.relation === 'other' ? [{ id: one.id, sharedIndex: one.sharedIndex }] : [],
    ),
    newer: histories.flatMap(({ id, relation }) => (relation === 'newer' ? [id] : [])),
  };
}

/** The time of an encoded command; 0 if there is none, or if a later version has written it. */
function timeOf(command: Uint8Array | undefined): number {
  try {
    return command === undefined ? 0 : decodeCommand(command).at;
  } catch {
    return 0;
  }
}

/** Logs that differ in a way that an administrator has to settle. */
export interface Histories {
  readonly situation: HistorySituation;
  /** Undefined if a server has raised the notice itself. */
  readonly notice: Notice | undefined;
}

/** Finds the servers that were restored from older copies, if an administrator has to act (M3 Lost disks). */
export function findHistories(servers: readonly ServerWithFacts[]): Histories | undefined {
  return twoHistories(servers) ?? unelectedNewest(servers) ?? refusedLeader(servers);
}

function twoHistories(servers: readonly ServerWithFacts[]): Histories | undefined {
  const sideAgainst = ({ facts }: ServerWithFacts): ServerWithFacts[] =>
    servers.filter(({ id }) => facts?.history?.others.some((other) => other.id === id));
  const one = servers.map(sideAgainst).find((side) => side.length > 0);
  const other = one && sideAgainst(one[0]!);
  // The second server learns of the difference a moment after the first.
  if (one === undefined || other === undefined || other.length === 0) return undefined;
  const sides = [one, other].sort((a, b) => a.length - b.length);
  const sharedIndex = Math.min(...one.flatMap(({ facts }) => facts?.history?.others.map((o) => o.sharedIndex) ?? []));
  const text = `The servers' logs diverged after entry ${sharedIndex}, so seats may be granted twice.`;
  // A server in control has a quorum, also if its standby is of a release that compares no histories.
  const known = sides.map((side) => ({
    names: side.map(({ name }) => name),
    hasQuorum: side.length > 1 || isServing(side),
  }));
  return {
    situation: { kind: 'diverged', sides: known },
    notice: notice('TWO_HISTORIES', [text, ...sides.map((side) => describe(side, sharedIndex))].join(' ')),
  };
}

function refusedLeader(servers: readonly ServerWithFacts[]): Histories | undefined {
  const refusing = servers.find(({ facts }) => facts?.noticeDetails.some(({ code }) => code === 'NOT_FOLLOWING'));
  if (refusing === undefined) return undefined;
  const others = servers.filter((server) => server !== refusing).map(({ name }) => name);
  return { situation: oneAgainstQuorum(refusing.name, others), notice: undefined };
}

function oneAgainstQuorum(one: string, quorum: readonly string[]): HistorySituation {
  const sides = [
    { names: [one], hasQuorum: false },
    { names: quorum, hasQuorum: true },
  ];
  return { kind: 'diverged', sides };
}

/**
 * The notice of a server that drops its leader's entries. The server raises it itself, because the leader may not know
 * of the difference, or be of a release that compares no histories.
 */
export function notFollowingNotices({
  status,
  roster,
  peers,
}: Pick<ServerContext, 'status' | 'roster' | 'peers'>): readonly Notice[] {
  const leader = status.consensus?.status().localLog?.refusedLeader;
  if (leader === undefined) return [];
  const [own, other] = [roster.nameOf(peers.self), roster.nameOf(leader)];
  const text = `This server is rejecting log entries from ${other}, because ${other} lacks entries that were committed on this server. Seats may be granted twice.`;
  const steps = nextSteps({ ...oneInstance([]), history: oneAgainstQuorum(own, [other]) });
  return [notice('NOT_FOLLOWING', text, { advice: stepsText(steps) })];
}

function isServing(side: readonly ServerWithFacts[]): boolean {
  return side.some(({ facts }) => facts?.state === 'in-control');
}

function describe(side: readonly ServerWithFacts[], sharedIndex: number): string {
  const newest = (field: 'lastIndex' | 'lastChangeMs'): number =>
    Math.max(0, ...side.map(({ facts }) => facts?.history?.[field] ?? 0));
  const count = newest('lastIndex') - sharedIndex;
  const when = new Date(newest('lastChangeMs')).toISOString().slice(0, 19).replace('T', ' ');
  const entries = `${count} more ${pluralForm(count, 'entry', 'entries')}, up to ${when} UTC in license time`;
  return `The history of ${namesOf(side)} has ${entries}${isServing(side) ? ', and is in use' : ''}.`;
}

function namesOf(side: readonly ServerWithFacts[]): string {
  return side.map(({ name }) => name).join(' and ');
}

/** The server with the newest data can't be elected, and all others wait for it or have no vote. */
function unelectedNewest(servers: readonly ServerWithFacts[]): Histories | undefined {
  const newest = servers.find(({ id }) => {
    const others = servers.filter((other) => other.id !== id).map(({ facts }) => facts);
    const waiting = others.filter((facts) => facts?.history?.newer.includes(id));
    return waiting.length > 0 && others.every((facts) => waiting.includes(facts) || facts?.state === 'learner');
  });
  if (newest === undefined) return undefined;
  const { name } = newest;
  const text = `Only ${name} has the current data, but that server can't be elected leader. The other servers have older copies of the data.`;
  return { situation: { kind: 'unelected', newest: name }, notice: notice('NO_QUORUM', text) };
}
