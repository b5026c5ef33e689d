import { plain } from '@lic/runtime/internal/text';
import { type FieldProblem, field, labelled, optionOf } from './fields.ts';
import { orderText, type RecordedOrder, reasonName } from './recorded-order.ts';
import type { Reader, Wordings } from './words.ts';

/** Something that not every role may do. */
export type Restricted =
  | { readonly kind: 'order' | 'unbinding' | 'move' | 'revokedLicense' }
  | { readonly kind: 'call' | 'field' | 'discontinuedProduct'; readonly name: string }
  | { readonly kind: 'unboundTrial'; readonly daysMax: number }
  | { readonly kind: 'undo'; readonly reason: string };

function restrictedText(what: Restricted, reader: Reader): string {
  const isCommand = reader === 'command';
  switch (what.kind) {
    case 'order':
      return 'An order';
    case 'unbinding':
      return 'Unbinding hosts';
    case 'move':
      return "Changing a customer's servers or machine";
    case 'revokedLicense':
      return 'An order for a revoked license';
    case 'call':
      return isCommand ? `The call ${what.name}` : 'This step';
    case 'field':
      return isCommand ? `An order with ${optionOf(what.name)}` : 'This kind of order';
    case 'discontinuedProduct':
      return `Selling ${what.name}, which the catalog no longer contains,`;
    case 'unboundTrial':
      return `A trial of more than ${what.daysMax} days on any machine`;
    case 'undo':
      return `Undoing an order of the kind ${isCommand ? what.reason : `“${reasonName(what.reason)}”`}`;
  }
}

/** Why the office refuses a call, whatever its order would do to the seats. */
export const officeRefusals = {
  invalidFields: ({ subject, problems }: { subject: string; problems: readonly FieldProblem[] }, reader: Reader) => {
    const lines = problems.map((one) => (reader === 'command' ? one.line : labelled(one)));
    return `${subject} can't be accepted:${[...new Set(lines)].map((line) => `\n  ${plain(line)}`).join('')}`;
  },
  roleNeeded: (facts: { what: Restricted; needed: string; name: string; role: string }, reader: Reader) =>
    `${restrictedText(facts.what, reader)} requires the role ${facts.needed}, but ${facts.name} has the role ${facts.role}.`,
  unknownCustomer: ({ customer }: { customer: string }) => ({
    text: `No license was issued to ${plain(customer)}.`,
    command: 'Run `lic customers` to list the customers.',
    page: 'Look under “Customers”.',
  }),
  erasedCustomer: ({ customer }: { customer: string }) =>
    `The customer ${customer} was erased, and its name stays reserved. Use another name for a new sale.`,
  similarCustomer: ({ customer, similar }: { customer: string; similar: string }) =>
    `There is no customer ${customer}, but there is one named ${similar}.`,
  referenceUsed: ({ reference, order }: { reference: string; order: RecordedOrder }, reader: Reader) => ({
    text: `The reference "${plain(reference)}" belongs to a different order: ${orderText(order, reader)}.`,
    command: 'Nothing was issued. Give this order its own reference.',
    page: `Nothing was recorded. For a separate order, enter a new ${field('reference')}.`,
  }),
  forked: ({ customer, orders }: { customer: string; orders: readonly RecordedOrder[] }, reader: Reader) =>
    [
      `Copies of the office have issued licenses to ${customer} independently, and no file includes all of these orders:`,
      ...orders.map((order) => `  ${orderText(order, reader)}`),
      reader === 'command'
        ? `Issue one that includes them: lic issue ${customer} --merge -k KEY`
        : 'An admin must merge these orders under “Waiting”.',
    ].join('\n'),
  noFile: ({ customer }: { customer: string }) => ({
    command: `The office has no license file for ${customer}, because this customer's machines are activated with a license key. To see the key, run: lic office key ${customer}`,
    page: `The office has no license file for ${customer}, because this customer's machines are activated with a license key.`,
  }),
  sameVendorKey: ({ customer, keyId }: { customer: string; keyId: string }) => ({
    command: `--rekey requires a new vendor key, but key ${keyId} signed the latest file for ${customer}.`,
    page: `The vendor key ${keyId} already signed the latest file for ${customer}.`,
  }),
  otherVendorKey: ({ customer, keyId, lastKeyId }: { customer: string; keyId: string; lastKeyId: string }) => ({
    text: `The latest file for ${customer} was signed with vendor key ${lastKeyId}, but this order would be signed with ${keyId}.`,
    command: "Sign with the previous key, or add --rekey once the customer's products and servers trust the new key.",
    page: 'Ask an admin to add the previous vendor key to the service.',
  }),
  trialHasNoKey: ({ customer }: { customer: string }) => ({
    text: `${customer} has a trial.`,
    command: 'Sell a license with `lic sell`.',
    page: 'Sell a license first.',
  }),
  seatHasNoKey: ({ customer }: { customer: string }) => ({
    text: `${customer} has a single seat and no key. With a key, its product must activate to get renewals,`,
    command: 'and `lic issue` no longer writes files. To assign a key, add --yes.',
    page: 'and the office no longer writes files. To assign a key, use “Give a key”.',
  }),
  keyOfLostSecret: ({ customer }: { customer: string }) => ({
    text: `The license key of ${customer} still works, but can't be shown, because the office secret that generated it was lost.`,
    command: 'Use --replace.',
    page: 'Use “Replace the key”.',
  }),
} satisfies Wordings;
