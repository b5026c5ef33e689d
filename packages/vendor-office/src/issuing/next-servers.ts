import { endpointOf, type LicenseServer } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { Catalog } from '../input/catalog.ts';
import { orderInvalid } from '../input/order.ts';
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
  context: OrderContext & { readonly catalog: Catalog; readonly sale: LicenseEntry['sale'] },
): Pick<LicenseEntry, 'servers' | 'hostId' | 'trialDays' | 'isUncounted' | 'sale'> {
  const { order, steps, catalog, sale } = context;
  const followsCatalog = startsAnew(steps) || hasStep(steps, 'update');
  const isUncounted = followsCatalog ? catalog.localSeats === 'uncounted' : last?.isUncounted === true;
  if (sale !== undefined)
    return { servers: [], sale, ...(isUncounted && sale.machines !== undefined && { isUncounted }) };
  const staysLocal = last?.servers.length === 0 && last.sale === undefined && !hasStep(steps, 'newServers');
  if (staysLocal || order.hostId !== undefined || hasStep(steps, 'trial'))
    return { ...localMachine(last, context), ...(isUncounted && { isUncounted }) };
  const before = last?.servers.length === 0 ? undefined : last?.servers;
  const wasBound = before?.some(({ hostId }) => hostId !== undefined) ?? last?.sale?.bindHosts;
  const bindHosts = order.bindHosts ?? wasBound ?? catalog.bindHosts;
  const kept = hasStep(steps, 'newServers', 'grow') ? undefined : before;
  return { servers: nextServers(kept, context, { ...catalog, bindHosts }) };
}

function localMachine(last: LicenseEntry | undefined, { order, steps }: OrderContext) {
  if ((order.requests ?? []).length > 0 || hasStep(steps, 'rehost', 'bindHosts', 'unbindHosts', 'supersede'))
    throw orderInvalid(
      'A trial or a single seat has no servers, so it takes no --request, --rehost, --bind-hosts or --supersedes. Name its machine with --host-id.',
    );
  const [hostId, trialDays] = [order.hostId ?? last?.hostId, startsAnew(steps) ? order.trial : last?.trialDays];
  if ((hostId ?? trialDays) === undefined) throw noMachine();
  return { servers: [], ...(hostId !== undefined && { hostId }), ...(trialDays !== undefined && { trialDays }) };
}

function noMachine(): LicError {
  return orderInvalid(
    'A first license needs --request FILE, which the customer writes with lic request, or --host-id for a single seat. lic sell needs neither.',
  );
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
    throw orderInvalid(
      `No request has a host id for the server ${server.name}. Ask for one that has, or issue with --no-bind-hosts.`,
    );
  });
}

function firstServers(requested: readonly RequestedServer[], counts: readonly number[]): readonly LicenseServer[] {
  if (requested.length === 0) throw noMachine();
  if (new Set(requested.map(({ key }) => key)).size < requested.length)
    throw orderInvalid('The requests name the same server key twice. Each machine needs a request of its own.');
  if (!counts.includes(requested.length))
    throw orderInvalid(
      `The requests name ${requested.length} servers, but a license has ${counts.join(' or ')} (serverCounts in the catalog).`,
    );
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
  if (more.length > 0)
    throw new LicError(
      'ONE_SERVER_AT_A_TIME',
      `The request has ${more.length + 1} new servers, but a running triad exchanges one at a time. Rehost each with its own request.`,
    );
  const unlisted = before.filter(({ key }) => !request.servers.some((server) => server.key === key));
  const replaced = added && replacedBy(added, unlisted, replaces);
  if (added === undefined && replaces !== undefined)
    throw orderInvalid('The request has no new server key, so it replaces no server. Leave out --replaces.');
  const after = before.map((server): LicenseServer => {
    const next = server === replaced ? added : request.servers.find(({ key }) => key === server.key);
    if (next === undefined) return server;
    const hostId = server.hostId === undefined && next.key === server.key ? undefined : next.hostId;
    return { rank: server.rank, name: server.name, address: next.address, key: next.key, hostId };
  });
  const factsOf = (servers: readonly LicenseServer[]): string =>
    servers.map(({ key, address, hostId }) => `${key} ${address} ${hostId}`).join();
  if (factsOf(after) === factsOf(before)) throw orderInvalid('The license has the servers of this request already.');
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
  if (candidates.length === 0) throw orderInvalid('The request adds a server, but a rehost can only replace one.');
  const list = candidates.map(({ name, address }) => `${name} (${address})`).join(', ');
  throw orderInvalid(`Name the server that the new machine replaces with --replaces NAME: ${list}.`);
}
