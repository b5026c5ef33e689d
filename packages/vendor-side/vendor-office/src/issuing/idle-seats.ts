import { describeTimeline, type SeatTimeline } from '@lic/core';
import type { Holding } from '../journal/entries.ts';
import { type Concern, concern } from './concern.ts';
import { quantitiesOf } from './holdings/holding.ts';
import type { PoolChange } from './pools/pool-change.ts';
import type { Draft } from './remarks/draft.ts';
import { hasStep } from './steps.ts';

type Compared = Draft & { readonly had: readonly Holding[]; readonly change: PoolChange };

/** Warns of added seats that grant nothing, because the customer has their features uncounted. */
export function idleSeatConcerns(draft: Compared): Concern[] {
  const { order, steps, entry } = draft;
  if (hasStep(steps, 'machines', 'moveSeat', 'reduce', 'undo', 'merge')) return [];
  const idle = changesNothing(draft) ? Object.keys(order.add ?? {}) : raisedOnDesktops(draft);
  if (idle.length === 0) return [];
  if (entry.sale?.machines !== undefined) return [concern('other', { code: 'idleOnDesktops', names: idle })];
  return [concern('other', { code: entry.hostId === undefined ? 'idleSeats' : 'idleOnSingleSeat', names: idle })];
}

/** Whether an add-on leaves each feature's seats and terms as they are. */
function changesNothing({ steps, before, after, change }: Compared): boolean {
  const seats = (all: readonly SeatTimeline[]): string =>
    JSON.stringify(all.map((one) => `${one.feature} ${one.version} ${describeTimeline(one)}`).sort());
  const terms = ({ pools }: PoolChange['after']): string =>
    JSON.stringify(pools.map((pool) => JSON.stringify({ ...pool.terms, count: 0 })).sort());
  const isOnlyAddOn = hasStep(steps, 'add') && !hasStep(steps, 'renew', 'maintenance', 'renewMaintenance', 'update');
  const isUncounted = after.some((one) => one.steps.some(({ count }) => count === 'uncounted'));
  return isOnlyAddOn && isUncounted && seats(before) === seats(after) && terms(change.before) === terms(change.after);
}

/** The uncounted products whose quantity rises in a subscription for desktops, in an order that also does more. */
function raisedOnDesktops({ order, steps, entry, had, licenses, editions }: Compared): string[] {
  if (entry.sale?.machines === undefined || !hasStep(steps, 'add', 'renew') || order.start !== undefined) return [];
  const [was, renewing] = [
    quantitiesOf(had.filter(({ renews }) => renews)),
    entry.holdings.filter((one) => one.renews),
  ];
  const features = licenses.flatMap(({ terms }) => terms.features);
  const counted = new Set(features.flatMap(({ name, count }) => (count === 'uncounted' ? [] : name)));
  const isCounted = ({ edition }: Holding): boolean =>
    editions.definition(edition).features.some(({ name }) => counted.has(name));
  return [...quantitiesOf(renewing.filter((one) => !isCounted(one)))].flatMap(([product, quantity]) =>
    quantity > (was.get(product) ?? Infinity) ? product : [],
  );
}
