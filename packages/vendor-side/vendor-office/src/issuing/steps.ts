import type { Order } from '../input/order.ts';
import type { LicenseRequest } from '../input/request.ts';
import type { LicenseEntry, PeriodEvent } from '../journal/entries.ts';

/** One thing that an order does. Options that only qualify a step, such as `seats` and `start`, stay in the order. */
export type Step =
  | { readonly kind: 'merge' | 'undo' | 'cancel' | 'trial' | 'update' | 'rekey' | 'reissue' }
  | { readonly kind: 'rename' | 'bindHosts' | 'unbindHosts' | 'supersede' | 'chooseTerms' }
  // `begin` sells to a customer who has nothing, or only a trial. `startOver` discards what the customer has.
  | { readonly kind: 'begin' | 'startOver'; readonly products: Order['products']; readonly term: Order['for'] }
  | { readonly kind: 'renew'; readonly term: string; readonly extendsMaintenance: boolean }
  | { readonly kind: 'renewMaintenance'; readonly term: string }
  | { readonly kind: 'reduce'; readonly products: Readonly<Record<string, number>> }
  | { readonly kind: 'add'; readonly products: Readonly<Record<string, number>>; readonly term: Order['for'] }
  | { readonly kind: 'maintenance'; readonly term: string; readonly isForAddOn: boolean }
  | { readonly kind: 'period'; readonly event: PeriodEvent }
  // `newServers` names the servers of a license that starts anew, and `activate` those of a sale. `grow` names
  // the triad that follows a single server, and `moveTriad` the one that follows a triad of other machines.
  | { readonly kind: 'newServers' | 'activate' | 'grow' | 'moveTriad' | 'moveSeat' }
  // `moveOut` names the customer's own servers that follow a hosted one.
  | { readonly kind: 'moveOut' }
  | { readonly kind: 'rehost'; readonly request: LicenseRequest; readonly replaces: string | undefined }
  // `sale` opens a sale, and `machines` changes its number of desktops.
  | { readonly kind: 'sale' | 'machines'; readonly machines: number | undefined };

/**
 * Parses an order into steps, which `checkSteps` may refuse. The journal lists its reasons in their sequence. `last` is
 * what the customer has after the order's `merge` or `undo`, and undefined for a new customer.
 */
export function stepsOf(order: Order, last: LicenseEntry | undefined): Step[] {
  const opening = openingStep(order, last);
  const steps: (Step | false)[] = [
    order.merge === true && { kind: 'merge' },
    order.undo !== undefined && { kind: 'undo' },
    order.cancel === true && { kind: 'cancel' },
    opening,
    order.trial !== undefined && { kind: 'trial' },
    ...seatSteps(order),
    order.period !== undefined && { kind: 'period', event: order.period },
    ...moveSteps(order, last, opening !== false),
    order.rekey === true && { kind: 'rekey' },
    order.update === true && { kind: 'update' },
    ...amendments(order, last),
    order.reissue === true && { kind: 'reissue' },
    ...saleSteps(order, last),
  ];
  const taken = steps.filter((step) => step !== false);
  // Beside another step, requests only report what the customer has, and an outdated one must not move the license.
  return taken.length === 0 && namesNewTriad(order, last) ? [{ kind: 'moveTriad' }] : taken;
}

function namesNewTriad({ requests = [] }: Order, last: LicenseEntry | undefined): boolean {
  const keys = requests.flatMap(({ servers }) => servers).map(({ key }) => key);
  const before = last?.servers ?? [];
  return before.length > 1 && keys.length === before.length && !before.some(({ key }) => keys.includes(key));
}

/** Nothing of a trial carries over to what is bought after it. */
function openingStep(order: Order, last: LicenseEntry | undefined): Step | false {
  const { products, for: term = order.trial === undefined ? undefined : 'permanent' } = order;
  if (last === undefined) return { kind: 'begin', products, term };
  if (order.startOver === true) return { kind: 'startOver', products, term };
  const hasNothing = last.trialDays !== undefined || last.holdings.length === 0;
  const isPurchase = products !== undefined || (order.sale === true && order.period !== undefined);
  return hasNothing && isPurchase && { kind: 'begin', products, term };
}

function seatSteps({ renew, reduce, add, maintenance, seats, for: term }: Order): (Step | false)[] {
  const extendsMaintenance = renew !== 'permanent' && seats !== 'subscription' && seats !== 'rented';
  const isForAddOn = add !== undefined && renew === undefined;
  const isMaintenanceOnly = seats === 'permanent';
  return [
    renew !== undefined && !isMaintenanceOnly && { kind: 'renew', term: renew, extendsMaintenance },
    reduce !== undefined && { kind: 'reduce', products: reduce },
    add !== undefined && { kind: 'add', products: add, term },
    renew !== undefined && isMaintenanceOnly && { kind: 'renewMaintenance', term: renew },
    maintenance !== undefined && { kind: 'maintenance', term: maintenance, isForAddOn },
  ];
}

function moveSteps(order: Order, last: LicenseEntry | undefined, isAnew: boolean): (Step | false)[] {
  const { requests = [], hostId = last?.hostId, rehost, replaces } = order;
  const requestedKeys = new Set(requests.flatMap(({ servers }) => servers).map(({ key }) => key));
  if (last?.isHosted === true && last.sale === undefined && requests.length > 0) return [{ kind: 'moveOut' }];
  return [
    isAnew && requests.length > 0 && { kind: 'newServers' },
    !isAnew && last?.servers.length === 1 && requestedKeys.size > 1 && { kind: 'grow' },
    last?.hostId !== undefined && hostId !== last.hostId && { kind: 'moveSeat' },
    rehost !== undefined && { kind: 'rehost', request: rehost, replaces },
  ];
}

function amendments({ licensee, bindHosts, supersedes, termsOf }: Order, last?: LicenseEntry): (Step | false)[] {
  return [
    last !== undefined && (licensee ?? last.licensee) !== last.licensee && { kind: 'rename' },
    bindHosts !== undefined && { kind: bindHosts ? 'bindHosts' : 'unbindHosts' },
    supersedes !== undefined && { kind: 'supersede' },
    termsOf !== undefined && { kind: 'chooseTerms' },
  ];
}

function saleSteps({ sale, machines, requests = [] }: Order, last?: LicenseEntry): (Step | false)[] {
  const isResized = machines !== undefined && machines !== last?.sale?.machines;
  return [
    sale === true ? { kind: 'sale', machines } : isResized && { kind: 'machines', machines },
    last?.sale !== undefined && requests.length > 0 && { kind: 'activate' },
  ];
}

/** The first step that has one of these kinds. */
export function findStep<Kind extends Step['kind']>(steps: readonly Step[], ...kinds: Kind[]) {
  return steps.find((step): step is Step & { readonly kind: Kind } => kinds.includes(step.kind as Kind));
}

export function hasStep(steps: readonly Step[], ...kinds: Step['kind'][]): boolean {
  return findStep(steps, ...kinds) !== undefined;
}

/** Whether an order replaces all that the customer has. */
export function startsAnew(steps: readonly Step[]): boolean {
  return hasStep(steps, 'begin', 'startOver');
}

/** Whether an order has no steps but those of these kinds. */
export function hasOnlySteps(steps: readonly Step[], ...kinds: Step['kind'][]): boolean {
  return steps.every(({ kind }) => kinds.includes(kind));
}

/** Whether an order renews rented seats, or the maintenance of permanent ones. */
export function hasRenewal(steps: readonly Step[]): boolean {
  return hasStep(steps, 'renew', 'renewMaintenance');
}

/** Whether an order renews, adds or takes away seats. */
export function changesSeats(steps: readonly Step[]): boolean {
  return hasRenewal(steps) || hasStep(steps, 'add', 'reduce');
}
