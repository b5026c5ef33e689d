// A customer who comes back has a new sale, and servers that the old one names. These rules keep such a machine from
// getting two pools without a clerk. All functions are pure.
import { type Day, dayOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { type CustomerHistory, customersWithServerKey, type Journal } from '../journal/journal.ts';

/** Another customer whose files name a server's identity key. */
export interface FormerSale {
  readonly key: string;
  readonly history: CustomerHistory;
  /** The last day on which any of its files grants anything, grace days included. `Infinity` if that is unknown. */
  readonly lastDay: Day;
}

/** Lists the other sales of these identity keys, once for each key. The journal must have been read with the keys. */
export function formerSales(journal: Journal, customer: string, keys: readonly string[]): FormerSale[] {
  return keys.flatMap((key) =>
    customersWithServerKey(journal, key)
      .filter((history) => history.customer !== customer)
      // A file that was sent can't be recalled, so a later correction or cancellation shortens nothing.
      .map((history) => ({ key, history, lastDay: Math.max(...history.licenses.map(lastServedDay)) })),
  );
}

/** Whether a server is free for a new sale: all files of this one have expired, and it has not retired the key. */
export function hasLetGo({ key, history, lastDay }: FormerSale, today: Day): boolean {
  // Products refuse a key that was replaced or revoked, whichever license names it.
  const isReplaced = history.licenses.some(({ replaced = [] }) => replaced.some((server) => server.key === key));
  const isRevoked = history.revocations.some(({ keys }) => keys.includes(key));
  return lastDay < today && !isReplaced && !isRevoked;
}

/** A time in which all files of a sale had expired, and which a later file has ended. */
export interface Lapse {
  readonly firstDay: Day;
  /** When that later file was issued. */
  readonly endedAt: string;
}

/** The lapses of a sale for servers. A payment that comes after the grace period makes one. */
export function lapsesOf({ licenses }: CustomerHistory): Lapse[] {
  const lapses: Lapse[] = [];
  let lastDay: Day | undefined;
  for (const entry of licenses.filter(({ servers }) => servers.length > 0)) {
    if (lastDay !== undefined && lastDay < dayOf(entry.at)) lapses.push({ firstDay: lastDay + 1, endedAt: entry.at });
    lastDay = Math.max(lastDay ?? -Infinity, lastServedDay(entry));
  }
  return lapses;
}

/** Whether another sale has got a server during one of these lapses, and still has a valid file. */
export function hasTakenOver({ key, history, lastDay }: FormerSale, lapses: readonly Lapse[], today: Day): boolean {
  const first = history.licenses.find(({ servers }) => servers.some((server) => server.key === key));
  if (first === undefined || lastDay < today) return false;
  return lapses.some(({ firstDay, endedAt }) => firstDay <= dayOf(first.at) && first.at <= endedAt);
}

function lastServedDay({ servers, adopted, lastDay }: LicenseEntry): Day {
  // The journal does not know when a license ends that was signed outside the office.
  if (adopted !== undefined) return Infinity;
  return servers.length === 0 ? -Infinity : dayOf(lastDay);
}
