import * as z from 'zod';
import { dateOf, dayOf } from '../input/calendar.ts';
import { forever } from '../journal/machines.ts';
import type { Office } from '../office/office.ts';
import type { Sale } from './sale.ts';
import { placesOf, readSale } from './sales.ts';

/** The Zod schema of a {@link ReleasePlan}. */
export const releasePlanSchema = z.object({
  id: z.string(),
  name: z.string(),
  isOffline: z.boolean(),
  heldUntil: z.iso
    .date()
    .nullable()
    .describe("The last day on which the machine's file can be valid. Null if it never expires."),
  earlyMoves: z.int().describe('The number of early moves that the sale allows at a time.'),
  held: z.int().describe('The number of other released machines whose files may still be valid.'),
  successor: z
    .discriminatedUnion('when', [
      z.object({ when: z.enum(['now', 'afterApproval', 'never', 'saleEnded']) }),
      z.object({ when: z.literal('later'), from: z.iso.date() }),
    ])
    .describe('When another machine can activate after the release.'),
});

/** What the release of a machine would do. */
export type ReleasePlan = z.infer<typeof releasePlanSchema>;

/** Previews the release of the active machine with this id. Undefined if the sale has none. */
export async function planRelease(office: Office, sale: Sale, id: string): Promise<ReleasePlan | undefined> {
  const places = (await placesOf(office, await readSale(office.store, sale.customer))).settle();
  const machine = places.active().find((one) => one.id === id);
  if (machine === undefined) return undefined;
  const { heldUntil, blockedUntil, ...moves } = places.costOfRelease(machine);
  return {
    id,
    name: machine.name,
    isOffline: places.isOffline(machine),
    heldUntil: heldUntil === forever ? null : heldUntil,
    ...moves,
    successor: successorOf(sale, blockedUntil),
  };
}

function successorOf({ hasEnded, needsApproval }: Sale, blockedUntil: string | undefined): ReleasePlan['successor'] {
  if (hasEnded) return { when: 'saleEnded' };
  if (blockedUntil === forever) return { when: 'never' };
  if (blockedUntil !== undefined) return { when: 'later', from: dateOf(dayOf(blockedUntil) + 1) };
  return { when: needsApproval ? 'afterApproval' : 'now' };
}
