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

/** A reduction takes nothing back if other seats make up for it, as in an upgrade to a larger product. */
function isCorrection({ order, steps, losses, lostTerms }: Draft): boolean {
  const mayTakeBack = order.startOver === true || hasStep(steps, 'reduce');
  return hasStep(steps, 'undo') || (mayTakeBack && losses.length + lostTerms.length > 0);
}

/** An order that starts over has left out the maintenance, so its permanent seats would run every future release. */
export function maintenanceDropped({ order, earlier, entry }: Draft): Cause[] {
  if (order.startOver !== true) return [];
  const hadMaintenance = earlier.at(-1)?.maintenance !== undefined;
  const allowsEveryRelease = hasEndlessSeats(entry) && entry.maintenance === undefined;
  return hadMaintenance && allowsEveryRelease ? [{ code: 'maintenanceDropped' }] : [];
}
