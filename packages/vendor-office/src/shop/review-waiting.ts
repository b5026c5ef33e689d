import { isLicError } from '@lic/interfaces';
import * as z from 'zod';
import type { Office } from '../office/office.ts';
import { readCustomerState } from '../office/order-change.ts';
import { decideOrder } from './decide-order.ts';
import { lossesOf } from './losses.ts';
import type { ShopCustomer } from './proposal.ts';
import { causeSchema, digestOfWaiting, ShopFiles, type WaitingOrder, waitingSchema } from './shop-files.ts';

export const reviewedOrderSchema = waitingSchema.extend({
  digest: z.string(),
  losses: z
    .array(causeSchema)
    .optional()
    .describe('What accepting the order would take away today. Absent if that is unknown.'),
  isBlocked: z.boolean().optional().describe("The order can't be accepted as things are."),
  isNewCustomer: z.boolean().optional().describe('The office has no such customer yet.'),
});

/** A waiting order as a clerk sees it. */
export type ReviewedOrder = z.infer<typeof reviewedOrderSchema>;

/**
 * Works out what accepting each order would do today, and changes nothing. An order whose customer can't be read is
 * listed as it is stored.
 *
 * @param all All waiting orders of the same customers, since one may refer to another.
 */
export async function reviewWaiting(
  office: Office,
  listed: readonly WaitingOrder[],
  all: readonly WaitingOrder[] = listed,
): Promise<ReviewedOrder[]> {
  const reviews = new Map<WaitingOrder, Partial<ReviewedOrder>>();
  const mayReduce = await new ShopFiles(office.store).mayReduce();
  for (const name of new Set(listed.map(({ order }) => order.customer))) {
    const isOwn = ({ order }: WaitingOrder): boolean => order.customer === name;
    try {
      const state = await readCustomerState(office, await office.store.journal({ customers: [name] }), name);
      const customer = { ...state, waiting: all.filter(isOwn), mayReduce };
      for (const waiting of listed.filter(isOwn)) reviews.set(waiting, review(waiting, customer));
    } catch (error) {
      // One damaged journal must not hide the orders of others. Accepting the order shows the error.
      if (!isLicError(error)) throw error;
    }
  }
  return listed.map((waiting) => ({ ...waiting, digest: digestOfWaiting(waiting), ...reviews.get(waiting) }));
}

function review(waiting: WaitingOrder, customer: ShopCustomer): Partial<ReviewedOrder> {
  const decision = decideOrder(waiting.order, customer, { isDismissed: false });
  const old = customer.files.at(-1);
  if (decision.kind === 'record') return { losses: lossesOf(decision.planned, old) };
  if (decision.kind !== 'wait') return { losses: [] };
  const { ifAccepted } = decision;
  const causes = [...decision.causes];
  const novelty = old === undefined && { isNewCustomer: true };
  // The stored reasons may not say what blocks the order today.
  if (ifAccepted === undefined) return { causes, isBlocked: true, ...novelty };
  // A clerk accepts the stored reasons, of which 0.6.0 has only the sentences.
  return { causes: waiting.causes ?? causes, losses: lossesOf(ifAccepted, old), ...novelty };
}
