import { type Order, orderInvalid } from '../input/order.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { unknownCustomer } from '../journal/journal.ts';

/** Whether an order replaces all that the customer has. Nothing of a trial carries over to what is bought after it. */
export function startsAnew({ startOver, products }: Order, last: LicenseEntry | undefined): boolean {
  if (last === undefined || startOver === true) return true;
  return products !== undefined && (last.trialDays !== undefined || last.holdings.length === 0);
}

/** Why a file is issued. Throws `UNKNOWN_CUSTOMER`, or `ORDER_INVALID` if the order's parts don't go together. */
export function reasonsOf(order: Order, last: LicenseEntry | undefined): string[] {
  const { customer, merge, undo, cancel, reissue, reduce, add, rekey, update, trial } = order;
  const renew = order.seats === 'permanent' ? undefined : order.renew;
  const maintenance = order.maintenance ?? (renew === undefined ? order.renew : undefined);
  checkChoices(order);
  if (trial !== undefined && maintenance !== undefined) throw orderInvalid('A trial has no maintenance.');
  if (last === undefined) {
    const isLater =
      merge ||
      undo ||
      cancel ||
      reissue ||
      order.seats ||
      renew ||
      reduce ||
      add ||
      order.rehost ||
      rekey ||
      update ||
      order.replaces;
    if (isLater || (maintenance !== undefined && order.products === undefined)) throw unknownCustomer(customer);
    if (order.sale === true) return ['first', 'sale'];
    return trial === undefined ? ['first'] : ['first', 'trial'];
  }
  checkParts(order, last);
  const startOver = startsAnew(order, last);
  const isMoved = last.hostId !== undefined && (order.hostId ?? last.hostId) !== last.hostId;
  const amend =
    (order.licensee ?? last.licensee) !== last.licensee ||
    (order.bindHosts ?? order.supersedes ?? order.termsOf) !== undefined;
  const rehost = order.rehost ?? isMoved;
  const given = { merge, undo, cancel, startOver, trial, renew, reduce, add, maintenance, rehost, rekey, update };
  const { sale, requests = [] } = order;
  const machines = sale !== true && order.machines !== undefined && order.machines !== last.sale?.machines;
  const activate = last.sale !== undefined && requests.length > 0;
  const reasons = Object.entries({ ...given, amend, reissue, sale, machines, activate }).flatMap(([reason, value]) =>
    value ? reason : [],
  );
  if (cancel === true && reasons.some((reason) => !['cancel', 'merge', 'rekey'].includes(reason)))
    throw orderInvalid('--cancel takes away all that the customer has, so it is an order of its own.');
  if (reasons.length > 0) return reasons;
  if (last.sale !== undefined)
    throw orderInvalid(
      `Nothing would change for ${customer}. Use --renew or --add. To see the key: lic office key ${customer}`,
    );
  throw orderInvalid(
    `Nothing would change for ${customer}, whose last file is ${last.file}. Use --renew, --add or --rehost. To get that file again: lic customers ${customer} -o FILE`,
  );
}

/** Refuses `seats` and `edition` in an order that would ignore them. */
function checkChoices({ seats, edition, products, add, reduce, renew, maintenance, update }: Order): void {
  if (edition !== undefined && (add ?? products) === undefined)
    throw orderInvalid('--edition needs --add or --product.');
  if (seats === undefined) return;
  if ((reduce ?? renew ?? (add === undefined ? maintenance : undefined)) === undefined && update !== true)
    throw orderInvalid('--seats needs --reduce, --update, --renew or --maintenance. The term of an add-on is --for.');
  if (renew !== undefined && seats.includes('-'))
    throw orderInvalid(
      '--renew takes no date as --seats. Use --maintenance, or continue an add-on with --add, --start and --for.',
    );
  if (renew === 'permanent' && seats === 'permanent')
    throw orderInvalid('--renew permanent is for the subscription. Leave out --seats.');
}

function checkParts(order: Order, last: LicenseEntry): void {
  const { customer, products, renew, add } = order;
  const changesSeats = (renew ?? add ?? order.reduce) !== undefined;
  if (order.merge === true && order.undo !== undefined) throw orderInvalid('Use --merge first, and --undo after it.');
  if (order.replaces !== undefined && order.rehost === undefined) throw orderInvalid('--replaces needs --rehost.');
  const isAnew = startsAnew(order, last);
  if (last.trialDays !== undefined && (changesSeats || (!isAnew && (order.maintenance ?? order.trial) !== undefined)))
    throw orderInvalid(
      `${customer} has a trial. Order --product with --for to sell a license, or with --trial for another trial.`,
    );
  if (isAnew && changesSeats) throw orderInvalid('--start-over excludes --renew, --add and --reduce.');
  if (isAnew) return;
  if (order.trial !== undefined)
    throw orderInvalid(
      `${customer} has a license already. Issue the trial under another name, or use --add with --for.`,
    );
  if (order.hostId !== undefined && last.servers.length > 0)
    throw orderInvalid(
      `${customer} has servers. Sell the single seat under another name, or replace a server with --rehost.`,
    );
  const extendsMaintenance = order.maintenance !== undefined && (add ?? order.for) === undefined;
  if (products !== undefined && renew === undefined && !extendsMaintenance)
    throw orderInvalid(
      `${customer} has a license already. Use --add for more seats, --renew with --product for the next period, or --reduce, --undo or --start-over to correct it.`,
    );
  if (order.for !== undefined && add === undefined) throw orderInvalid('--for needs --add.');
  if (order.start !== undefined && !changesSeats && !extendsMaintenance)
    throw orderInvalid('--start needs --add, --renew, --maintenance or --reduce.');
}
