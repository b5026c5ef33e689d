import type { LicenseFeature, SeatTimeline } from '@lic/core';
import { type Cause, refusal } from '../causes/cause.ts';
import { hostedClientsMax } from '../hosting-protocol/hosted-clients.ts';
import type { Catalog } from '../input/catalog.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { headsOf } from '../journal/forks.ts';
import type { OrderContext } from './holdings/account.ts';
import { hasStep } from './steps.ts';

/** The default lease of hosted seats. It outlasts a restart of the hosting process, and a short outage of a network. */
const hostedLeaseSeconds = 300;

interface HostedContext extends OrderContext {
  readonly catalog: Catalog;
  readonly earlier: readonly LicenseEntry[];
  readonly placesHostedServer?: boolean | undefined;
  readonly moveId?: string | undefined;
}

/** Whether the vendor hosts the customer's server after an order. Throws `ORDER_INVALID` if the order would move it. */
export function isHostedAfter(last: LicenseEntry | undefined, context: HostedContext): boolean {
  const { order, steps, catalog, earlier, placesHostedServer = false } = context;
  const { customer, requests = [] } = order;
  const isSale = hasStep(steps, 'sale');
  if (context.moveId !== undefined) return false;
  const head = headsOf(earlier).at(-1);
  const hasOwnServers = head !== undefined && head.servers.length > 0 && head.isHosted !== true;
  if (hasOwnServers && order.hosted === true) throw refusal({ code: 'noMoveIn', customer });
  if (hasOwnServers && hasStep(steps, 'undo') && last?.isHosted === true) throw refusal({ code: 'noMoveIn', customer });
  if (order.hosted === true && !isSale) throw refusal({ code: 'hostedWithoutSale' });
  const isHosted = isSale ? order.hosted === true : last?.isHosted === true;
  if (!isHosted || placesHostedServer) return isHosted;

  if (isSale && catalog.hosting === undefined) throw refusal({ code: 'hostingNotSetUp' });
  const namesMachines =
    requests.length > 0 ||
    order.hostId !== undefined ||
    order.machines !== undefined ||
    hasStep(steps, 'trial', 'rehost', 'bindHosts', 'unbindHosts', 'supersede');
  if (namesMachines) throw refusal({ code: 'hostedWithMachines', customer });
  if (hasStep(steps, 'undo') && last?.servers[0]?.key !== head?.servers[0]?.key) throw refusal({ code: 'undoOfPlace' });
  return true;
}

/** Gives the default lease of hosted seats to each feature that has seats, unless the catalog has set its lease. */
export function withHostedLease(entries: readonly LicenseFeature[]): LicenseFeature[] {
  return entries.map((entry) => (entry.metered === undefined ? { leaseSeconds: hostedLeaseSeconds, ...entry } : entry));
}

/** Warns of features with more seats than a hosted server has clients. Units and tokens say nothing about clients. */
export function sizeCautions(timelines: readonly SeatTimeline[]): Cause[] {
  const names = timelines
    .filter(({ metered, tokens }) => metered === undefined && tokens === undefined)
    .filter(({ steps }) => steps.some(({ count }) => count !== 'uncounted' && count > hostedClientsMax))
    .map(({ feature }) => feature);
  if (names.length === 0) return [];
  return [{ code: 'tooLargeForHosting', names: [...new Set(names)], clientsMax: hostedClientsMax }];
}
