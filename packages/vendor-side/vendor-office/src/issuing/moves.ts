import type { LicenseServer } from '@lic/core';
import type { Cause } from '../causes/cause.ts';
import { dayOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { type Concern, concern, concernsOf } from './concern.ts';
import { type Draft, reportedLicenses } from './remarks/draft.ts';
import { hasStep, startsAnew } from './steps.ts';

/** The warnings for seats that move to other machines, or from licenses that were signed outside the office. */
export function moveConcerns(draft: Draft): Concern[] {
  return [...movedSeat(draft), ...growth(draft), ...secondTriad(draft), ...adoptedStocks(draft)];
}

function movedSeat({ order, steps, earlier, entry, before }: Draft): Concern[] {
  const last = earlier.at(-1);
  if (
    last?.hostId === undefined ||
    last.hostId === entry.hostId ||
    entry.sale !== undefined ||
    last.holdings.length === 0 ||
    startsAnew(steps)
  )
    return [];
  const cause: Cause = { code: 'unitsMoveWithSeat' };
  const units = concernsOf(
    'inUse',
    before.flatMap(({ feature, metered }) => (metered === undefined ? [] : { feature, cause })),
  );
  if (!hasStep(steps, 'add') && order.products === undefined) return units;
  return [concern('ambiguous', { code: 'seatMovesWithPurchase', customer: entry.customer }), ...units];
}

/** A single server can't load the file of a triad, so the triad starts with an empty ledger. */
function growth({ steps, earlier }: Draft): Concern[] {
  const last = earlier.at(-1);
  if (last === undefined || !hasStep(steps, 'grow')) return [];
  return [
    concern('inUse', { code: 'singleServerStays', file: last.file, until: last.lastDay }),
    concern('inUse', { code: 'borrowsLostInGrowth' }),
  ];
}

/**
 * Warns if replaced servers could form a second triad. They keep their keys and their old file, and a majority of a
 * file's servers can serve it.
 */
function secondTriad({ earlier, entry }: Draft): Concern[] {
  const last = earlier.at(-1);
  if (last === undefined || replacedIn(last, entry).length === 0) return [];
  const old = earlier.findLast((one) => {
    const { length } = replacedIn(one, entry);
    const isMajority = length > 1 && length > one.servers.length / 2;
    return isMajority && length > replacedIn(one, last).length && dayOf(one.lastDay) >= dayOf(entry.at);
  });
  if (old === undefined) return [];
  const names = replacedIn(old, entry).map(({ name }) => name);
  return [concern('inUse', { code: 'secondTriad', names, file: old.file, until: old.lastDay })];
}

/** Notes that a file still serves on machines of which the new file has none. A growth has a warning instead. */
export function moveNotes({ steps, earlier, entry }: Draft): Cause[] {
  const last = earlier.at(-1);
  if (last === undefined || entry.servers.length === 0 || hasStep(steps, 'grow', 'moveOut')) return [];
  const isLeft = (old: LicenseEntry, by: Pick<LicenseEntry, 'servers'>): boolean =>
    replacedIn(old, by).length === old.servers.length;
  // A reduction recalls no file, so an earlier one may last longer than the last one.
  const old = earlier
    .filter((one) => isLeft(one, entry) && !isLeft(one, last) && dayOf(one.lastDay) >= dayOf(entry.at))
    .sort((a, b) => dayOf(a.lastDay) - dayOf(b.lastDay) || 0)
    .at(-1);
  if (old === undefined) return [];
  return [
    { code: old.servers.length === 1 ? 'singleServerStays' : 'oldTriadStays', file: old.file, until: old.lastDay },
  ];
}

function replacedIn(old: LicenseEntry, { servers }: Pick<LicenseEntry, 'servers'>): LicenseServer[] {
  const isSame = (a: LicenseServer, b: LicenseServer): boolean =>
    a.key === b.key && (a.hostId ?? b.hostId) === (b.hostId ?? a.hostId);
  return old.servers.filter((server) => !servers.some((one) => isSame(server, one)));
}

function adoptedStocks({ order }: Draft): Concern[] {
  const cause: Cause = { code: 'unitsOfAdoptedLicense' };
  const features = reportedLicenses(order).flatMap((one) =>
    order.supersedes?.includes(one.id) === true ? one.features : [],
  );
  return concernsOf(
    'inUse',
    features.flatMap(({ name, metered }) => (metered === 'once' ? { feature: name, cause } : [])),
  );
}
