import { type Cause, refusal } from '../causes/cause.ts';
import type { Order } from '../input/order.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { unknownCustomer } from '../journal/journal.ts';
import { findStep, hasStep, type Step, startsAnew } from './steps.ts';

const renewals = ['renew', 'renewMaintenance'] as const;
const seatChanges = [...renewals, 'add', 'reduce'] as const;

/** The journal's reason for each kind of step that is not recorded under its own name. */
const reasonByKind: Partial<Record<Step['kind'], string | []>> = {
  begin: 'startOver',
  newServers: [],
  renewMaintenance: 'maintenance',
  grow: 'rehost',
  moveTriad: 'rehost',
  moveSeat: 'rehost',
  rename: 'amend',
  bindHosts: 'amend',
  unbindHosts: 'amend',
  supersede: 'amend',
  chooseTerms: 'amend',
};

/** Why a file is issued, as the journal records it. */
export function reasonsOf(steps: readonly Step[], last: LicenseEntry | undefined): string[] {
  if (last !== undefined) return [...new Set(steps.flatMap(({ kind }) => reasonByKind[kind] ?? kind))];
  if (hasStep(steps, 'sale')) return ['first', 'sale'];
  return hasStep(steps, 'trial') ? ['first', 'trial'] : ['first'];
}

/** Refuses steps that don't go together, and options that no step uses. Throws `ORDER_INVALID`, `UNKNOWN_CUSTOMER`. */
export function checkSteps(steps: readonly Step[], order: Order, last: LicenseEntry | undefined): void {
  checkChoices(steps, order);
  checkPeriod(steps, order, last);
  if (hasStep(steps, 'trial') && hasStep(steps, 'maintenance', 'renewMaintenance'))
    throw refusal({ code: 'trialWithMaintenance' });
  if (last === undefined) checkFirst(steps, order);
  else checkLater(steps, order, last);
}

/** Refuses an event of a subscription that has no name, or comes with other changes than its sale. */
function checkPeriod(steps: readonly Step[], order: Order, last: LicenseEntry | undefined): void {
  const event = findStep(steps, 'period')?.event;
  if (event === undefined) return;
  const isAlone = steps.every(({ kind }) => ['period', 'begin', 'sale', 'rename'].includes(kind));
  if (!isAlone || order.reference === undefined || (order.products ?? order.for ?? order.start) !== undefined)
    throw refusal({ code: 'periodNotAlone' });
  if ((last === undefined || last.trialDays !== undefined) && !(event.type === 'paid' && startsAnew(steps)))
    throw refusal({ code: 'periodBeforeSale' });
}

/** Refuses `seats` and `edition` in an order that would ignore them. */
function checkChoices(steps: readonly Step[], { seats, edition, products, renew, only }: Order): void {
  if (only !== undefined && !hasStep(steps, 'update')) throw refusal({ code: 'onlyWithoutUpdate' });
  if (edition !== undefined && products === undefined && !hasStep(steps, 'add'))
    throw refusal({ code: 'editionWithoutProducts' });
  if (seats === undefined) return;
  if (!hasStep(steps, 'reduce', 'update', ...renewals) && findStep(steps, 'maintenance')?.isForAddOn !== false)
    throw refusal({ code: 'seatsWithoutChange' });
  if (renew !== undefined && seats.includes('-')) throw refusal({ code: 'renewalOfDatedSeats' });
  if (renew === 'permanent' && seats === 'permanent') throw refusal({ code: 'permanentRenewedPermanently' });
}

/** Refuses what only an existing customer can order. */
function checkFirst(steps: readonly Step[], { customer, products, seats, replaces }: Order): void {
  const isLater = hasStep(steps, ...seatChanges, 'merge', 'undo', 'cancel', 'reissue', 'rehost', 'rekey', 'update');
  if (isLater || (seats ?? replaces) !== undefined || (hasStep(steps, 'maintenance') && products === undefined))
    throw unknownCustomer(customer);
}

function checkLater(steps: readonly Step[], order: Order, last: LicenseEntry): void {
  const { customer, replaces } = order;
  if (hasStep(steps, 'merge') && hasStep(steps, 'undo')) throw refusal({ code: 'undoWithMerge' });
  if (replaces !== undefined && !hasStep(steps, 'rehost')) throw refusal({ code: 'replacesWithoutRehost' });
  const [isAnew, changesSeats] = [startsAnew(steps), hasStep(steps, ...seatChanges)];
  if (last.trialDays !== undefined && (changesSeats || (!isAnew && hasStep(steps, 'maintenance', 'trial'))))
    throw refusal({ code: 'changeOfTrial', customer });
  if (isAnew && changesSeats) throw refusal({ code: 'startOverWithChange' });
  if (!isAnew) checkChange(steps, order, last);
  if (hasStep(steps, 'cancel') && steps.some(({ kind }) => !['cancel', 'merge', 'rekey'].includes(kind)))
    throw refusal({ code: 'cancelNotAlone' });
  if (steps.length > 0) return;
  throw refusal(whyNoChange(order, last));
}

/** The cause for an order without steps. Whoever gives only requests has meant to change the servers. */
function whyNoChange({ customer, requests = [] }: Order, { servers, sale, file }: LicenseEntry): Cause {
  const requested = requests.flatMap((request) => request.servers);
  if (requested.length === 0 || servers.length === 0)
    return { code: 'noChange', customer, ...(sale === undefined && { file }) };
  const isLicensed = ({ key, address, hostId }: (typeof requested)[number]): boolean =>
    servers.some((one) => one.key === key && one.address === address && (one.hostId ?? hostId) === hostId);
  const names = requested.filter((one) => !isLicensed(one)).map(({ address }) => address);
  if (names.length === 0) return { code: 'requestedServersLicensed', customer, file };
  return { code: 'requestedServersUnlicensed', customer, names, isTriad: servers.length > 1 };
}

/** Refuses the options of a first license in an order that changes an existing one. */
function checkChange(steps: readonly Step[], order: Order, last: LicenseEntry): void {
  const { customer, products } = order;
  if (hasStep(steps, 'trial')) throw refusal({ code: 'trialAfterLicense', customer });
  if (order.hostId !== undefined && last.servers.length > 0) throw refusal({ code: 'seatBesideServers', customer });
  const extendsMaintenance = hasStep(steps, 'maintenance') && !hasStep(steps, 'add') && order.for === undefined;
  if (products !== undefined && !hasStep(steps, ...renewals) && !extendsMaintenance)
    throw refusal({ code: 'productsWithoutRenewal', customer });
  if (order.for !== undefined && !hasStep(steps, 'add')) throw refusal({ code: 'termWithoutProducts' });
  if (order.start !== undefined && !hasStep(steps, ...seatChanges) && !extendsMaintenance)
    throw refusal({ code: 'startWithoutProducts' });
}
