import type { LicenseServer } from '@lic/core';
import { endpointOf } from '@lic/core/internal';
import { refusal } from '../causes/cause.ts';
import type { Catalog } from '../input/catalog.ts';
import type { LicenseRequest, RequestedServer } from '../input/request.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import type { OrderContext } from './holdings/account.ts';
import { findStep, hasStep, startsAnew } from './steps.ts';

/** The days that a customer has to load a rehost, before borrowed seats are waited for and the old key is revoked. */
export const rehostDays = 30;

/**
 * Where a customer's next file runs: on servers, or without any as a trial or a single seat. Requests supply keys,
 * addresses and host ids; the vendor decides how many servers there are, and whether they are bound.
 *
 * @throws `ORDER_INVALID`, or `ONE_SERVER_AT_A_TIME`.
 */
export function nextMachines(
  last: LicenseEntry | undefined,
  context: OrderContext & {
    readonly catalog: Catalog;
    readonly sale: LicenseEntry['sale'];
    readonly isHosted: boolean;
  },
): Pick<LicenseEntry, 'servers' | 'hostId' | 'trialDays' | 'isUncounted' | 'sale'> {
  const { order, steps, catalog, sale } = context;
  const followsCatalog = startsAnew(steps) || hasStep(steps, 'update');
  const isUncounted = followsCatalog ? catalog.localSeats === 'uncounted' : last?.isUncounted === true;
  if (sale !== undefined)
    return { servers: [], sale, ...(isUncounted && sale.machines !== undefined && { isUncounted }) };
  const staysLocal = last?.servers.length === 0 && last.sale === undefined && !hasStep(steps, 'newServers');
  if (staysLocal || order.hostId !== undefined || hasStep(steps, 'trial'))
    return { ...localMachine(last, context), ...(isUncounted && { isUncounted }) };
  const before = last?.servers.length === 0 || hasStep(steps, 'moveOut') ? undefined : last?.servers;
  if (context.isHosted)
    return { servers: nextServers(before, context, { ...catalog, serverCounts: [1], bindHosts: false }) };
  const wasBound = before?.some(({ hostId }) => hostId !== undefined) ?? last?.sale?.bindHosts;
  const bindHosts = order.bindHosts ?? wasBound ?? catalog.bindHosts;
  const kept = hasStep(steps, 'newServers', 'grow', 'moveTriad') ? undefined : before;
  return { servers: nextServers(kept, context, { ...catalog, bindHosts }) };
}

function localMachine(last: LicenseEntry | undefined, { order, steps }: OrderContext) {
  if ((order.requests ?? []).length > 0 || hasStep(steps, 'rehost', 'bindHosts', 'unbindHosts', 'supersede'))
    throw refusal({ code: 'seatWithServers' });
  const [hostId, trialDays] = [order.hostId ?? last?.hostId, startsAnew(steps) ? order.trial : last?.trialDays];
  if ((hostId ?? trialDays) === undefined) throw refusal({ code: 'noMachine' });
  return { servers: [], ...(hostId !== undefined && { hostId }), ...(trialDays !== undefined && { trialDays }) };
}

function nextServers(
  before: readonly LicenseServer[] | undefined,
  { order, steps }: OrderContext,
  { serverCounts, bindHosts }: Catalog,
): LicenseServer[] {
  const requested = (order.requests ?? []).flatMap(({ servers }) => servers);
  let servers = before ?? firstServers(requested, serverCounts);
  const rehost = findStep(steps, 'rehost');
  if (rehost !== undefined) servers = rehosted(servers, rehost.request, rehost.replaces);
  const reported = [...requested, ...(rehost?.request.servers ?? [])];
  return servers.map(({ hostId: known, ...server }) => {
    if (!bindHosts) return server;
    const hostId = known ?? reported.find(({ key }) => key === server.key)?.hostId;
    if (hostId !== undefined) return { ...server, hostId };
    throw refusal({ code: 'noHostId', name: server.name });
  });
}

function firstServers(requested: readonly RequestedServer[], counts: readonly number[]): readonly LicenseServer[] {
  if (requested.length === 0) throw refusal({ code: 'noMachine' });
  if (new Set(requested.map(({ key }) => key)).size < requested.length) throw refusal({ code: 'serverKeyTwice' });
  if (!counts.includes(requested.length)) throw refusal({ code: 'wrongServerCount', count: requested.length, counts });
  const names = requested.flatMap(({ name }) => name ?? []);
  const areNamed = new Set(names).size === requested.length;
  return requested.map(({ name, address, key, hostId }, at) => ({
    rank: at + 1,
    name: areNamed && name !== undefined ? name : at === 0 ? 'primary' : `secondary-${at}`,
    address,
    key,
    hostId,
  }));
}

/** Returns the servers after a rehost. The new machine takes the rank and the name of the server that it replaces. */
function rehosted(before: readonly LicenseServer[], request: LicenseRequest, replaces: string | undefined) {
  const [added, ...more] = request.servers.filter(({ key }) => !before.some((server) => server.key === key));
  if (more.length > 0) throw refusal({ code: 'severalNewServers', count: more.length + 1 }, 'ONE_SERVER_AT_A_TIME');
  const unlisted = before.filter(({ key }) => !request.servers.some((server) => server.key === key));
  const replaced = added && replacedBy(added, unlisted, replaces);
  if (added === undefined && replaces !== undefined) throw refusal({ code: 'noNewServer' });
  const after = before.map((server): LicenseServer => {
    const next = server === replaced ? added : request.servers.find(({ key }) => key === server.key);
    if (next === undefined) return server;
    const hostId = server.hostId === undefined && next.key === server.key ? undefined : next.hostId;
    return { rank: server.rank, name: server.name, address: next.address, key: next.key, hostId };
  });
  const factsOf = (servers: readonly LicenseServer[]): string =>
    servers.map(({ key, address, hostId }) => `${key} ${address} ${hostId}`).join();
  if (factsOf(after) === factsOf(before)) throw refusal({ code: 'sameServers' });
  return after;
}

function replacedBy(added: RequestedServer, candidates: readonly LicenseServer[], replaces: string | undefined) {
  const named = (name: string | undefined) => candidates.find((server) => server.name === name);
  const only = (servers: readonly LicenseServer[]) => (servers.length === 1 ? servers[0] : undefined);
  const server =
    replaces === undefined
      ? (named(added.name) ??
        only(candidates.filter(({ address }) => endpointOf(address) === endpointOf(added.address))) ??
        only(candidates))
      : named(replaces);
  if (server !== undefined) return server;
  if (candidates.length === 0) throw refusal({ code: 'addedServer' });
  const servers = candidates.map(({ name, address }) => ({ name, address }));
  throw refusal({ code: 'unclearReplacedServer', servers });
}
