import { licenseFilesMax, licenseLimits } from '@lic/core';
import { field } from './fields.ts';
import { quantitiesText, type Reader, type Wordings } from './words.ts';

/** Two definitions of one feature that differ in some terms. The products are the same for two editions of one. */
export interface Difference {
  readonly products: readonly [string, string];
  readonly terms: readonly string[];
  readonly feature: string;
}

/** The start of a sentence about a difference. */
export function differenceText({ products: [first, second], terms, feature }: Difference): string {
  const subject = first === second ? `Two editions of ${first}` : `The products ${first} and ${second}`;
  return `${subject} differ in ${terms.join(', ')} of "${feature}"`;
}

const tooManyDates = (customer: string): string =>
  `The seats of ${customer} would have too many different dates for a file of ${licenseFilesMax} licenses that each supersede at most ${licenseLimits.supersedesMax} others.`;

/** Why an order's products, terms or maintenance don't fit what the customer has. */
export const seatRefusals = {
  unknownProduct: ({ product, names }: { product: string; names: readonly string[] }) =>
    `The catalog has no product "${product}". It has: ${names.join(', ')}.`,
  termEndsBeforeStart: ({ from, until }: { from: string; until: string }) =>
    `The term would end on ${until} UTC, before its start on ${from} UTC.`,
  termInPast: ({ until }: { until: string }) => `The term would end on ${until} UTC, which is in the past.`,
  termTooLong: 'The term is too long. Use "permanent".',
  termsOfUnowned: ({ product }: { product: string }) => ({
    command: `--terms-of names ${product}, which the customer does not have.`,
    page: `${field('termsOf')} names ${product}, which the customer does not have.`,
  }),
  updateOfUnowned: ({ product }: { product: string }) => ({
    command: `--only names ${product}, which the customer does not have.`,
    page: `The customer does not have ${product}.`,
  }),
  updateOfNoSeats: ({ seats }: { seats: string }) => ({
    command: `--seats ${seats} selects nothing that the customer has.`,
    page: `The value ${seats} under ${field('seats')} selects nothing that the customer has.`,
  }),
  addOnAfterEnd: ({ until }: { until: string }) => ({
    text: `The license ends on ${until} UTC, before the add-on.`,
    command: 'Add --renew TERM, or --for TERM.',
    page: `Renew it first, or enter a ${field('for')}.`,
  }),
  noCommonEnd: {
    text: 'The license has no common end date that the add-on could share.',
    command: 'Add --for TERM.',
    page: `Enter a ${field('for')}.`,
  },
  reducesTooMany: (
    facts: { product: string; held: number; quantity: number; from: string; seats?: string | undefined },
    reader: Reader,
  ) => {
    const { product, held, quantity, from, seats } = facts;
    const selection = reader === 'command' ? ` with --seats ${seats}` : ` in the chosen ${field('seats')}`;
    return `The customer has ${quantitiesText([[product, held]], reader)} on ${from}${seats === undefined ? '' : selection}, so ${quantity} can't be taken away.`;
  },
  nothingToRenew: {
    text: 'There is nothing to renew: the license is permanent, or was reduced to nothing.',
    command: 'Use --maintenance or --add.',
    page: `Enter only a term under ${field('maintenance')}, or use “Add”.`,
  },
  renewalWithoutProducts: 'This renewal has no products. A license that is not renewed ends by itself.',
  renewalBeforeEnd: ({ from }: { from: string }) =>
    `The renewal can't start before ${from} UTC, the day after the license ended.`,
  renewalWithGap: ({ from }: { from: string }) => ({
    text: `The renewal starts on ${from} UTC, so that there is no gap or overlap.`,
    command: 'Leave out --start.',
    page: `Leave ${field('start')} empty.`,
  }),
  maintenanceWithoutPermanent: {
    text: 'Maintenance is for permanent products, and this order has none.',
    command: 'Use --for permanent.',
    page: `Leave ${field('maintenance')} empty, or sell them with the ${field('for')} permanent.`,
  },
  maintenanceOfNoSeats: ({ seats }: { seats: string }, reader: Reader) =>
    `${reader === 'command' ? `--seats ${seats}` : `The value ${seats} under ${field('seats')}`} selects no permanent seats. A date must be the last day of their maintenance.`,
  maintenanceNotExtended:
    'This order extends no maintenance: it lasts that long already, or all products are left out.',
  maintenanceWithQuantity: ({ product, quantity }: { product: string; quantity: number }) => ({
    text: 'This renews maintenance, so',
    command: `--product can only leave out one of the customer's products with 0, not order ${product}=${quantity}. Use --add or --reduce.`,
    page: `a quantity can only be 0, which leaves out one of the customer's products. To change ${product}, use “Add” or “Reduce”.`,
  }),
  maintenanceWithGap: ({ from }: { from: string }, reader: Reader) =>
    `The maintenance continues on ${from}. ${reader === 'command' ? '--start' : field('start')} is for a later day, once it has lapsed.`,
  addOnAfterMaintenance: ({ until }: { until: string }) => ({
    text: `The maintenance ended on ${until} UTC, before the add-on.`,
    command: 'Add --maintenance TERM.',
    page: `Enter a term under ${field('maintenance')}.`,
  }),
  productsConflict: ({ difference }: { difference: Difference }) => ({
    text: `${differenceText(difference)}, so they can't be combined.`,
    command: 'Make them agree in the catalog, and add --update.',
    page: "An admin must make them agree in the catalog, and update the customer's products.",
  }),
  localCountChanges: ({ feature }: { feature: string }) => ({
    text: `A license without servers has one count and one end for "${feature}". Change the quantity from today on,`,
    command: 'with --add or --reduce.',
    page: `with “Add” or “Reduce”, and leave ${field('start')} and ${field('for')} empty.`,
  }),
  addOnHasTooManyDates: ({ customer, term }: { customer: string; term: string | undefined }) => ({
    text: `${tooManyDates(customer)} Give the add-on the common end date:`,
    command: `--for ${term}, without --start.`,
    page: `enter ${term} under ${field('for')}, and leave ${field('start')} empty.`,
  }),
  tooManyDates: ({ customer }: { customer: string }) => ({
    text: tooManyDates(customer),
    command:
      'Give all seats a common end date with --start-over. If that is refused too, use --cancel, and then order all seats again.',
    page: 'Ask an admin to give all seats a common end date. If that is refused too, the admin can cancel the seats and order them again on the command line.',
  }),
} satisfies Wordings;
