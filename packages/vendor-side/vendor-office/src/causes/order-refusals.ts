import { plain, plural } from '@lic/runtime/internal/text';
import { field } from './fields.ts';
import { orderText, type RecordedOrder } from './recorded-order.ts';
import type { Reader, Wordings, Words } from './words.ts';

type Named = {
  customer: string;
};

/** A conflict between options that the page does not have. */
function conflict(command: string): Words {
  return { command, page: "This order contains options that can't be combined." };
}

/** Why the steps of an order don't fit each other, or the customer. */
export const orderRefusals = {
  trialWithMaintenance: "A trial can't include maintenance.",
  periodNotAlone: 'A subscription period requires a reference and must be a separate order.',
  periodBeforeSale: 'The first order for a subscription must be a sale that includes a paid billing period.',
  onlyWithoutUpdate: conflict('--only requires --update.'),
  undoWithMerge: conflict('Use --merge first, and then --undo.'),
  replacesWithoutRehost: conflict('--replaces requires --rehost.'),
  startOverWithChange: conflict("--start-over can't be combined with --renew, --add or --reduce."),
  cancelNotAlone: conflict('--cancel removes everything the customer has, so it must be a separate order.'),
  severalMachineCounts: conflict('An order can have only one of machines, addMachines and reduceMachines.'),
  editionWithoutProducts: {
    command: '--edition requires --add or --product.',
    page: `${field('edition')} applies to added products. Enter a quantity, or leave ${field('edition')} empty.`,
  },
  seatsWithoutChange: {
    command: '--seats requires --reduce, --update, --renew or --maintenance. Set the term of an add-on with --for.',
    page: `${field('seats')} selects the products to renew or remove. Enter a term or a quantity, or leave ${field('seats')} empty.`,
  },
  renewalOfDatedSeats: {
    command:
      "--renew can't be combined with a date in --seats. Use --maintenance, or extend an add-on with --add, --start and --for.",
    page: `For a renewal, the ${field('seats')} field can't be a date. To extend an add-on instead, choose “Add” and fill in the ${field('start')} and ${field('for')} fields.`,
  },
  permanentRenewedPermanently: {
    command: '--renew permanent applies to the subscription. Omit --seats.',
    page: `Only rented seats can become permanent. Leave ${field('seats')} empty.`,
  },
  termWithoutProducts: {
    command: '--for requires --add.',
    page: `${field('for')} applies to added products, and desktops last as long as the license. Enter a quantity, or leave ${field('for')} empty.`,
  },
  startWithoutProducts: {
    command: '--start requires --add, --renew, --maintenance or --reduce.',
    page: `${field('start')} applies only to products; the number of desktops changes immediately. Enter a term or a quantity, or leave ${field('start')} empty.`,
  },
  changeOfTrial: ({ customer }: Named) => ({
    text: `${customer} has a trial.`,
    command: 'To sell a license, use --product with --for. For another trial, use --product with --trial.',
    page: 'Use “Sell a license”.',
  }),
  trialAfterLicense: ({ customer }: Named) => ({
    text: `${customer} already has a license.`,
    command: 'Issue the trial under a different customer name, or add temporary seats with --add and --for.',
    page: `Choose “Add” and fill in the ${field('for')} field.`,
  }),
  seatBesideServers: ({ customer }: Named) => ({
    text: `${customer} already has a license for servers.`,
    command: 'Sell the single seat under another customer name, or replace a server with --rehost.',
    page: 'Sell the single seat under another customer name.',
  }),
  productsWithoutRenewal: ({ customer }: Named) => ({
    command: `${customer} already has a license. Use --add for more seats, --renew with --product for the next period, or --reduce, --undo or --start-over to correct it.`,
    page: `These quantities apply to a renewal, which requires a term. Enter the term in the ${field('renew')} field. To change the current seats instead, use “Add” or “Reduce”.`,
  }),
  noChange: ({ customer, file }: Named & { file?: string | undefined }) => ({
    command:
      file === undefined
        ? `This order changes nothing for ${customer}. Use --renew or --add. To see the key: lic office key ${customer}`
        : `This order changes nothing for ${customer}, whose latest file is ${file}. Use --renew, --add or --rehost. To get that file again: lic customers ${customer} -o FILE`,
    page: `This order changes nothing for ${customer}. Enter at least one change.`,
  }),
  noProducts: { text: 'The order has no products.', command: '', page: 'Enter a quantity.' },
  noProductsOrTerm: {
    command: 'Specify the products and a term, such as --product studio=25 --for 1y.',
    page: `A sale requires a ${field('for')} and a quantity for at least one product.`,
  },
  allCancelled: ({ customer }: Named) => ({
    text: `All products for ${customer} have been cancelled.`,
    command: 'Sell a license with --product and --for.',
    page: 'Use “Sell again”.',
  }),
  licenseEnded: { text: 'The license has expired.', command: 'Add --renew TERM.', page: 'Renew it first.' },
  subscriptionEnded: 'The license has expired. It will be renewed when the shop reports the next paid period.',
  saleToCustomer: ({ customer }: Named) => ({
    text: `${customer} is already a customer.`,
    command: `To add products, run \`lic issue ${customer}\`. To show the license key, run \`lic office key ${customer}\`. For a separate sale, use a different customer name.`,
    page: `Open that customer and use “Add” or “Renew”, or enter a different name in the ${field('customer')} field.`,
  }),
  noDesktopKey: ({ customer }: Named) => ({
    text: `${customer} has no key for desktops.`,
    command:
      'To create a key, use `lic sell --machines` for a new or cancelled customer, or `lic office key` for a single seat.',
    page: `To create a key, record a sale with ${field('machines')} for a new or cancelled customer, or use “Give a key” for a single seat.`,
  }),
  desktopsOutOfRange: ({ customer, count, countMax }: Named & { count: number; countMax: number }) =>
    `${customer} has ${plural(count, 'desktop')}, but a sale must have 1 to ${countMax}. To remove them all, cancel the sale.`,
  keyWithOwnMachine: ({ customer }: Named) =>
    conflict(`${customer} activates with a key, so the order can't include --host-id, --trial, --rehost or --rekey.`),
  desktopsWithServers: conflict(
    "A sale for desktops has no servers, so the order can't include --request, --bind-hosts or --supersedes.",
  ),
  hostedWithMachines: ({ customer }: Named) => ({
    text: `The seats of ${customer} are hosted, so the hosting service assigns their server.`,
    command:
      "The order can't include --machines, --request, --rehost, --host-id, --trial, --bind-hosts or --supersedes.",
    page: `Leave ${field('machines')} empty.`,
  }),
  noMoveIn: ({ customer }: Named) => ({
    text: `${customer} has its own servers, and seats can't move from there into hosting. Sell hosted seats under a new customer name, and let the old license expire.`,
    command: 'For example: lic sell NEW-NAME --product PRODUCT=SEATS --for 1y --hosted',
    page: '',
  }),
  hostedWithoutSale: 'Hosted seats can be chosen only for a new sale.',
  hostingNotSetUp:
    'The catalog has no addresses for hosted seats. Add a line such as: hosting: { addresses: ["tls://seats.example.com:7443"] }',
  seatWithServers: conflict(
    "A trial or a single seat has no servers, so the order can't include --request, --rehost, --bind-hosts or --supersedes. Specify its machine with --host-id.",
  ),

  undoOfPlace: {
    text: "That order can't be undone, because it determined which machines can use the license.",
    command: 'Use --cancel or --rehost.',
    page: 'Use “Cancel the license”.',
  },
  undoOfCancelled: ({ order, name }: { order: RecordedOrder; name: string }, reader: Reader) =>
    `${orderText(order, reader)} was cancelled by ${name}. Undo ${name} first.`,
  undoOfMerge: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `${orderText(order, reader)} is a merge. Undo one of the orders that it merged.`,
  // An order that has waited since an earlier release has no `later`.
  undoOfBase: ({ order, later }: { order: RecordedOrder; later?: RecordedOrder }, reader: Reader) => ({
    text: `A later order depends on ${orderText(order, reader)}. Undo ${later === undefined ? 'the later order' : orderText(later, reader)} first,`,
    command: 'or use --reduce or --cancel.',
    page: 'or use “Reduce” or “Cancel the license”.',
  }),
  undoOfSeveral: ({ name, keyed }: { name: string; keyed: readonly { key: string; order: RecordedOrder }[] }) => ({
    text: `Several orders have the name "${plain(name)}".`,
    command: `Use:${keyed.map(({ key, order }) => `\n  --undo ${key} for ${orderText(order, 'command')}`).join('')}`,
    page: 'In the history, select the order that you want to undo.',
  }),
  undoneAlready: ({ name }: { name: string }) => ({
    command: `The order "${plain(name)}" has already been undone.`,
    page: 'That order has already been undone.',
  }),
  undoOfUnknown: ({ customer, name }: Named & { name: string }) => ({
    command: `There is no file or reference "${plain(name)}". Run \`lic customers ${customer}\` to list the orders.`,
    page: `${customer} has no such order. Choose one in the history.`,
  }),
  nothingToMerge: ({ file }: { file: string }) => `There is nothing to merge: ${file} includes all orders.`,
} satisfies Wordings;
