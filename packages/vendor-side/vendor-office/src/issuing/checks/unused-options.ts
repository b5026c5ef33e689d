import { type Cause, refusal } from '../../causes/cause.ts';
import type { Order } from '../../input/order.ts';
import { changesSeats, findStep, hasRenewal, hasStep, type Step } from '../steps.ts';

/** An option that only qualifies a step. Without such a step, an order would silently ignore it. */
interface OptionRule {
  readonly option: keyof Order;
  /** Whether a step of this order reads the option. */
  readonly isUsed: boolean;
  readonly ifUnused: Cause;
}

/** Checks the options that select the product, edition or seats that a step applies to. Throws `ORDER_INVALID`. */
export function checkSelectors(steps: readonly Step[], order: Order): void {
  const buysProducts = order.products !== undefined || hasStep(steps, 'add');
  refuseUnused(order, [
    { option: 'only', isUsed: hasStep(steps, 'update'), ifUnused: { code: 'onlyWithoutUpdate' } },
    { option: 'edition', isUsed: buysProducts, ifUnused: { code: 'editionWithoutProducts' } },
    { option: 'seats', isUsed: appliesToExistingSeats(steps), ifUnused: { code: 'seatsWithoutChange' } },
  ]);
  checkRenewedSeats(order);
}

/** Checks the options that describe a purchase, in an order that changes a license. Throws `ORDER_INVALID`. */
export function checkPurchaseOptions(steps: readonly Step[], order: Order): void {
  const { customer } = order;
  const isAddOn = hasStep(steps, 'add');
  const extendsMaintenance = hasStep(steps, 'maintenance') && !isAddOn && order.for === undefined;
  const hasNextPeriod = hasRenewal(steps) || extendsMaintenance;
  const hasFirstDay = changesSeats(steps) || extendsMaintenance;
  refuseUnused(order, [
    { option: 'products', isUsed: hasNextPeriod, ifUnused: { code: 'productsWithoutRenewal', customer } },
    { option: 'for', isUsed: isAddOn, ifUnused: { code: 'termWithoutProducts' } },
    { option: 'start', isUsed: hasFirstDay, ifUnused: { code: 'startWithoutProducts' } },
  ]);
}

/** Whether an order has any of these options. */
export function hasOption(order: Order, ...options: (keyof Order)[]): boolean {
  return options.some((option) => order[option] !== undefined);
}

function refuseUnused(order: Order, rules: readonly OptionRule[]): void {
  const broken = rules.find(({ option, isUsed }) => hasOption(order, option) && !isUsed);
  if (broken !== undefined) throw refusal(broken.ifUnused);
}

function appliesToExistingSeats(steps: readonly Step[]): boolean {
  const maintainsExistingSeats = findStep(steps, 'maintenance')?.isForAddOn === false;
  return hasRenewal(steps) || hasStep(steps, 'reduce', 'update') || maintainsExistingSeats;
}

/** Refuses the values of `seats` that a renewal can't use. */
function checkRenewedSeats({ renew, seats }: Order): void {
  if (renew === undefined || seats === undefined) return;
  const isEndDate = seats.includes('-');
  if (isEndDate) throw refusal({ code: 'renewalOfDatedSeats' });
  if (renew === 'permanent' && seats === 'permanent') throw refusal({ code: 'permanentRenewedPermanently' });
}
