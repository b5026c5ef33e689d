import { endpointOf } from '@lic/core/internal';
import type { Cause } from '../../causes/cause.ts';
import { dayOf } from '../../input/calendar.ts';
import { customersWithServerKey } from '../../journal/journal.ts';
import { hasStep } from '../steps.ts';
import type { Draft, DraftEntry } from './draft.ts';

type Servers = DraftEntry['servers'];

/** Several servers have the same address. The vendor has already confirmed a group that the last file had. */
export function sharedAddress(draft: Draft): Cause[] {
  const confirmed = new Set(sharedAddressesIn(serversBefore(draft)).map((cause) => JSON.stringify(cause)));
  return sharedAddressesIn(draft.entry.servers).filter((cause) => !confirmed.has(JSON.stringify(cause)));
}

function sharedAddressesIn(servers: Servers): Cause[] {
  const endpoints = new Set(servers.map(({ address }) => endpointOf(address)));
  return [...endpoints].flatMap((endpoint): Cause[] => {
    const names = servers.filter(({ address }) => endpointOf(address) === endpoint).map(({ name }) => name);
    return names.length > 1 ? [{ code: 'sharedAddress', names, address: endpoint }] : [];
  });
}

/** A new server's key is also in another customer's license. */
export function serverOfOtherCustomer(draft: Draft): Cause[] {
  const { journal, entry } = draft;
  return newServers(serversBefore(draft), entry.servers).flatMap(({ name, key }): Cause[] => {
    const others = customersWithServerKey(journal, key).filter(({ customer }) => customer !== entry.customer);
    return others.map(({ customer }) => ({ code: 'serverOfOtherCustomer', name, customer }));
  });
}

/** A new server has a key that an earlier file has replaced, which suggests an outdated request. */
export function replacedKeyReturns(draft: Draft): Cause[] {
  const { earlier, entry } = draft;
  return newServers(serversBefore(draft), entry.servers).flatMap(({ name, key }): Cause[] => {
    const rehost = earlier.findLast(({ replaced }) => replaced?.some((server) => server.key === key));
    return rehost === undefined ? [] : [{ code: 'replacedKeyReturns', name, file: rehost.file }];
  });
}

/** The running servers can't load the new file. That is expected if a triad follows a single or a hosted server. */
export function newTriad(draft: Draft): Cause[] {
  if (hasStep(draft.steps, 'grow', 'moveOut')) return [];
  return exchangesSeveralServers(serversBefore(draft), draft.entry.servers) ? [{ code: 'newTriad' }] : [];
}

/** A rehost binds several servers to other machines, while the old machines could still form a quorum. */
export function severalServersMove(draft: Draft): Cause[] {
  const { steps, entry } = draft;
  // Binding and unbinding change every host id, although no server moves.
  if (!hasStep(steps, 'rehost') || hasStep(steps, 'bindHosts', 'unbindHosts')) return [];
  const before = serversBefore(draft);
  const moved = entry.servers.filter(({ rank, hostId }) => before[rank - 1]?.hostId !== hostId);
  return moved.length > 1 ? [{ code: 'severalServersMove', count: moved.length }] : [];
}

/** The customer may still run a file from which the servers can reach the new one only through a file in between. */
export function earlierFileNeeded({ earlier, entry }: Draft): Cause[] {
  const tooOld = earlier.findLast(({ servers }) => exchangesSeveralServers(servers, entry.servers));
  if (tooOld === undefined) return [];
  const isStillValid = dayOf(tooOld.lastDay) >= dayOf(entry.at);
  const inBetween = earlier[earlier.lastIndexOf(tooOld) + 1];
  return isStillValid && inBetween !== undefined ? [{ code: 'earlierFileNeeded', file: inBetween.file }] : [];
}

/** The key of each replaced server will be revoked. */
export function oldServerRevoked({ entry: { replaced = [] } }: Draft): Cause[] {
  return replaced.map(({ name, revokedFrom }) => ({ code: 'oldServerRevoked', name, from: revokedFrom }));
}

/** Unlike a member of a triad, a single server can't be exchanged while it runs. */
export function singleServerReplaced({ entry: { servers, replaced } }: Draft): Cause[] {
  return servers.length === 1 && replaced !== undefined ? [{ code: 'singleServerReplaced' }] : [];
}

/** Servers and products refuse the new file until they know the key that signs it. */
export function newVendorKey({ steps }: Draft): Cause[] {
  return hasStep(steps, 'rekey') ? [{ code: 'newVendorKey' }] : [];
}

function serversBefore({ earlier }: Draft): Servers {
  return earlier.at(-1)?.servers ?? [];
}

function newServers(before: Servers, after: Servers): Servers {
  return after.filter(({ key }) => !before.some((server) => server.key === key));
}

/** A running triad exchanges only one server at a time. */
function exchangesSeveralServers(before: Servers, after: Servers): boolean {
  return before.length > 0 && newServers(before, after).length > 1;
}
