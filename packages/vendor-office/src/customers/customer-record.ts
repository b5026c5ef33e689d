import type { Day } from '../input/calendar.ts';
import { Editions } from '../issuing/editions.ts';
import { describeChange } from '../issuing/order-text.ts';
import { type LicenseEntry, nameOf } from '../journal/entries.ts';
import { headsOf, standingOrders } from '../journal/forks.ts';
import { type Journal, unknownCustomer } from '../journal/journal.ts';
import { type Customer, customerOf } from './customer-list.ts';

/** An order, a revocation or a statement in a customer's history. */
export interface HistoryItem {
  /** When the item was recorded, as an ISO 8601 time in UTC. */
  readonly at: string;
  /** Who recorded the item, if that is known: a clerk, or `shop`. */
  readonly by?: string | undefined;
  /** The kind of item. An order has the type `license`. */
  readonly type: 'license' | 'revocation' | 'statement';
  /** The name of an order's license file, such as `acme-0002`. A later order can pass it as `undo`. */
  readonly name?: string;
  /** A human-readable description of what happened. */
  readonly text: string;
  /** The order's `reference`, if it had one. */
  readonly reference?: string | undefined;
  /** The order's `note`, or the reason for a revocation. */
  readonly note?: string | undefined;
  /** Whether the order was undone, or left out of a merge. */
  readonly isTakenBack?: boolean;
}

/** A customer with servers and history: the result of {@link Office.customer}. */
export interface CustomerRecord extends Customer, Pick<LicenseEntry, 'servers' | 'hostId'> {
  /** The customer's servers came from a license key, so they can pull their files. Absent otherwise. */
  readonly hasServersByKey?: true;
  /** The customer's orders, revocations and statements, oldest first. */
  readonly history: readonly HistoryItem[];
  /** The keys that clerks have replaced and the machines that they have released, oldest first. Absent if none. */
  readonly actions?: readonly Pick<HistoryItem, 'at' | 'by' | 'text'>[];
}

/** Builds a customer's record from the journal. Throws `UNKNOWN_CUSTOMER`. */
export function customerRecord(customer: string, journal: Journal, today: Day): CustomerRecord {
  const history = journal.customers.get(customer);
  const last = history && headsOf(history.licenses).at(-1);
  if (history === undefined || last === undefined) throw unknownCustomer(customer);
  const { licenses, revocations, statements } = history;
  const standing = new Set(standingOrders(licenses));
  const items: HistoryItem[] = [
    ...licenses.map((entry) => {
      const { at, by, type, reference, note } = entry;
      return {
        at,
        by,
        type,
        name: nameOf(entry),
        text: describeChange(entry, licenses),
        reference,
        note,
        isTakenBack: !standing.has(entry),
      };
    }),
    ...revocations.map(({ at, by, type, licenses: ids, keys, reason }) => ({
      at,
      by,
      type,
      text: `revoked: ${[...ids, ...keys].join(', ')}`,
      note: reason,
    })),
    ...statements.map(({ at, by, type, file }) => ({ at, by, type, text: `filed: ${file}` })),
  ];
  const actions = (history.activity ?? []).flatMap((entry) => {
    if (entry.type === 'machine' || entry.by === undefined || (entry.type === 'key' && entry.number === 1)) return [];
    return { at: entry.at, by: entry.by, text: entry.type === 'key' ? 'replaced the key' : `released: ${entry.id}` };
  });
  return {
    ...customerOf(history, last, { editions: new Editions({ products: {} }, journal), today }),
    servers: last.servers,
    ...(last.servers.length > 0 &&
      licenses.some(({ reasons }) => reasons.includes('activate')) && { hasServersByKey: true }),
    hostId: last.hostId,
    history: items.sort((a, b) => Date.parse(a.at) - Date.parse(b.at)),
    ...(actions.length > 0 && { actions }),
  };
}
