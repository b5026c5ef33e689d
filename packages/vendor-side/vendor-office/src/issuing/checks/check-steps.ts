import { refusal } from '../../causes/cause.ts';
import type { Order } from '../../input/order.ts';
import type { LicenseEntry, PeriodEvent } from '../../journal/entries.ts';
import { unknownCustomer } from '../../journal/journal.ts';
import { changesSeats, findStep, hasOnlySteps, hasStep, type Step, startsAnew } from '../steps.ts';
import { whyNoChange } from './no-change.ts';
import { checkPurchaseOptions, checkSelectors, hasOption } from './unused-options.ts';

/**
 * Refuses steps that don't go together, and options that no step uses. `last` is what the customer has, and undefined
 * for a new customer. An order with several mistakes gets the first refusal, so the sequence of checks must not change.
 *
 * @throws `ORDER_INVALID` or `UNKNOWN_CUSTOMER`.
 */
export function checkSteps(steps: readonly Step[], order: Order, last: LicenseEntry | undefined): void {
  checkSelectors(steps, order);
  const period = findStep(steps, 'period');
  if (period !== undefined) {
    checkPeriodIsAlone(steps, order);
    checkPeriodHasSale(period.event, steps, last);
  }
  checkTrialHasNoMaintenance(steps);
  if (last === undefined) checkFirstOrder(steps, order);
  else checkLaterOrder(steps, order, last);
}

/** An event of a subscription brings its own products and dates, and later events name it by its reference. */
function checkPeriodIsAlone(steps: readonly Step[], order: Order): void {
  const hasOtherSteps = !hasOnlySteps(steps, 'period', 'begin', 'sale', 'rename');
  const hasOtherTerms = hasOption(order, 'products', 'for', 'start');
  if (hasOtherSteps || hasOtherTerms || order.reference === undefined) throw refusal({ code: 'periodNotAlone' });
}

function checkPeriodHasSale(event: PeriodEvent, steps: readonly Step[], last: LicenseEntry | undefined): void {
  const hasBought = last !== undefined && last.trialDays === undefined;
  const buysNow = event.type === 'paid' && startsAnew(steps);
  if (!hasBought && !buysNow) throw refusal({ code: 'periodBeforeSale' });
}

function checkTrialHasNoMaintenance(steps: readonly Step[]): void {
  const hasMaintenance = hasStep(steps, 'maintenance', 'renewMaintenance');
  if (hasStep(steps, 'trial') && hasMaintenance) throw refusal({ code: 'trialWithMaintenance' });
}

/** Refuses what only an existing customer can order. The likely mistake is in the customer's name. */
function checkFirstOrder(steps: readonly Step[], order: Order): void {
  const changesLicense = hasStep(steps, 'merge', 'undo', 'cancel', 'reissue', 'rehost', 'rekey', 'update');
  const selectsFromLicense = hasOption(order, 'seats', 'replaces');
  const extendsMaintenance = hasStep(steps, 'maintenance') && order.products === undefined;
  const needsLicense = changesSeats(steps) || changesLicense || selectsFromLicense || extendsMaintenance;
  if (needsLicense) throw unknownCustomer(order.customer);
}

function checkLaterOrder(steps: readonly Step[], order: Order, last: LicenseEntry): void {
  if (hasStep(steps, 'merge') && hasStep(steps, 'undo')) throw refusal({ code: 'undoWithMerge' });
  if (order.replaces !== undefined && !hasStep(steps, 'rehost')) throw refusal({ code: 'replacesWithoutRehost' });
  if (last.trialDays !== undefined) checkOrderAfterTrial(steps, order);
  if (startsAnew(steps)) checkNewStart(steps);
  else checkChange(steps, order, last);
  checkCancelIsAlone(steps);
  if (steps.length === 0) throw refusal(whyNoChange(order, last));
}

/** A purchase or another trial can replace a trial, but no order changes its seats or extends it. */
function checkOrderAfterTrial(steps: readonly Step[], { customer }: Order): void {
  const extendsTrial = !startsAnew(steps) && hasStep(steps, 'maintenance', 'trial');
  if (changesSeats(steps) || extendsTrial) throw refusal({ code: 'changeOfTrial', customer });
}

/** An order that starts anew discards the customer's seats, so none are left to change. */
function checkNewStart(steps: readonly Step[]): void {
  if (changesSeats(steps)) throw refusal({ code: 'startOverWithChange' });
}

/** Refuses the options of a first license in an order that changes an existing one. */
function checkChange(steps: readonly Step[], order: Order, last: LicenseEntry): void {
  const { customer, hostId } = order;
  if (hasStep(steps, 'trial')) throw refusal({ code: 'trialAfterLicense', customer });
  if (hostId !== undefined && last.servers.length > 0) throw refusal({ code: 'seatBesideServers', customer });
  checkPurchaseOptions(steps, order);
}

/** A cancellation may come with `merge` and `rekey`, which any file needs after a fork or a change of the vendor key. */
function checkCancelIsAlone(steps: readonly Step[]): void {
  const isAlone = hasOnlySteps(steps, 'cancel', 'merge', 'rekey');
  if (hasStep(steps, 'cancel') && !isAlone) throw refusal({ code: 'cancelNotAlone' });
}
