import { LicError } from '@lic/interfaces';
import { html } from 'hono/html';
import type { fieldLabels } from '../causes/fields.ts';
import type { Order } from '../input/order.ts';
import type { CallInput } from '../staff/calls.ts';
import type { Content, Fields } from './visit.ts';

/** What a field has besides its label. */
export interface Input {
  readonly hint: string;
  readonly attributes?: Content;
}

const term = 'For example 1y, 18m, 90d or an end date';
const count = html`type="number" min="1"`;

/** The inputs of the forms. Each has the name of its field in the order. */
export const inputs = {
  customer: { hint: 'A short name for the customer, such as acme', attributes: html`required` },
  licensee: { hint: 'The name in the license, such as Acme Ltd' },
  email: {
    hint: 'Optional. Used only to search for the customer',
    attributes: html`inputmode="email" autocomplete="off"`,
  },
  for: { hint: `${term}, or permanent` },
  renew: { hint: term },
  machines: { hint: 'How many desktops can be activated', attributes: count },
  addMachines: { hint: 'Added, effective today.', attributes: count },
  reduceMachines: { hint: 'Removed, effective today.', attributes: count },
  reference: { hint: 'Your order number, if there is one', attributes: html`autocomplete="off"` },
  note: { hint: 'Optional: for the history' },
  start: { hint: 'If not today', attributes: html`type="date"` },
  maintenance: { hint: 'For permanent products, such as 1y' },
  seats: { hint: 'permanent, subscription, rented, all, or their end date' },
  edition: { hint: 'Enter catalog for the current edition, or sold for the edition that the customer bought' },
  termsOf: { hint: 'The product whose terms apply if two products share a feature' },
} satisfies Partial<Record<keyof typeof fieldLabels, Input>>;

export type InputName = keyof typeof inputs;

/** One kind of order, as a form. */
interface Kind {
  readonly title: string;
  readonly help: string;
  /** The order's field for the quantities of products. */
  readonly quantities?: 'products' | 'add' | 'reduce';
  /** The order's field for desktops, which the form has unless the customer has servers or a single seat. */
  readonly desktops?: 'machines' | 'addMachines' | 'reduceMachines';
  readonly usual?: readonly InputName[];
  readonly rare?: readonly InputName[];
  readonly fixed?: Partial<Order>;
}

const kinds: Readonly<Record<string, Kind>> = {
  sell: {
    title: 'Sell',
    help: 'A sale needs a customer, a term and a quantity. If you enter a number of desktops, each desktop is licensed for all products in the sale. Otherwise, the license key is for floating seats.',
    quantities: 'products',
    desktops: 'machines',
    usual: ['customer', 'licensee', 'email', 'for'],
    rare: ['start', 'maintenance', 'termsOf'],
    fixed: { sale: true },
  },
  renew: {
    title: 'Renew',
    help: 'Enter only the quantities that change in the new period. Enter 0 to drop a product.',
    quantities: 'products',
    usual: ['renew'],
    rare: ['start', 'maintenance', 'seats', 'termsOf'],
  },
  add: {
    title: 'Add',
    help: "Enter the quantities to add. If you don't enter a term, the added products expire when the license does.",
    quantities: 'add',
    desktops: 'addMachines',
    usual: ['for'],
    rare: ['start', 'maintenance', 'edition', 'termsOf'],
  },
  reduce: {
    title: 'Reduce',
    help: 'Enter the quantities to remove.',
    quantities: 'reduce',
    desktops: 'reduceMachines',
    usual: ['start'],
    rare: ['seats', 'termsOf'],
  },
  rename: {
    title: 'Correct the name',
    help: 'Changing the name does not affect the license key or the products.',
    usual: ['licensee'],
  },
  undo: { title: 'Undo', help: 'The order shown below will be undone, but will remain in the history.' },
  cancel: {
    title: 'Cancel the license',
    help: 'Cancelling removes all products from the license, including the days that the customer has paid for.',
    fixed: { cancel: true },
  },
  merge: {
    title: 'Merge',
    help: "Merges this customer's orders from all copies of the office.",
    fixed: { merge: true },
  },
};

/** The name of a product's input is this, and the product's name. */
export const quantityPrefix = 'quantity:';

/** The kind of order that a form is for. Throws `NOT_FOUND`. */
export function kindOf({ kind = '' }: Fields): Kind {
  const found = Object.hasOwn(kinds, kind) ? kinds[kind] : undefined;
  if (found === undefined) throw new LicError('NOT_FOUND', 'Unknown order type.');
  return found;
}

/** The order in a form, which the call validates. It always has a reference, so a repeat records nothing. */
export function orderIn(fields: Fields): CallInput<'plan'> {
  const { quantities, desktops, usual = [], rare = [], fixed } = kindOf(fields);
  const { kind, customer = '', formId, reference = formId, note, undo } = fields;
  const amounts = Object.entries(fields)
    .filter(([name]) => name.startsWith(quantityPrefix))
    .map(([name, value]) => [name.slice(quantityPrefix.length), Number(value)] as const)
    // In a renewal, 0 ends a product. Anywhere else, it means the same as an empty field.
    .filter(([, amount]) => amount !== 0 || kind === 'renew');
  return {
    ...Object.fromEntries([...usual, ...rare].map((name) => [name, fields[name]])),
    ...(desktops !== undefined && desktops in fields && { [desktops]: Number(fields[desktops]) }),
    ...(quantities !== undefined && amounts.length > 0 && { [quantities]: Object.fromEntries(amounts) }),
    ...(kind === 'undo' && { undo }),
    ...(fixed?.sale === true && 'hosted' in fields && { hosted: true }),
    ...fixed,
    customer,
    reference,
    note,
  };
}
