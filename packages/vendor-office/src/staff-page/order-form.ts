import { LicError } from '@lic/interfaces';
import { html } from 'hono/html';
import type { Order } from '../input/order.ts';
import type { CallInput } from '../staff/calls.ts';
import { customerLink } from './parts.ts';
import type { Content, Fields, View, Visit } from './visit.ts';

const term = 'Such as 1y, 18m, 90d or a last day';

/** The label, hint and attributes of each field. Its name is that of the order's field, and of the command's option. */
const inputs = {
  customer: ['Customer', 'Your short name for them, such as acme', html`required`],
  licensee: ['Licensee', 'The name in the license, if it differs'],
  email: ['E-mail address', 'Optional: only for finding the customer', html`inputmode="email"`],
  for: ['Term', `${term}, or permanent`],
  renew: ['Renew for', term],
  machines: ['Desktops', 'How many may activate in all', html`type="number" min="1"`],
  reference: ['Reference', 'Your order number, if there is one'],
  note: ['Note', 'Optional: for the history'],
  start: ['Start', 'If it is not today', html`type="date"`],
  maintenance: ['Maintenance', 'For permanent products, such as 1y'],
  seats: ['Seats', 'permanent, subscription, rented, all, or their last day'],
  edition: ['Edition', 'catalog, or sold: as the customer has bought it'],
  termsOf: ['Terms of', 'The product that decides if two share a feature'],
} satisfies Record<string, readonly [string, string, Content?]>;

type Name = keyof typeof inputs;

/** One kind of order, as a form. */
interface Kind {
  readonly title: string;
  readonly help: string;
  /** The order's field for the quantities of products. */
  readonly quantities?: 'products' | 'add' | 'reduce';
  readonly usual: readonly Name[];
  readonly rare?: readonly Name[];
  readonly fixed?: Partial<Order>;
}

const kinds = new Map<string, Kind>(
  Object.entries({
    sell: {
      title: 'Sell',
      help: 'With a number of desktops, each of them gets all products. Without one, the key is for servers.',
      quantities: 'products',
      usual: ['customer', 'licensee', 'email', 'for', 'machines'],
      rare: ['start', 'maintenance', 'termsOf'],
      fixed: { sale: true },
    },
    renew: {
      title: 'Renew',
      help: 'Enter only the quantities that change in the new period. 0 ends a product.',
      quantities: 'products',
      usual: ['renew'],
      rare: ['start', 'maintenance', 'seats', 'termsOf'],
    },
    add: {
      title: 'Add',
      help: 'Enter the quantities to add. Without a term, they end with the license.',
      quantities: 'add',
      usual: ['for', 'machines'],
      rare: ['start', 'maintenance', 'edition', 'termsOf'],
    },
    reduce: {
      title: 'Reduce',
      help: 'Enter the quantities to take away.',
      quantities: 'reduce',
      usual: ['start', 'machines'],
      rare: ['seats', 'termsOf'],
    },
    cancel: { title: 'Cancel', help: 'This takes away all that the customer has.', usual: [], fixed: { cancel: true } },
    merge: { title: 'Merge', help: 'This combines the orders of all copies.', usual: [], fixed: { merge: true } },
  } as const),
);

const quantityPrefix = 'quantity:';

/** The kind of order that a form is for. Throws `NOT_FOUND`. */
export function kindOf({ kind = '' }: Fields): Kind {
  const found = kinds.get(kind);
  if (found === undefined) throw new LicError('NOT_FOUND', 'There is no such kind of order.');
  return found;
}

/** The order in a form, which the call validates. It always has a reference, so a repeat records nothing. */
export function orderIn(fields: Fields): CallInput<'plan'> {
  const { quantities, usual, rare = [], fixed } = kindOf(fields);
  const { customer = '', formId, reference = formId, note, machines } = fields;
  const amounts = Object.entries(fields).flatMap(([name, value]) =>
    name.startsWith(quantityPrefix) ? [[name.slice(quantityPrefix.length), Number(value)] as const] : [],
  );
  return {
    ...Object.fromEntries([...usual, ...rare].flatMap((name) => (name === 'email' ? [] : [[name, fields[name]]]))),
    ...(machines !== undefined && { machines: Number(machines) }),
    ...(quantities !== undefined && amounts.length > 0 && { [quantities]: Object.fromEntries(amounts) }),
    ...fixed,
    customer,
    reference,
    note,
  };
}

/** The form of an order, with what the clerk has entered so far. */
export async function orderForm({ call, fields, randomHex }: Visit, problem?: Content): Promise<View> {
  const { title, help, quantities, usual, rare = [], fixed } = kindOf(fields);
  const { kind, customer = '', formId = `page-${randomHex(4)}` } = fields;
  const record = fixed?.sale ? undefined : (await call('customer', { customer })).record;
  const offered = quantities === undefined || quantities === 'reduce' ? [] : (await call('catalog', {})).products;
  const products = [...new Set([...(record?.products ?? []).map(({ product }) => product), ...offered])];
  const input = (name: string, [label, hint, attributes]: readonly [string, string, Content?]): Content =>
    html`<label>${label}<input name="${name}" value="${fields[name]}" autocomplete="off" ${attributes}><small>${hint}</small></label>`;
  const group = (names: readonly Name[]): Content =>
    html`<div class="fields">${names.map((name) => input(name, inputs[name]))}</div>`;
  const amounts = products.map((name) => {
    const held = record?.products.find(({ product }) => product === name);
    return input(quantityPrefix + name, [name, held ? `Has ${held.quantity}` : '', html`type="number" min="0"`]);
  });
  const isForServers = record !== undefined && record.sale?.machines === undefined;
  const body = html`${problem}<section><form method="post" action="order" class="stack">
    <input type="hidden" name="kind" value="${kind}"><input type="hidden" name="formId" value="${formId}">
    ${record && html`<input type="hidden" name="customer" value="${customer}"><h2>${customerLink(customer, record.licensee)}</h2>`}
    <p>${help}</p>
    ${group([...usual.filter((name) => name !== 'machines' || !isForServers), 'reference', 'note'])}
    ${quantities && html`<fieldset class="fields"><legend>Quantities</legend>${amounts}</fieldset>`}
    ${rare.length > 0 && html`<details ${rare.some((name) => name in fields) && 'open'}><summary>More options</summary>${group(rare)}</details>`}
    <div class="row"><button class="primary" name="step" value="preview">Preview</button></div>
  </form></section>`;
  return { title, body };
}
