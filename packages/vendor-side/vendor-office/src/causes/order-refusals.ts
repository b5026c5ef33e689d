import { plain } from '@lic/interfaces';
import { field } from './fields.ts';
import { orderText, type RecordedOrder } from './recorded-order.ts';
import type { Reader, Wordings, Words } from './words.ts';

type Named = {
  customer: string;
};

/** A conflict between options that the page does not have. */
function conflict(command: string): Words {
  return { command, page: "The parts of this order don't go together." };
}

/** Why the steps of an order don't fit each other, or the customer. */
export const orderRefusals = {
  trialWithMaintenance: 'A trial has no maintenance.',
  periodNotAlone: 'A period needs a reference, and is an order of its own.',
  periodBeforeSale: 'A subscription begins with the sale of a paid period.',
  onlyWithoutUpdate: conflict('--only needs --update.'),
  undoWithMerge: conflict('Use --merge first, and --undo after it.'),
  replacesWithoutRehost: conflict('--replaces needs --rehost.'),
  startOverWithChange: conflict('--start-over excludes --renew, --add and --reduce.'),
  cancelNotAlone: conflict('--cancel takes away all that the customer has, so it is an order of its own.'),
  severalMachineCounts: conflict('An order takes only one of machines, addMachines and reduceMachines.'),
  editionWithoutProducts: {
    command: '--edition needs --add or --product.',
    page: `${field('edition')} applies to added products. Enter a quantity, or leave ${field('edition')} empty.`,
  },
  seatsWithoutChange: {
    command: '--seats needs --reduce, --update, --renew or --maintenance. The term of an add-on is --for.',
    page: `${field('seats')} chooses the products that are renewed or taken away. Enter a term or a quantity, or leave ${field('seats')} empty.`,
  },
  renewalOfDatedSeats: {
    command:
      '--renew takes no date as --seats. Use --maintenance, or continue an add-on with --add, --start and --for.',
    page: `A renewal takes no date under ${field('seats')}. To continue an add-on, use “Add” with a ${field('start')} and a ${field('for')}.`,
  },
  permanentRenewedPermanently: {
    command: '--renew permanent is for the subscription. Leave out --seats.',
    page: `Only rented seats can become permanent. Leave ${field('seats')} empty.`,
  },
  termWithoutProducts: {
    command: '--for needs --add.',
    page: `${field('for')} applies to added products, and desktops last as long as the license. Enter a quantity, or leave ${field('for')} empty.`,
  },
  startWithoutProducts: {
    command: '--start needs --add, --renew, --maintenance or --reduce.',
    page: `${field('start')} applies to products, and desktops change at once. Enter a term or a quantity, or leave ${field('start')} empty.`,
  },
  changeOfTrial: ({ customer }: Named) => ({
    text: `${customer} has a trial.`,
    command: 'Order --product with --for to sell a license, or with --trial for another trial.',
    page: 'Use “Sell a license”.',
  }),
  trialAfterLicense: ({ customer }: Named) => ({
    text: `${customer} has a license already.`,
    command: 'Issue the trial under another name, or use --add with --for.',
    page: `Use “Add” with a ${field('for')}.`,
  }),
  seatBesideServers: ({ customer }: Named) => ({
    text: `${customer} has servers.`,
    command: 'Sell the single seat under another name, or replace a server with --rehost.',
    page: 'Sell the single seat under another name.',
  }),
  productsWithoutRenewal: ({ customer }: Named) => ({
    command: `${customer} has a license already. Use --add for more seats, --renew with --product for the next period, or --reduce, --undo or --start-over to correct it.`,
    page: `The quantities are for the next period. Enter its term under ${field('renew')}, or use “Add” or “Reduce”.`,
  }),
  noChange: ({ customer, file }: Named & { file?: string | undefined }) => ({
    command:
      file === undefined
        ? `Nothing would change for ${customer}. Use --renew or --add. To see the key: lic office key ${customer}`
        : `Nothing would change for ${customer}, whose last file is ${file}. Use --renew, --add or --rehost. To get that file again: lic customers ${customer} -o FILE`,
    page: `Nothing would change for ${customer}. Enter what should change.`,
  }),
  noProducts: { text: 'The order has no products.', command: '', page: 'Enter a quantity.' },
  noProductsOrTerm: {
    command: 'A first license needs products and a term, such as --product studio=25 --for 1y.',
    page: `A sale needs a ${field('for')}, and the quantity of at least one product.`,
  },
  allCancelled: ({ customer }: Named) => ({
    text: `All that ${customer} had is cancelled.`,
    command: 'Sell a license with --product and --for.',
    page: 'Use “Sell again”.',
  }),
  licenseEnded: { text: 'The license has ended.', command: 'Add --renew TERM.', page: 'Renew it first.' },
  subscriptionEnded: "The license has ended. It continues with the shop's next period.",
  saleToCustomer: ({ customer }: Named) => ({
    text: `${customer} is a customer already.`,
    command: `Order more with lic issue ${customer}, show the key with lic office key ${customer}, or sell under another name.`,
    page: `Find them and use “Add” or “Renew”, or enter another name under ${field('customer')}.`,
  }),
  noDesktopKey: ({ customer }: Named) => ({
    text: `${customer} has no key for desktops.`,
    command: 'A new or cancelled customer gets one with lic sell --machines, and a single seat with lic office key.',
    page: `A new or cancelled customer gets one from a sale with ${field('machines')}, and a single seat with “Give a key”.`,
  }),
  desktopsOutOfRange: ({ customer, count, countMax }: Named & { count: number; countMax: number }) =>
    `${customer} has ${count} desktop${count === 1 ? '' : 's'}, and a sale must have 1 to ${countMax}. To take all away, cancel it.`,
  keyWithOwnMachine: ({ customer }: Named) =>
    conflict(`${customer} activates with a key, so the order takes no --host-id, --trial, --rehost or --rekey.`),
  desktopsWithServers: conflict(
    'A sale for desktops has no servers, so it takes no --request, --bind-hosts or --supersedes.',
  ),
  hostedWithMachines: ({ customer }: Named) => ({
    text: `The seats of ${customer} are hosted, and the service decides where they run.`,
    command: 'The order takes no --machines, --request, --rehost, --host-id, --trial, --bind-hosts or --supersedes.',
    page: `Leave ${field('machines')} empty.`,
  }),
  noMoveIn: ({ customer }: Named) => ({
    text: `${customer} has its own servers, and seats can't move from there into hosting. Sell hosted seats under a new customer name, and let the old license run out.`,
    command: 'For example: lic sell NEW-NAME --product PRODUCT=SEATS --for 1y --hosted',
    page: '',
  }),
  hostedWithoutSale: 'Only a new sale can be for hosted seats.',
  hostingNotSetUp:
    'The catalog has no addresses for hosted seats. Add a line such as: hosting: { addresses: ["tls://seats.example.com:7443"] }',
  seatWithServers: conflict(
    'A trial or a single seat has no servers, so it takes no --request, --rehost, --bind-hosts or --supersedes. Name its machine with --host-id.',
  ),

  undoOfPlace: {
    text: "That order has decided where the license runs, so it can't be undone.",
    command: 'Use --cancel or --rehost.',
    page: 'Use “Cancel”.',
  },
  undoOfCancelled: ({ order, name }: { order: RecordedOrder; name: string }, reader: Reader) =>
    `${orderText(order, reader)} was cancelled by ${name}. Take that one back first.`,
  undoOfMerge: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `${orderText(order, reader)} is a merge. Take back one of the orders that it has merged.`,
  undoOfBase: ({ order }: { order: RecordedOrder }, reader: Reader) => ({
    text: `A later order builds on ${orderText(order, reader)}. Take that one back first,`,
    command: 'or use --reduce or --cancel.',
    page: 'or use “Reduce” or “Cancel”.',
  }),
  undoOfSeveral: ({ name, keyed }: { name: string; keyed: readonly { key: string; order: RecordedOrder }[] }) => ({
    text: `Several orders have the name "${plain(name)}".`,
    command: `Use:${keyed.map(({ key, order }) => `\n  --undo ${key} for ${orderText(order, 'command')}`).join('')}`,
    page: 'Choose one in the history.',
  }),
  undoneAlready: ({ name }: { name: string }) => ({
    command: `The order "${plain(name)}" was taken back already.`,
    page: 'That order was taken back already.',
  }),
  undoOfUnknown: ({ customer, name }: Named & { name: string }) => ({
    command: `There is no file or reference "${plain(name)}". lic customers ${customer} lists the orders.`,
    page: `${customer} has no such order. Choose one in the history.`,
  }),
  nothingToMerge: ({ file }: { file: string }) => `There is nothing to merge: ${file} has all orders.`,
} satisfies Wordings;
