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
  return `More of ${names.join(', ')} grants nothing, because the customer has its features uncounted.`;
}

/** The warnings about a whole order: it can be read in two ways, seems to be a repeat, or corrects a file that is out. */
export const orderWarnings = {
  unclearEdition: ({ product }: { product: string }) => ({
    text: `The catalog has changed ${product}, and the new seats get it as the customer's oldest seats have it. Say which is meant:`,
    command: "--edition sold, or --edition catalog for today's.",
    page: `enter sold under ${field('edition')} of “Add”, or catalog for today's.`,
  }),
  unclearTerm: ({ until, terms }: { until: string | undefined; terms: readonly string[] }) => ({
    text: `The customer's seats have different terms, and the added ones ${until === undefined ? 'are permanent' : `end on ${until}`}.`,
    ...choice('for', terms),
  }),
  unclearMaintenance: ({ endedOn, ends }: { endedOn: string | undefined; ends: readonly (string | null)[] }) => {
    const differs = `has different ends (${ends.map((end) => end ?? 'none').join(', ')})`;
    return {
      text: `The customer's maintenance ${endedOn === undefined ? differs : `ended on ${endedOn}`}, and the new seats get the latest date of their features. Say what they were sold with:`,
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
      text: `The seats of ${facts.product} have different terms, and this takes ${parts.join(' and ')}.`,
      command: `Say which are meant: ${facts.terms.map((term) => `--seats ${term}`).join(' or ')}.`,
      page: choice('seats', facts.terms).page,
    };
  },
  renewsMaintenanceToo: (facts: Renewed & { term: string | undefined }, reader: Reader) => ({
    text: `${renewedText(facts, reader)}, and also the maintenance of the permanent seats. For the maintenance alone,`,
    command: `use --maintenance ${facts.term} instead. Otherwise add --seats subscription, or --seats all for both.`,
    page: `enter permanent under ${field('seats')}. Otherwise enter subscription, or all for both.`,
  }),
  renewsNoAddOn: (facts: Renewed & { addOns: Quantities }, reader: Reader) => ({
    text: `${renewedText(facts, reader)}, and not the add-on ${quantitiesText(facts.addOns, reader)}.`,
    command: 'Say so with --seats subscription, or continue the add-on with --add, --start and --for.',
    page: `To continue the add-on, use “Add” with a ${field('start')} and a ${field('for')}.`,
  }),
  unclearRenewedEdition: ({ product, count, isGrowing }: { product: string; count: number; isGrowing: boolean }) => ({
    text: `The subscription has ${product} in ${count} editions, and the one that was bought ${isGrowing ? 'last grows' : 'first shrinks'}.`,
    command: "Add --update to give all seats today's, or use --add with --edition.",
    page: `To add seats of a specific edition, use “Add” with an ${field('edition')}.`,
  }),
  updatesPermanentToo: ({ quantities }: { quantities: Quantities }, reader: Reader) => ({
    text: `This updates the permanent ${quantitiesText(quantities, reader)} as well as the rented seats.`,
    command: 'Say which are meant: --seats rented, --seats permanent or --seats all.',
    page: '',
  }),
  grantsRevokedSeats: ({ day, quantities }: { day: string; quantities: Quantities }, reader: Reader) => ({
    text: `The current license was revoked on ${day}, and this file has its seats again${quantities.length > 0 ? `: ${quantitiesText(quantities, reader)}` : ''}.`,
    command: 'Say so with --reissue. If they were refunded, use --cancel first, or --start-over.',
    page: 'If they were refunded, use “Cancel” first.',
  }),
  idleSeats: ({ names }: { names: readonly string[] }) => idleText(names),
  hostedCorrected: 'This takes something away. The hosted server applies it within ten minutes.',
  hostedCancelled:
    'This cancels all hosted seats. Their connections close within ten minutes, and borrowed seats work until they end.',
  idleOnDesktops: ({ names }: { names: readonly string[] }) => ({
    text: `${idleText(names)} For more desktops,`,
    command: 'raise their number with --machines.',
    page: `use ${field('addMachines')} under “Add”.`,
  }),
  idleOnSingleSeat: ({ names }: { names: readonly string[] }) => ({
    text: `${idleText(names)} For more desktops,`,
    command: 'use lic office key, and then --machines.',
    page: `use “Give a key”, and then ${field('addMachines')} under “Add”.`,
  }),
  placesLost: ({ count, places }: { count: number; places: number }, reader: Reader) =>
    `${count} machines are active, and only ${places} can stay. The newest lose their places, unless you release others first${reader === 'command' ? ' with lic office release' : ''}. Their files work until they end.`,

  saleCancelled:
    'Nothing is left, so the key and all refreshes are refused. A file that a machine already has works until it ends.',
  saleCorrected:
    'This correction reaches each machine with its next file. A file that a machine already has works until it ends.',
  fileCancelled:
    "Nothing is left, so all of the customer's licenses are revoked. A file that was already sent can't be recalled: it works until it ends, except in products that list it as revoked.",
  fileCorrected:
    "A file that was already sent can't be recalled: the customer can go on using it until it ends. This correction takes effect only when they load the new file.",
  maintenanceDropped: {
    text: 'The customer had maintenance.',
    command: 'Without --maintenance, its end date no longer limits the releases.',
    page: `Without ${field('maintenance')}, its end date no longer limits the releases.`,
  },

  secondTrial: ({ file }: { file: string }) => `${file} was a trial already. This one starts anew.`,
  repeatsUndone: ({ file }: { file: string }) => `${file} had this order, and was taken back. This issues it again.`,
  repeatsMaintenance: ({ file }: { file: string }) =>
    `${file} has renewed the maintenance already. This adds another period.`,
  repeatsRenewal: ({ file, until }: { file: string; until: string | undefined }) =>
    `${file} has renewed the license until ${until} already. This adds another period.`,
  repeatsAddOn: ({ file }: { file: string }) => `${file} has added the same today. This adds it again.`,
  leftOutOfMerge: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `${orderText(order, reader)} is left out, because the other copy has changed the same. Order it again if both are meant.`,
  mergedTwice: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `Both copies have ordered the same as ${orderText(order, reader)}. It counts twice.`,
} satisfies Wordings;
