// The machines' requests together describe the servers that a customer wants. All functions are pure.

import type { LicenseServer } from '@lic/core';
import { endpointOf } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { type Day, dayOf } from '../input/calendar.ts';
import { rehostDays } from '../issuing/next-servers.ts';
import type { SaleState } from '../issuing/places/sale.ts';
import { addressOf, type Registration, registrationSchema, rollCall, withRegistration } from './registrations.ts';

export const machineSchema = registrationSchema.extend({
  at: z.string(),
  silentRanks: z.array(z.int()).optional(),
  isDeclined: z.boolean().optional(),
  /** Whether the request in `replacedBy` came from another machine, for the same rank. */
  hasRival: z.boolean().optional(),
});

/** A machine that has asked for a place in a license. */
export type Machine = z.infer<typeof machineSchema>;
/** What a machine says about the servers that the customer wants. */
export type Wish = Registration & Pick<Machine, 'silentRanks'>;

/** The one request that a customer's machines make together. */
export interface WantedServers {
  /** The machines that a decision accepts. Those that replace a server are in the order of their files. */
  readonly machines: readonly Machine[];
  /** The addresses of the machines that are expected to ask too. */
  readonly missing: readonly string[];
  /** Whether the license gets another number of servers, so that no file can be issued while a machine is missing. */
  readonly needsAll: boolean;
}

type Licensed = Pick<SaleState, 'head' | 'history'>;

const isReplacement = (wish: Wish, { head }: Licensed): boolean => wish.servers.length === head.servers.length;

/** Whether the last file gives a machine what it has asked for. */
export function isAccepted(wish: Wish, sale: Licensed): boolean {
  return isReplacement(wish, sale) && sale.head.servers.some(({ key }) => key === wish.identity);
}

/** Whether a request has ended, and is kept only to tell its machine so. */
export function hasEnded({ replacedBy, isDeclined }: Machine): boolean {
  return replacedBy !== undefined || isDeclined === true;
}

/**
 * Adds a request, which replaces those with its address, its identity key or its rank. A repeated one returns the same
 * array. One that was replaced throws `REGISTRATION_REPLACED`, so that two waiting machines don't take turns.
 */
export function withMachine(all: readonly Machine[], added: Machine, sale: Licensed): readonly Machine[] {
  const known = all.find(({ run, identity }) => run === added.run && identity === added.identity);
  if (known?.hasRival === true)
    throw new LicError(
      'REGISTRATION_REPLACED',
      `${known.replacedBy} sent a later request to replace the same server. If this is the right machine, run the command again. If both machines are needed, specify a different server with --replaces.`,
    );
  const entered = withRegistration(all, added);
  if (known !== undefined) {
    const isUnchanged = known.silentRanks?.join() === added.silentRanks?.join();
    return isUnchanged ? all : all.map((one) => (one === known ? { ...one, silentRanks: added.silentRanks } : one));
  }
  // Lists for a new triad don't compete by rank, since `rollCall` tells the machines whose lists differ.
  if (!isReplacement(added, sale)) return entered;
  const isRival = (one: Machine): boolean =>
    one !== added && one.rank === added.rank && isReplacement(one, sale) && one.replacedBy === undefined;
  const replacedBy = endpointOf(addressOf(added));
  return entered.map((one) => (isRival(one) ? { ...one, replacedBy, hasRival: true } : one));
}

/**
 * Notes that a server's machine still runs `lic setup`, long after it was accepted. Accepted machines that have found it
 * silent would otherwise wait for its replacement, while it may wait for them. Returns the same array if none has.
 */
export function withSignOfLife(all: readonly Machine[], key: string, sale: Licensed, today: Day): readonly Machine[] {
  const server = sale.head.servers.find((one) => one.key === key);
  if (server === undefined || isNewcomer(server, sale, today)) return all;
  const missesIt = (one: Machine): boolean => isAccepted(one, sale) && one.silentRanks?.includes(server.rank) === true;
  if (!all.some(missesIt)) return all;
  return all.map((one) =>
    missesIt(one) ? { ...one, silentRanks: one.silentRanks?.filter((rank) => rank !== server.rank) } : one,
  );
}

/** Combines the requests that wait for a decision. Undefined if there is none. */
export function wantedServers(all: readonly Machine[], sale: Licensed, today: Day): WantedServers | undefined {
  const waiting = all.filter((one) => !hasEnded(one) && !isAccepted(one, sale));
  const latest = waiting.at(-1);
  if (latest === undefined) return undefined;
  if (!isReplacement(latest, sale)) {
    const { present, missing } = rollCall(waiting, latest);
    return { machines: present, missing, needsAll: true };
  }

  const { servers } = sale.head;
  const replacements = waiting.filter((one) => isReplacement(one, sale));
  // 0.6.0 has stored rivals for a rank side by side.
  const machines = servers.flatMap(({ rank }) => replacements.findLast((one) => one.rank === rank) ?? []);
  if (machines.length === 0) return undefined;
  const unasked = servers.filter(({ rank }) => !machines.some((one) => one.rank === rank));
  const missing = unasked.flatMap((server) => expectedAt(server, replacements, { sale, today }) ?? []);

  // A triad can't remove a living server while another one is dead, so the dead are replaced first (M4).
  const replacesDead = (machine: Machine): boolean =>
    machines.some(({ silentRanks }) => silentRanks?.includes(machine.rank)) ||
    servers.some(({ address }) => endpointOf(address) === endpointOf(addressOf(machine)));
  const ordered = [...machines.filter(replacesDead), ...machines.filter((one) => !replacesDead(one))];
  return { machines: ordered, missing, needsAll: false };
}

/** The addresses of the other machines that have asked, or are expected to, and that are not accepted yet. */
export function awaitedBy(requester: Wish, all: readonly Machine[], sale: Licensed, today: Day): string[] {
  const wanted = wantedServers(all, sale, today);
  const others = wanted?.machines.filter(({ identity }) => identity !== requester.identity) ?? [];
  if (wanted?.needsAll === true) {
    const isPresent = (address: string): boolean =>
      wanted.machines.some((one) => endpointOf(addressOf(one)) === endpointOf(address));
    const expected = isAccepted(requester, sale) ? [] : requester.servers.filter((address) => !isPresent(address));
    return [...others.map(addressOf), ...expected];
  }
  const awaited = [...others.map(addressOf), ...(wanted?.missing ?? [])];

  // A machine that is accepted before the others have asked still expects them. It may repeat a shorter list.
  const wish = isReplacement(requester, sale)
    ? requester
    : all.findLast(({ identity }) => identity === requester.identity);
  const own = sale.head.servers.find(({ key }) => key === requester.identity);
  if (wish !== undefined && own !== undefined && isNewcomer(own, sale, today))
    for (const server of sale.head.servers) {
      const isSettled = isNewcomer(server, sale, today) || others.some(({ rank }) => rank === server.rank);
      const address = isSettled ? undefined : expectedAt(server, [wish], { sale, today });
      if (address !== undefined) awaited.push(address);
    }
  return [...new Set(awaited)];
}

/** The address of the machine that is expected to replace a server. Undefined if nobody expects one. */
function expectedAt(
  server: LicenseServer,
  wishes: readonly Wish[],
  { sale, today }: { readonly sale: Licensed; readonly today: Day },
): string | undefined {
  // A list may be older than the last replacement, so a former address announces no new machine.
  const known = sale.history.licenses
    .flatMap(({ servers }) => servers)
    .filter(({ rank }) => rank === server.rank)
    .map(({ address }) => endpointOf(address));
  const listed = wishes.flatMap(({ servers }) => servers[server.rank - 1] ?? []);
  const moved = listed.findLast((address) => !known.includes(endpointOf(address)));
  if (moved !== undefined) return moved;
  // A machine that was accepted is silent too, until it starts its server.
  const isSilent = wishes.some(({ silentRanks }) => silentRanks?.includes(server.rank));
  return isSilent && !isNewcomer(server, sale, today) ? server.address : undefined;
}

/** Whether a server has replaced another so lately that it may not have started yet. */
function isNewcomer({ key }: LicenseServer, { history }: Licensed, today: Day): boolean {
  // After a growth, the single server's own machine starts anew too.
  const served = history.licenses.filter(({ servers }) => servers.length > 0);
  const count = served.at(-1)?.servers.length;
  const first = served.find(({ servers }) => servers.length === count && servers.some((one) => one.key === key));
  return first !== undefined && first !== served[0] && today <= dayOf(first.at) + rehostDays;
}
