import type { LicenseServer } from '@lic/core';
import { dayOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { ambiguous, type Concern, concernsOf } from './concern.ts';
import { type Draft, reportedLicenses } from './remarks.ts';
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
  const text = 'the used units start anew on the new machine.';
  const units = concernsOf(
    'inUse',
    before.flatMap(({ feature, metered }) => (metered === undefined ? [] : { feature, text })),
  );
  if (!hasStep(steps, 'add') && order.products === undefined) return units;
  return [
    ambiguous(
      `This moves all seats of ${entry.customer} to the new machine, and the old machine's license will be revoked. For a second machine, order --product with --host-id under another customer name. To move the seats, order --host-id alone first.`,
    ),
    ...units,
  ];
}

/** A single server can't load the file of a triad, so the triad starts with an empty ledger. */
function growth({ steps, earlier }: Draft): Concern[] {
  const last = earlier.at(-1);
  if (last === undefined || !hasStep(steps, 'grow')) return [];
  return [
    `The single server's file ${last.file} still serves its seats ${last.lastDay === undefined ? 'permanently' : `until ${last.lastDay}`}, and can't be recalled. The customer must stop that server first.`,
    "The servers form a new triad, so the single server's borrows are lost: their seats are granted again, and used units start anew.",
  ].map((message) => ({ kind: 'inUse', message }));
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
  const message = `The old machines of ${names.join(' and ')} can form a second triad with ${old.file}, and grant its seats again ${old.lastDay === undefined ? 'permanently' : `until ${old.lastDay}`}. Only products that list them as revoked refuse it.`;
  return [{ kind: 'inUse', message }];
}

function replacedIn(old: LicenseEntry, { servers }: Pick<LicenseEntry, 'servers'>): LicenseServer[] {
  const isSame = (a: LicenseServer, b: LicenseServer): boolean =>
    a.key === b.key && (a.hostId ?? b.hostId) === (b.hostId ?? a.hostId);
  return old.servers.filter((server) => !servers.some((one) => isSame(server, one)));
}

function adoptedStocks({ order }: Draft): Concern[] {
  const text = 'units that are metered once start anew. What was used under the superseded license is not deducted.';
  const features = reportedLicenses(order).flatMap((one) =>
    order.supersedes?.includes(one.id) === true ? one.features : [],
  );
  return concernsOf(
    'inUse',
    features.flatMap(({ name, metered }) => (metered === 'once' ? { feature: name, text } : [])),
  );
}
