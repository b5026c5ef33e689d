import { type Order, orderInvalid } from '../input/order.ts';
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
    throw orderInvalid('A trial has no maintenance.');
  if (last === undefined) checkFirst(steps, order);
  else checkLater(steps, order, last);
}

/** Refuses an event of a subscription that has no name, or comes with other changes than its sale. */
function checkPeriod(steps: readonly Step[], order: Order, last: LicenseEntry | undefined): void {
  const event = findStep(steps, 'period')?.event;
  if (event === undefined) return;
  const isAlone = steps.every(({ kind }) => ['period', 'begin', 'sale', 'rename'].includes(kind));
  if (!isAlone || order.reference === undefined || (order.products ?? order.for ?? order.start) !== undefined)
    throw orderInvalid('A period needs a reference, and is an order of its own.');
  if ((last === undefined || last.trialDays !== undefined) && !(event.type === 'paid' && startsAnew(steps)))
    throw orderInvalid('A subscription begins with the sale of a paid period.');
}

/** Refuses `seats` and `edition` in an order that would ignore them. */
function checkChoices(steps: readonly Step[], { seats, edition, products, renew, only }: Order): void {
  if (only !== undefined && !hasStep(steps, 'update')) throw orderInvalid('--only needs --update.');
  if (edition !== undefined && products === undefined && !hasStep(steps, 'add'))
    throw orderInvalid('--edition needs --add or --product.');
  if (seats === undefined) return;
  if (!hasStep(steps, 'reduce', 'update', ...renewals) && findStep(steps, 'maintenance')?.isForAddOn !== false)
    throw orderInvalid('--seats needs --reduce, --update, --renew or --maintenance. The term of an add-on is --for.');
  if (renew !== undefined && seats.includes('-'))
    throw orderInvalid(
      '--renew takes no date as --seats. Use --maintenance, or continue an add-on with --add, --start and --for.',
    );
  if (renew === 'permanent' && seats === 'permanent')
    throw orderInvalid('--renew permanent is for the subscription. Leave out --seats.');
}

/** Refuses what only an existing customer can order. */
function checkFirst(steps: readonly Step[], { customer, products, seats, replaces }: Order): void {
  const isLater = hasStep(steps, ...seatChanges, 'merge', 'undo', 'cancel', 'reissue', 'rehost', 'rekey', 'update');
  if (isLater || (seats ?? replaces) !== undefined || (hasStep(steps, 'maintenance') && products === undefined))
    throw unknownCustomer(customer);
}

function checkLater(steps: readonly Step[], order: Order, last: LicenseEntry): void {
  const { customer, replaces } = order;
  if (hasStep(steps, 'merge') && hasStep(steps, 'undo')) throw orderInvalid('Use --merge first, and --undo after it.');
  if (replaces !== undefined && !hasStep(steps, 'rehost')) throw orderInvalid('--replaces needs --rehost.');
  const [isAnew, changesSeats] = [startsAnew(steps), hasStep(steps, ...seatChanges)];
  if (last.trialDays !== undefined && (changesSeats || (!isAnew && hasStep(steps, 'maintenance', 'trial'))))
    throw orderInvalid(
      `${customer} has a trial. Order --product with --for to sell a license, or with --trial for another trial.`,
    );
  if (isAnew && changesSeats) throw orderInvalid('--start-over excludes --renew, --add and --reduce.');
  if (!isAnew) checkChange(steps, order, last);
  if (hasStep(steps, 'cancel') && steps.some(({ kind }) => !['cancel', 'merge', 'rekey'].includes(kind)))
    throw orderInvalid('--cancel takes away all that the customer has, so it is an order of its own.');
  if (steps.length > 0) return;
  throw orderInvalid(
    last.sale === undefined
      ? `Nothing would change for ${customer}, whose last file is ${last.file}. Use --renew, --add or --rehost. To get that file again: lic customers ${customer} -o FILE`
      : `Nothing would change for ${customer}. Use --renew or --add. To see the key: lic office key ${customer}`,
  );
}

/** Refuses the options of a first license in an order that changes an existing one. */
function checkChange(steps: readonly Step[], order: Order, last: LicenseEntry): void {
  const { customer, products } = order;
  if (hasStep(steps, 'trial'))
    throw orderInvalid(
      `${customer} has a license already. Issue the trial under another name, or use --add with --for.`,
    );
  if (order.hostId !== undefined && last.servers.length > 0)
    throw orderInvalid(
      `${customer} has servers. Sell the single seat under another name, or replace a server with --rehost.`,
    );
  const extendsMaintenance = hasStep(steps, 'maintenance') && !hasStep(steps, 'add') && order.for === undefined;
  if (products !== undefined && !hasStep(steps, ...renewals) && !extendsMaintenance)
    throw orderInvalid(
      `${customer} has a license already. Use --add for more seats, --renew with --product for the next period, or --reduce, --undo or --start-over to correct it.`,
    );
  if (order.for !== undefined && !hasStep(steps, 'add')) throw orderInvalid('--for needs --add.');
  if (order.start !== undefined && !hasStep(steps, ...seatChanges) && !extendsMaintenance)
    throw orderInvalid('--start needs --add, --renew, --maintenance or --reduce.');
}
