import { licenseFilesMax, licenseLimits } from '@lic/core/internal';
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
  `The seats of ${customer} would have too many different start and end dates to fit in one file. A file holds at most ${licenseFilesMax} licenses, and each license can supersede at most ${licenseLimits.supersedesMax} others.`;

/** Why an order's products, terms or maintenance don't fit what the customer has. */
export const seatRefusals = {
  unknownProduct: ({ product, names }: { product: string; names: readonly string[] }) =>
    `The catalog has no product "${product}". Available products: ${names.join(', ')}.`,
  termEndsBeforeStart: ({ from, until }: { from: string; until: string }) =>
    `The term would end on ${until} UTC, before its start on ${from} UTC.`,
  termInPast: ({ until }: { until: string }) => `The term would end on ${until} UTC, which is in the past.`,
  termTooLong: 'The term is too long. For a license that never expires, use "permanent".',
  termsOfUnowned: ({ product }: { product: string }) => ({
    command: `--terms-of specifies ${product}, which the customer does not have.`,
    page: `${field('termsOf')} specifies ${product}, which the customer does not have.`,
  }),
  updateOfUnowned: ({ product }: { product: string }) => ({
    command: `--only specifies ${product}, which the customer does not have.`,
    page: `The customer does not have ${product}.`,
  }),
  updateOfNoSeats: ({ seats }: { seats: string }) => ({
    command: `--seats ${seats} matches none of the customer's seats.`,
    page: `The customer has no seats that match the term or end date in the ${field('seats')} field (${seats}).`,
  }),
  addOnAfterEnd: ({ until }: { until: string }) => ({
    text: `The license expires on ${until} UTC, before the add-on starts.`,
    command: 'Add --renew TERM, or --for TERM.',
    page: `Renew the license first, or fill in the ${field('for')} field.`,
  }),
  noCommonEnd: {
    text: 'The add-on needs its own term, because the existing seats have no common end date.',
    command: 'Add --for TERM.',
    page: `Enter a ${field('for')}.`,
  },
  reducesTooMany: (
    facts: { product: string; held: number; quantity: number; from: string; seats?: string | undefined },
    reader: Reader,
  ) => {
    const { product, held, quantity, from, seats } = facts;
    const selection = reader === 'command' ? ` with --seats ${seats}` : ` in the chosen ${field('seats')}`;
    return `The quantity can't be reduced by ${quantity}. On ${from}, the customer has ${quantitiesText([[product, held]], reader)}${seats === undefined ? '' : selection}.`;
  },
  nothingToRenew: {
    text: 'There is nothing to renew: the license is permanent, or all of its seats were removed.',
    command: 'Use --maintenance or --add.',
    page: `To extend the maintenance, fill in only the ${field('maintenance')} field. To add seats, choose “Add”.`,
  },
  renewalWithoutProducts: 'This renewal has no products. A license that is not renewed expires automatically.',
  renewalBeforeEnd: ({ from }: { from: string }) =>
    `The renewal can't start before ${from} UTC, the day after the license expired.`,
  renewalWithGap: ({ from }: { from: string }) => ({
    text: `The renewal starts on ${from} UTC, so that there is no gap or overlap.`,
    command: 'Omit --start.',
    page: `Leave ${field('start')} empty.`,
  }),
  maintenanceWithoutPermanent: {
    text: 'Maintenance applies only to permanent products, and this order has no permanent products.',
    command: 'Use --for permanent.',
    page: `Leave ${field('maintenance')} empty, or enter "permanent" in the ${field('for')} field.`,
  },
  maintenanceOfNoSeats: ({ seats }: { seats: string }, reader: Reader) =>
    `${reader === 'command' ? `--seats ${seats}` : `The value ${seats} under ${field('seats')}`} matches no permanent seats. A date must be the last day of their maintenance.`,
  maintenanceNotExtended:
    'This order does not extend any maintenance: the maintenance already covers the requested term, or all products are excluded.',
  maintenanceWithQuantity: ({ product, quantity }: { product: string; quantity: number }) => ({
    text: 'This renews maintenance, so',
    command: `--product can only exclude one of the customer's products with 0, not order ${product}=${quantity}. Use --add or --reduce.`,
    page: `a quantity can only be 0, which excludes one of the customer's products. To change ${product}, use “Add” or “Reduce”.`,
  }),
  maintenanceWithGap: ({ from }: { from: string }, reader: Reader) =>
    `The renewed maintenance starts on ${from}. ${reader === 'command' ? '--start' : field('start')} can specify a later date only if the current maintenance has already expired.`,
  addOnAfterMaintenance: ({ until }: { until: string }) => ({
    text: `The maintenance expired on ${until} UTC, before the add-on starts.`,
    command: 'Add --maintenance TERM.',
    page: `Enter a term under ${field('maintenance')}.`,
  }),
  productsConflict: ({ difference }: { difference: Difference }) => ({
    text: `${differenceText(difference)}, so they can't be combined.`,
    command: 'In the catalog, give this feature the same terms in all products. Then rerun the command with --update.',
    page: "An admin must edit the catalog so that this feature has the same terms in all products, and then update the customer's products.",
  }),
  localCountChanges: ({ feature }: { feature: string }) => ({
    text: `A license without servers can have only one count and one expiry date for "${feature}". Change the quantity starting today,`,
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
      'Use --start-over to give all seats a common end date. If that is also rejected, use --cancel, and then order all seats again.',
    page: 'Ask an admin to give all seats a common end date. If that is also rejected, the admin can cancel the seats and order them again on the command line.',
  }),
} satisfies Wordings;
