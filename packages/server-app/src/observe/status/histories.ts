import { decodeCommand } from '@lic/core';
import type { PeerId } from '@lic/interfaces';
import { commandWord, type Notice, notice } from '@lic/protocol';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';

/** A server of the license, with its facts if it answers. */
export interface ServerWithFacts {
  readonly id: PeerId;
  readonly name: string;
  readonly facts: Pick<ServerFacts, 'state' | 'history'> | undefined;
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

/** The notice for servers that were restored from older copies, if an administrator has to act (M3 Lost disks). */
export function historyNotice(servers: readonly ServerWithFacts[]): Notice | undefined {
  return twoHistories(servers) ?? unelectedNewest(servers);
}

function twoHistories(servers: readonly ServerWithFacts[]): Notice | undefined {
  const sideAgainst = ({ facts }: ServerWithFacts): ServerWithFacts[] =>
    servers.filter(({ id }) => facts?.history?.others.some((other) => other.id === id));
  const one = servers.map(sideAgainst).find((side) => side.length > 0);
  const other = one && sideAgainst(one[0]!);
  // The second server learns of the difference a moment after the first.
  if (one === undefined || other === undefined || other.length === 0) return undefined;
  const sides = [one, other].sort((a, b) => a.length - b.length);
  const sharedIndex = Math.min(...one.flatMap(({ facts }) => facts?.history?.others.map((o) => o.sharedIndex) ?? []));
  const text = `The servers have two histories since log entry ${sharedIndex}, so seats may be granted twice.`;
  const ways = sides.map((side, at) => {
    const way =
      side.length === 1
        ? `\`lic recover ${commandWord(namesOf(side))}\``
        : `\`lic repair ${commandWord(namesOf(sides[1 - at]!))}\`, and then \`lic recover --rolled-back\``;
    return `To keep the history of ${namesOf(side)}, run ${way}.`;
  });
  return notice('TWO_HISTORIES', [text, ...sides.map((side) => describe(side, sharedIndex))].join(' '), {
    advice: `Choose one; the other is kept as a copy. ${ways.join(' ')}`,
  });
}

function describe(side: readonly ServerWithFacts[], sharedIndex: number): string {
  const newest = (field: 'lastIndex' | 'lastChangeMs'): number =>
    Math.max(0, ...side.map(({ facts }) => facts?.history?.[field] ?? 0));
  const count = newest('lastIndex') - sharedIndex;
  const when = new Date(newest('lastChangeMs')).toISOString().slice(0, 19).replace('T', ' ');
  const isServing = side.some(({ facts }) => facts?.state === 'in-control');
  const entries = `${count} more ${count === 1 ? 'entry' : 'entries'}, up to ${when} UTC in license time`;
  return `The history of ${namesOf(side)} has ${entries}${isServing ? ', and is in use' : ''}.`;
}

function namesOf(side: readonly ServerWithFacts[]): string {
  return side.map(({ name }) => name).join(' and ');
}

/** The server with the newest data can't be elected, and all others wait for it or have no vote. */
function unelectedNewest(servers: readonly ServerWithFacts[]): Notice | undefined {
  const newest = servers.find(({ id }) => {
    const others = servers.filter((other) => other.id !== id).map(({ facts }) => facts);
    const waiting = others.filter((facts) => facts?.history?.newer.includes(id));
    return waiting.length > 0 && others.every((facts) => waiting.includes(facts) || facts?.state === 'learner');
  });
  if (newest === undefined) return undefined;
  const { name } = newest;
  return notice(
    'NO_QUORUM',
    `Only ${name} has the current data, and it can't be elected. The others have older copies.`,
    {
      advice: `Continue from ${name} with \`lic recover ${commandWord(name)}\`.`,
    },
  );
}
