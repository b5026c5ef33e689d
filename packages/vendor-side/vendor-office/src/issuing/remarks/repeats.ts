import type { Cause } from '../../causes/cause.ts';
import { dayOf } from '../../input/calendar.ts';
import type { LicenseEntry } from '../../journal/entries.ts';
import { keyOf, standingOrders } from '../../journal/forks.ts';
import type { Draft, DraftEntry } from './draft.ts';

/** What an order has done: the customer's entry before it, if any, and its own. */
interface Change {
  readonly before: DraftEntry | undefined;
  readonly after: DraftEntry;
}

/** The customer has had a trial before. */
export function secondTrial({ order, earlier }: Draft): Cause[] {
  if (order.trial === undefined) return [];
  const trial = earlier.findLast((entry) => hasReason(entry, 'trial'));
  return trial === undefined ? [] : [{ code: 'secondTrial', file: trial.file }];
}

/**
 * The order seems to be run twice, which would give away a period or seats. A reference tells a repeat from a new order
 * for certain. Without one, the order is compared with the last one of its kind.
 */
export function repeatedOrder(draft: Draft): Cause[] {
  const standing = ordersThatStand(draft);
  if (draft.order.reference !== undefined) return repeatsUndone(draft, standing);
  const history = changesSinceReset(standing);
  const planned = { before: standing.at(-1), after: draft.entry };
  return [...repeatsMaintenance(planned, history), ...repeatsRenewal(draft, history), ...repeatsAddOn(draft, history)];
}

/** The earlier orders that neither this order nor another one takes back. */
function ordersThatStand({ earlier, entry }: Draft): LicenseEntry[] {
  return standingOrders(earlier).filter((old) => entry.takesBack?.includes(keyOf(old)) !== true);
}

/** The changes since the customer last started over or had nothing. What was bought before that is gone. */
function changesSinceReset(standing: readonly LicenseEntry[]): Change[] {
  const changes = standing.map((after, index) => ({ before: standing[index - 1], after }));
  const resetIndex = standing.findLastIndex((entry) => hasReason(entry, 'startOver') || entry.holdings.length === 0);
  return changes.slice(resetIndex + 1);
}

/** The same order was issued under this reference, and then taken back. */
function repeatsUndone({ order, earlier, entry }: Draft, standing: readonly LicenseEntry[]): Cause[] {
  const sameOrders = earlier.filter((old) => old.reference === order.reference && old.order === entry.order);
  const undone = sameOrders.find((old) => !standing.includes(old));
  return undone === undefined ? [] : [{ code: 'repeatsUndone', file: undone.file }];
}

/** The last extension of maintenance was ordered today, or has not begun yet. */
function repeatsMaintenance(planned: Change, history: readonly Change[]): Cause[] {
  if (!extendsMaintenance(planned)) return [];
  const extension = history.findLast(extendsMaintenance);
  if (extension === undefined) return [];
  const { before, after } = extension;
  const today = dayOf(planned.after.at);
  const oldEnds = Object.values(before?.maintenance ?? {});
  const beginsLater = oldEnds.length > 0 && oldEnds.every((end) => dayOf(end) >= today);
  return dayOf(after.at) === today || beginsLater ? [{ code: 'repeatsMaintenance', file: after.file }] : [];
}

/** The last renewal was ordered today, or has not begun yet. */
function repeatsRenewal({ entry, today }: Draft, history: readonly Change[]): Cause[] {
  if (!hasReason(entry, 'renew')) return [];
  const renewal = history.findLast(({ after }) => hasReason(after, 'renew'));
  if (renewal === undefined) return [];
  const { at, file, holdings } = renewal.after;
  const renewed = holdings.filter(({ renews }) => renews);
  // All holdings that renew end on the same day. A customer with only permanent seats has none.
  const [first] = renewed;
  if (first === undefined) return [];
  const beginsLater = renewed.some(({ from }) => dayOf(from) > today);
  return dayOf(at) === today || beginsLater ? [{ code: 'repeatsRenewal', file, until: first.until }] : [];
}

/** The same quantities were already added today. */
function repeatsAddOn({ order: { add }, today }: Draft, history: readonly Change[]): Cause[] {
  if (add === undefined) return [];
  const todaysAddOns = history.filter(({ after }) => dayOf(after.at) === today && hasReason(after, 'add'));
  const same = todaysAddOns.findLast(({ after }) => hasAdded(after, add));
  return same === undefined ? [] : [{ code: 'repeatsAddOn', file: same.after.file }];
}

function hasAdded({ holdings }: DraftEntry, quantities: Readonly<Record<string, number>>): boolean {
  // An add-on appends one holding for each of its products.
  const added = holdings.slice(-Object.keys(quantities).length);
  return added.every(({ product, quantity }) => quantities[product] === quantity);
}

/** Maintenance that comes with new seats is their first period, and no extension. */
function extendsMaintenance({ before, after }: Change): boolean {
  if (after.maintenance === undefined) return false;
  const isForExistingSeats = hasReason(after, 'maintenance') && !hasReason(after, 'add', 'startOver');
  const ordersExtension = hasReason(after, 'renew') || isForExistingSeats;
  return ordersExtension && maintenanceFingerprint(after) !== maintenanceFingerprint(before);
}

/** All end dates of an entry's maintenance, as a text to compare. */
function maintenanceFingerprint(entry: DraftEntry | undefined): string {
  const ofHoldings = entry?.holdings.flatMap(({ maintenance = {} }) => Object.entries(maintenance));
  return JSON.stringify([entry?.maintenance, ofHoldings]);
}

function hasReason(entry: DraftEntry, ...reasons: string[]): boolean {
  return reasons.some((reason) => entry.reasons.includes(reason));
}
