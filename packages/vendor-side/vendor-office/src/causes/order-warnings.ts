import { plain, plural } from '@lic/runtime/internal/text';
import { choice, field } from './fields.ts';
import { orderText, type RecordedOrder } from './recorded-order.ts';
import { type Quantities, quantitiesText, type Reader, type Wordings } from './words.ts';

type Renewed = {
  quantities: Quantities;
  until: string | undefined;
  hasEnded: boolean;
};

function renewedText({ quantities, until, hasEnded }: Renewed, reader: Reader): string {
  return `This renews the rented ${quantitiesText(quantities, reader)}, which ${hasEnded ? 'ended' : 'ends'} on ${until}`;
}

function idleText(names: readonly string[]): string {
  return `Adding seats of ${names.join(', ')} has no effect, because the customer's seats are already uncounted (unlimited).`;
}

/** The warnings about a whole order: it can be read in two ways, seems to be a repeat, or corrects a file that is out. */
export const orderWarnings = {
  unclearEdition: ({ product }: { product: string }) => ({
    text: `The catalog entry for ${product} has changed, and the new seats would get the same edition as the customer's oldest seats.`,
    command: 'Use --edition sold for the edition already sold, or --edition catalog for the current one.',
    page: `In the ${field('edition')} field of “Add”, enter sold for the edition already sold, or catalog for the current one.`,
  }),
  unclearTerm: ({ until, terms }: { until: string | undefined; terms: readonly string[] }) => ({
    text: `The customer's seats have different terms, and the added ones ${until === undefined ? 'are permanent' : `end on ${until}`}.`,
    ...choice('for', terms),
  }),
  unclearMaintenance: ({ endedOn, ends }: { endedOn: string | undefined; ends: readonly (string | null)[] }) => {
    const differs = `has different end dates (${ends.map((end) => end ?? 'none').join(', ')})`;
    return {
      text: `The customer's maintenance ${endedOn === undefined ? differs : `ended on ${endedOn}`}, and the new seats would get the latest maintenance date of their features. Specify the maintenance that was sold with the new seats:`,
      command: '--maintenance TERM or DATE.',
      page: `enter a term or a last day under ${field('maintenance')}.`,
    };
  },
  unclearReduction: (facts: {
    product: string;
    taken: readonly { amount: number; term: string }[];
    terms: readonly string[];
  }) => {
    const parts = facts.taken.map(
      ({ amount, term }) => `${amount} from the ${term.includes('-') ? `seats that end on ${term}` : `${term} seats`}`,
    );
    return {
      text: `The seats of ${facts.product} have different terms, and this order removes ${parts.join(' and ')}.`,
      command: `Specify which seats you mean: ${facts.terms.map((term) => `--seats ${term}`).join(' or ')}.`,
      page: choice('seats', facts.terms).page,
    };
  },
  renewsMaintenanceToo: (facts: Renewed & { term: string | undefined }, reader: Reader) => ({
    text: `${renewedText(facts, reader)}, and also the maintenance of the permanent seats. To renew only the maintenance,`,
    command: `use --maintenance ${facts.term} instead. Otherwise add --seats subscription, or --seats all for both.`,
    page: `enter permanent under ${field('seats')}. Otherwise enter subscription, or all for both.`,
  }),
  renewsNoAddOn: (facts: Renewed & { addOns: Quantities }, reader: Reader) => ({
    text: `${renewedText(facts, reader)}, but not the add-on ${quantitiesText(facts.addOns, reader)}.`,
    command:
      'To renew without the add-on, add --seats subscription. To extend the add-on, use --add with --start and --for.',
    page: `To extend the add-on, choose “Add” and fill in the ${field('start')} and ${field('for')} fields.`,
  }),
  unclearRenewedEdition: ({ product, count, isGrowing }: { product: string; count: number; isGrowing: boolean }) => ({
    text: `The subscription includes ${count} editions of ${product}. ${isGrowing ? 'This order adds seats to the edition that was bought last' : 'This order removes seats from the edition that was bought first'}.`,
    command:
      'To move all seats to the current edition, add --update. To add seats of a specific edition, use --add with --edition.',
    page: `To add seats of a specific edition, choose “Add” and fill in the ${field('edition')} field.`,
  }),
  updatesPermanentToo: ({ quantities }: { quantities: Quantities }, reader: Reader) => ({
    text: `This order updates both the rented seats and the permanent seats (${quantitiesText(quantities, reader)}).`,
    command: 'Specify which seats the order applies to: --seats rented, --seats permanent or --seats all.',
    page: '',
  }),
  grantsRevokedSeats: ({ day, quantities }: { day: string; quantities: Quantities }, reader: Reader) => ({
    text: `The current license was revoked on ${day}, and the new file grants the revoked seats again${quantities.length > 0 ? `: ${quantitiesText(quantities, reader)}` : ''}.`,
    command:
      'To grant the seats again, add --reissue. If the seats were refunded, either use --cancel first, or use --start-over.',
    page: 'If the seats were refunded, use “Cancel the license” first.',
  }),
  idleSeats: ({ names }: { names: readonly string[] }) => idleText(names),
  hostedCorrected:
    "This order reduces the customer's entitlements. The hosted server applies the change within ten minutes.",
  hostedCancelled:
    'This cancels all hosted seats. Clients are disconnected within ten minutes, and borrowed seats work until they expire.',
  idleOnDesktops: ({ names }: { names: readonly string[] }) => ({
    text: `${idleText(names)} For more desktops,`,
    command: 'increase the number with --machines.',
    page: `use ${field('addMachines')} under “Add”.`,
  }),
  idleOnSingleSeat: ({ names }: { names: readonly string[] }) => ({
    text: `${idleText(names)} For more desktops,`,
    command: 'use `lic office key`, and then --machines.',
    page: `use “Give a key”, and then ${field('addMachines')} under “Add”.`,
  }),
  placesLost: ({ count, places }: { count: number; places: number }, reader: Reader) =>
    `${count} machines are active, and only ${places} can stay. The newest machines lose their activations, offline machines last, unless you release others first${reader === 'command' ? ' with `lic office release`' : ''}. Their license files remain valid until they expire.`,

  saleCancelled:
    'No products remain, so the license key can no longer activate machines or refresh their licenses. Existing license files remain valid until they expire.',
  saleCorrected:
    'Each machine receives this correction the next time it refreshes its license. Existing license files remain valid until they expire.',
  fileCancelled:
    "No seats remain, so all of the customer's licenses are revoked. A file that was already sent can't be recalled: it remains valid until it expires, except in product releases whose revocation list includes it.",
  fileCorrected:
    "A file that was already sent can't be recalled: the customer can keep using it until it expires. This correction takes effect only when the customer loads the new file.",
  maintenanceDropped: {
    text: "The customer's previous license had a maintenance term, but this order has none.",
    command: 'Without --maintenance, the permanent seats are valid for all future releases of the product.',
    page: `Without ${field('maintenance')}, the permanent seats are valid for all future releases of the product.`,
  },

  resumesCustomer: ({ customer, licensee, machines }: { customer: string; licensee: string; machines: number }) =>
    `This order resumes the cancelled customer ${customer} (${plain(licensee)}), and keeps that customer's ${machines > 0 ? `${plural(machines, 'activated machine')}, ` : ''}history and e-mail address, unless the order has a new address. A different buyer needs another short name.`,
  secondTrial: ({ file }: { file: string }) => `${file} was already a trial. This order starts a new trial period.`,
  repeatsUndone: ({ file }: { file: string }) =>
    `${file} contained the same order, which was undone. This issues the order again.`,
  repeatsMaintenance: ({ file }: { file: string }) =>
    `${file} already renewed the maintenance. This adds another period.`,
  repeatsRenewal: ({ file, until }: { file: string; until: string | undefined }) =>
    `${file} already renewed the license until ${until}. This adds another period.`,
  repeatsAddOn: ({ file }: { file: string }) =>
    `${file} already added the same products today. This order adds them again.`,
  leftOutOfMerge: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `${orderText(order, reader)} is omitted because it conflicts with an order in the other copy of the office. If both orders are intended, place the omitted one again.`,
  mergedTwice: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `Both copies of the office recorded an order identical to ${orderText(order, reader)}. Both orders are counted.`,
} satisfies Wordings;
