// What clerks are told about imported subscribers, on the list of invoices. All functions are pure.
import { plural } from '@lic/runtime/internal/text';
import { dayOf } from '../input/calendar.ts';
import { covers, type Grant, grantOf, itemsOf } from '../issuing/subscription/items.ts';
import { eventsIn, paidPeriods, type Recorded } from '../issuing/subscription/paid-periods.ts';
import { timelineOf } from '../issuing/subscription/timeline.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { standingOrders } from '../journal/forks.ts';
import { isImported } from '../journal/imports.ts';
import type { ShopCustomer } from './proposal.ts';
import { featuresIn } from './shop-periods.ts';

/** The words for each kind of report, on the staff's page and in the command. */
export const importReportWords = {
  importRefunded: {
    title: 'A payment made before the import was refunded',
    advice:
      "The office has not changed the license. To disable the license key, cancel the customer's license. Cancelling also ends any later paid periods.",
  },
  importReduced: {
    title: 'The shop is billing for less than was imported',
    advice:
      'The office has recorded the new billing period with the lower quantity that the shop billed. If the customer should keep the imported quantity, increase the quantity in the shop.',
  },
  undelivered: {
    title: 'The shop charges for a change that it has not delivered',
    advice: 'This report does not change the license. Settle the change in the shop.',
  },
} as const;

/** Whether a customer's subscription was imported at this instant or later. */
export function isImportedSince(instant: string, files: readonly LicenseEntry[]): boolean {
  return files.some((one) => isImported(one) && one.period !== undefined && Date.parse(one.at) >= Date.parse(instant));
}

/** Describes what a new period takes from an imported subscriber. After the first renewal, the import is outdated. */
export function reductionOfImport(order: Recorded, customer: ShopCustomer): string | undefined {
  const { period } = order;
  if (period?.type !== 'paid' || !customer.files.some(isImported)) return undefined;
  const events = eventsIn(standingOrders(customer.files));
  const imported = events.find(isImported)?.period;
  if (imported?.type !== 'paid') return undefined;
  const wasRenewed = paidPeriods(events).some(({ from, until }) => from < period.from && until > imported.until);
  if (wasRenewed) return undefined;

  const featuresOf = featuresIn(customer);
  const lastDay = dayOf(period.until);
  const spans = timelineOf(paidPeriods([...events, order]), featuresOf);
  const after = spans.find(({ first, last }) => first <= lastDay && lastDay <= last);
  const before = grantOf(itemsOf(imported));
  if (after === undefined || covers(after, before, featuresOf)) return undefined;
  return `The customer was imported with ${inWords(before)}, but the billing period ${order.reference}, which starts on ${period.from}, reduces the license to ${inWords(after)}.`;
}

function inWords({ products, machines }: Grant): string {
  if (machines === 0) return Array.from(products, ([product, quantity]) => `${product}=${quantity}`).join(' and ');
  return `${[...products.keys()].join(' and ')} on ${plural(machines, 'desktop')}`;
}
