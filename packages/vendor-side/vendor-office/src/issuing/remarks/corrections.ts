import type { Cause } from '../../causes/cause.ts';
import { grantsNothing } from '../cancellation.ts';
import { hasStep } from '../steps.ts';
import { type Draft, hasEndlessSeats } from './draft.ts';

/** The order takes back seats that were delivered. When that takes effect depends on how the customer gets them. */
export function cancelledOrCorrected(draft: Draft): Cause[] {
  const { steps, entry } = draft;
  const leavesNothing = grantsNothing(entry);
  // An event of a subscription is no cancellation: its period may lie in the past, and a refund is already accepted.
  const isCancellation = leavesNothing && !hasStep(steps, 'period');
  if (!isCancellation && !isCorrection(draft)) return [];
  if (entry.isHosted === true) return [{ code: leavesNothing ? 'hostedCancelled' : 'hostedCorrected' }];
  if (entry.sale !== undefined) return [{ code: leavesNothing ? 'saleCancelled' : 'saleCorrected' }];
  return [{ code: isCancellation ? 'fileCancelled' : 'fileCorrected' }];
}

function isCorrection({ order, steps, losses }: Draft): boolean {
  const startsOverWithLess = order.startOver === true && losses.length > 0;
  return hasStep(steps, 'undo', 'reduce') || startsOverWithLess;
}

/** An order that starts over has left out the maintenance, so its permanent seats would run every future release. */
export function maintenanceDropped({ order, earlier, entry }: Draft): Cause[] {
  if (order.startOver !== true) return [];
  const hadMaintenance = earlier.at(-1)?.maintenance !== undefined;
  const allowsEveryRelease = hasEndlessSeats(entry) && entry.maintenance === undefined;
  return hadMaintenance && allowsEveryRelease ? [{ code: 'maintenanceDropped' }] : [];
}
