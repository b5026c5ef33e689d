import type { SeatTimeline } from '@lic/core';
import { errorCode, isLicError } from '@lic/interfaces';
import * as z from 'zod';
import { dayOf } from '../input/calendar.ts';
import { nameSchema } from '../input/catalog.ts';
import { type Order, orderSchema } from '../input/order.ts';
import { Editions } from '../issuing/editions.ts';
import { selected } from '../issuing/holdings/holding.ts';
import type { IssuePlan } from '../issuing/plan-issue.ts';
import { customerIdSchema } from '../journal/entries.ts';
import { headsOf } from '../journal/forks.ts';
import { call } from './declare-call.ts';
import { digestOf, digestSchema, optionsFor } from './order-calls.ts';

/** The most customers in one call, which thus stays short whatever the size of the office. */
export const updatesPerCallMax = 100;

const scopeSchema = z.strictObject({ product: nameSchema, seats: orderSchema.shape.seats });
const failedSchema = z.array(z.object({ customer: z.string(), reason: z.string() }));
const plannedSchema = z.object({
  customer: z.string(),
  digest: digestSchema,
  change: z.string(),
  warnings: z.array(z.string()).readonly(),
  cautions: z.array(z.string()).readonly().optional().describe('Warnings that do not require confirmation.'),
  isSigned: z.boolean(),
});

/** The calls that give all holders of a product its current edition. Each customer gets an ordinary order. */
export const updateCalls = {
  outdated: call({
    summary: 'List the customers who have an older edition of a product; trials and expired seats are excluded',
    role: 'viewer',
    input: scopeSchema,
    answer: z.object({ customers: z.array(z.string()), damaged: z.array(z.string()) }),
    async run({ product, seats }, { office }) {
      const [catalog, today] = [await office.catalog(), dayOf(office.store.now())];
      const [customers, damaged]: [string[], string[]] = [[], []];
      let current: string | undefined;
      for await (const journal of office.store.journalParts(({ message }) => damaged.push(message))) {
        const editions = new Editions(catalog, journal);
        current ??= editions.forSale(product);
        for (const [customer, { licenses }] of journal.customers) {
          const sold = headsOf(licenses).flatMap(({ holdings, trialDays }) => (trialDays ? [] : holdings));
          const isOutdated = selected(sold, seats, editions).some(
            (one) => one.product === product && one.edition !== current && dayOf(one.until) >= today,
          );
          if (isOutdated) customers.push(customer);
        }
      }
      return { customers: customers.sort(), damaged };
    },
  }),
  planUpdates: call({
    summary: 'Preview a product update for selected customers, and get the digest of each plan',
    role: 'sales',
    input: scopeSchema.extend({ customers: z.array(customerIdSchema).max(updatesPerCallMax) }),
    answer: z.object({ done: z.array(plannedSchema), failed: failedSchema }),
    run: ({ customers, ...scope }, context) =>
      forEach(
        customers.map((customer) => ({ customer })),
        async ({ customer }): Promise<z.infer<typeof plannedSchema>> => {
          const plan = await context.office.plan(orderOf(customer, scope), optionsFor(context));
          const { warnings, cautions, sale } = plan;
          const remarks = { warnings, ...(cautions && { cautions }) };
          return { customer, digest: digestOf(plan), change: changeOf(plan), ...remarks, isSigned: sale === undefined };
        },
      ),
  }),
  update: call({
    summary:
      'Update a product for selected customers. A customer is updated only if the digest of its plan still matches',
    role: 'sales',
    isChange: true,
    input: scopeSchema.extend({
      plans: z.array(z.strictObject({ customer: customerIdSchema, digest: digestSchema })).max(updatesPerCallMax),
    }),
    answer: z.object({ done: z.array(z.string()), failed: failedSchema }),
    run: ({ plans, ...scope }, context) =>
      forEach(plans, async ({ customer, digest }) => {
        await context.order(orderOf(customer, scope), optionsFor(context, digest));
        return customer;
      }),
  }),
};

function orderOf(customer: string, { product, seats }: z.infer<typeof scopeSchema>): Order {
  return { customer, update: true, only: product, seats };
}

/** Goes on after a customer's failure, unless the office is locked, for which each of the others would wait too. */
async function forEach<Item extends { readonly customer: string }, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<{ done: Result[]; failed: z.infer<typeof failedSchema> }> {
  const [done, failed]: [Result[], z.infer<typeof failedSchema>] = [[], []];
  for (const item of items)
    try {
      done.push(await work(item));
    } catch (error) {
      if (isLicError(error, 'OFFICE_BUSY')) throw error;
      // A signer's message may quote its PIN.
      const isPublic = isLicError(error) && error.code !== 'SIGNER_FAILED';
      failed.push({ customer: item.customer, reason: isPublic ? error.message : (errorCode(error) ?? 'INTERNAL') });
    }
  return { done, failed };
}

/** Describes a plan without its quantities and dates, so that many customers share one line. */
function changeOf({ before, after }: IssuePlan): string {
  const namesOf = (all: readonly SeatTimeline[]): string[] =>
    all.map(({ feature, version, steps }) => `${feature} ${version}${steps.at(-1)?.count ? ' (permanent)' : ''}`);
  const [was, is] = [namesOf(before), namesOf(after)];
  const [gained, lost] = [is.filter((one) => !was.includes(one)), was.filter((one) => !is.includes(one))];
  if (lost.length > 0) return `${gained.join(', ') || 'nothing'} instead of ${lost.join(', ')}`;
  return gained.length > 0 ? `also ${gained.join(', ')}` : 'the same features with the current terms';
}
