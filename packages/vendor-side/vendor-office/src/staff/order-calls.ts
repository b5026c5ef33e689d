import { sha256Hex } from '@lic/core';
import { licenseLimits } from '@lic/core/internal';
import * as z from 'zod';
import { emailSchema } from '../customers/emails.ts';
import { listServerRequests, Moves } from '../hosting/moving/moves.ts';
import { orderSchema } from '../input/order.ts';
import { requestBytesMax } from '../input/request.ts';
import type { IssuePlan } from '../issuing/plan-issue.ts';
import type { IssueOptions } from '../office/office.ts';
import { comparisonKeyOf, planChanged } from '../office/order-change.ts';
import { Sales } from '../sales/sales.ts';
import { serverRequestSchema } from '../servers/listed-request.ts';
import { ServerRequests } from '../servers/server-requests.ts';
import { reviewedOrderSchema, reviewWaiting } from '../shop/review-waiting.ts';
import { Shop } from '../shop/shop.ts';
import { shopAnswerSchema } from '../shop/shop-order.ts';
import { UnusableInvoices, unusableInvoiceSchema } from '../shop/unusable-invoices.ts';
import { adminPartOf } from './admin-orders.ts';
import { logChange } from './change-log.ts';
import { type CallContext, call, fieldsBytesMax, nothingSchema, objectOfType } from './declare-call.ts';
import { assertRole, hasRole } from './roles.ts';

export const digestSchema = z.string().regex(/^[\da-f]{16}$/, 'expected a digest of 16 hexadecimal digits');

const confirmedOrderSchema = orderSchema.extend({
  confirmed: z
    .union([z.boolean(), digestSchema], 'expected true, or the digest of a plan')
    .optional()
    .describe(
      "Pass the digest from the order's preview to accept the warnings shown in that preview, or true to accept all warnings.",
    ),
});

const ordering = {
  role: 'sales',
  invalid: { code: 'ORDER_INVALID', subject: 'The order' },
  // An order has a request for each server, and one for a rehost.
  bodyBytesMax: (licenseLimits.serversMax + 1) * requestBytesMax + fieldsBytesMax,
} as const;

/** The field that a sale has besides its order. A preview only validates it. */
const withEmail = {
  email: emailSchema
    .optional()
    .describe("The customer's e-mail address. Used only for a new sale, and not stored in the journal."),
};

export const waitingOrderSchema = reviewedOrderSchema.extend({ digest: digestSchema });

const waitingName = { customer: z.string(), reference: z.string() };

/** The calls that plan and record orders, also those of the shop. */
export const orderCalls = {
  plan: call({
    ...ordering,
    summary: 'Preview an order, and get the digest needed to confirm it',
    input: orderSchema.extend(withEmail),
    answer: z.object({ plan: objectOfType('IssuePlan'), digest: digestSchema }),
    async run({ email: _email, ...order }, context) {
      const plan = await context.office.plan(order, optionsFor(context));
      return { plan, digest: digestOf(plan) };
    },
  }),
  find: call({
    ...ordering,
    summary: 'Look up what was issued for an order reference',
    input: orderSchema.extend(withEmail),
    answer: z.object({ issued: objectOfType('IssuedFile').optional() }),
    run: async ({ email: _email, ...order }, { office }) => ({ issued: await office.find(order) }),
  }),
  issue: call({
    ...ordering,
    summary: "Record an order, and sign the customer's new license file",
    isChange: true,
    input: confirmedOrderSchema.omit({ sale: true }),
    answer: objectOfType('IssuedFile'),
    run: ({ confirmed, ...order }, context) => context.order(order, optionsFor(context, confirmed)),
  }),
  sell: call({
    ...ordering,
    summary: 'Record a sale, and get its license key',
    isChange: true,
    input: confirmedOrderSchema.extend(withEmail),
    answer: objectOfType('RecordedSale'),
    run: ({ confirmed, ...order }, context) => new Sales(context.office).sell(order, optionsFor(context, confirmed)),
  }),
  orders: call({
    summary: 'List the shop orders, invoices and server requests that are waiting for staff review',
    role: 'viewer',
    input: z.strictObject({ customer: z.string().optional() }),
    answer: z.object({
      waiting: z.array(waitingOrderSchema),
      invoices: z.array(unusableInvoiceSchema).optional(),
      serverRequests: z.array(serverRequestSchema).optional(),
      damaged: z.array(z.string()).optional(),
    }),
    async run({ customer }, { office }) {
      const damaged: string[] = [];
      const waiting = await new Shop(office).waiting(customer, ({ message }) => damaged.push(message));
      const invoices = await new UnusableInvoices(office.store).list(customer, ({ message }) => damaged.push(message));
      const serverRequests = await listServerRequests(office, customer);
      return {
        waiting: await reviewWaiting(office, waiting),
        ...(invoices.length > 0 && { invoices }),
        ...(serverRequests.length > 0 && { serverRequests }),
        ...(damaged.length > 0 && { damaged }),
      };
    },
  }),
  acceptOrder: call({
    summary:
      'Accept an order that is waiting for review. If a digest is given, the reasons for the review must not have changed',
    role: 'sales',
    isChange: true,
    input: z.strictObject({
      ...waitingName,
      digest: digestSchema.optional(),
      as: z
        .string()
        .optional()
        .describe(
          'The customer to assign the order to, if the office could not determine the customer. Specify the name of an existing customer. To create a new customer instead, specify the customer name from the order.',
        ),
    }),
    answer: shopAnswerSchema,
    run: ({ customer, reference, digest, as }, context) =>
      new Shop(context.office, context.order).accept(customer, reference, {
        ...optionsFor(context),
        shown: digest,
        as,
      }),
  }),
  dismissOrder: call({
    summary: 'Ignore a waiting order, even if the shop resends it',
    role: 'sales',
    isChange: true,
    input: z.strictObject(waitingName),
    answer: shopAnswerSchema,
    run: ({ customer, reference }, { office, clerk }) =>
      office.store.exclusively(async () => {
        const answer = await new Shop(office).dismiss(customer, reference);
        await logChange(office.store, { by: clerk.name, text: `dismissed the order ${reference} of ${customer}` });
        return answer;
      }, customer),
  }),
  dismissInvoice: call({
    summary: 'Dismiss an invoice that the shop could not process. A later order for that invoice is still accepted',
    role: 'sales',
    isChange: true,
    input: z.strictObject(waitingName),
    answer: nothingSchema,
    run: ({ customer, reference }, { office: { store }, clerk }) =>
      store.exclusively(async () => {
        await new UnusableInvoices(store).dismiss({ customer, reference });
        await logChange(store, { by: clerk.name, text: `dismissed the invoice ${reference} of ${customer}` });
        return {};
      }, customer),
  }),
  acceptServers: call({
    summary:
      'Accept a server request and issue its files, or accept a move out of hosted seats. Fails if the request has changed since it was listed',
    role: 'admin',
    isChange: true,
    input: z.strictObject(waitingName),
    answer: z.object({
      file: z.string().describe('The last file.'),
      files: z.array(z.string()).optional().describe('All issued license files in order, if there are several.'),
      isMove: z
        .boolean()
        .optional()
        .describe(
          "Present if the request moves hosted seats to the customer's own servers. The service issues the license file later.",
        ),
    }),
    async run({ customer, reference }, context): Promise<{ file: string; files?: string[]; isMove?: boolean }> {
      const moves = new Moves(context.office);
      if (await moves.concerns(customer, reference))
        return { file: await moves.accept(customer, reference, { by: context.clerk.name }), isMove: true };
      const files = await new ServerRequests(context.office).accept(customer, reference, ([first, ...followedBy]) =>
        context.order(first, { ...optionsFor(context, true), followedBy }),
      );
      return { file: files.reduce((_, later) => later), ...(files.length > 1 && { files }) };
    },
  }),
  declineServers: call({
    summary:
      'Decline a server request, or cancel a move whose license is not signed yet. The requesting machines then display the decision',
    role: 'admin',
    isChange: true,
    input: z.strictObject(waitingName),
    answer: nothingSchema,
    run: ({ customer, reference }, { office, clerk }) =>
      office.store.exclusively(async () => {
        const moves = new Moves(office);
        if (await moves.concerns(customer, reference)) await moves.decline(customer, reference, { by: clerk.name });
        else await new ServerRequests(office).decline(customer, reference);
        await logChange(office.store, { by: clerk.name, text: `declined the request ${reference} of ${customer}` });
        return {};
      }, customer),
  }),
};

/** The options that name an order's author, and check its role and its confirmation under the office's lock. */
export function optionsFor(
  { office, clerk }: CallContext,
  confirmed: boolean | string = false,
): Pick<IssueOptions, 'by' | 'confirmed' | 'review'> {
  return {
    by: clerk.name,
    confirmed: confirmed !== false,
    async review({ order, plan, entry, journal }) {
      assertRole(clerk, 'sales', { kind: 'order' });
      const history = journal.customers.get(order.customer);
      const part = hasRole(clerk, 'admin')
        ? undefined
        : adminPartOf({ order, entry, history, catalog: await office.catalog() });
      if (part !== undefined) assertRole(clerk, 'admin', part);
      if (typeof confirmed === 'string' && confirmed !== digestOf(plan)) throw planChanged();
    },
  };
}

export function digestOf(plan: IssuePlan): string {
  return sha256Hex(comparisonKeyOf(plan)).slice(0, 16);
}
