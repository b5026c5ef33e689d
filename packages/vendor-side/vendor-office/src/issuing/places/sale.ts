import { LicError } from '@lic/interfaces';
import type * as z from 'zod';
import { dateOf, dayOf } from '../../input/calendar.ts';
import type { saleSchema } from '../../input/sale-messages.ts';
import type { KeyEntry, LicenseEntry } from '../../journal/entries.ts';
import { headsOf, keyOf } from '../../journal/forks.ts';
import { type CustomerHistory, type Journal, unknownCustomer } from '../../journal/journal.ts';
import { machinesOn } from '../../journal/machines.ts';
import { Editions } from '../editions.ts';
import { latestDayAt } from '../first-days.ts';
import { lastGraceDay } from '../holdings/holding.ts';

/**
 * The sale behind a license key: its products, its paid period, and its servers or activated desktops.
 *
 * All of it may be shown to the key's owner. `places` is the number of desktops sold for today, and `paidUntil` is the last paid
 * day, or null if the sale is permanent or cancelled.
 */
export type Sale = z.infer<typeof saleSchema>;

/** The prefix of a shop's references in the journal. It keeps a shop from repeating a clerk's sale to read its key. */
export const shopPrefix = 'shop:';

/** A customer's journal, as keys and activations need it. */
export interface SaleState {
  readonly customer: string;
  readonly history: CustomerHistory;
  readonly editions: Editions;
  /** The last order. In a fork it is the newest, or for desktops {@link mostOf} the sides, so that refreshes go on. */
  readonly head: LicenseEntry;
  /** The last order of each side of a fork, or else only `head`. */
  readonly sides: readonly LicenseEntry[];
  /** The last `lic sell`, or else the first order. */
  readonly start: LicenseEntry;
  /** Whether the sale is for desktops, servers or hosted seats. Undefined for a trial and a single seat, which have no key. */
  readonly kind: Sale['kind'] | undefined;
  /** The active key. A new sale ends the keys of the one before. */
  readonly key: KeyEntry | undefined;
  /** The label of the customer's hosted server. Undefined unless the customer has had a key for hosted seats. */
  readonly label?: string | undefined;
}

/** Extracts a customer's sale from the journal. Throws `UNKNOWN_CUSTOMER`. */
export function saleIn(journal: Journal, customer: string): SaleState {
  const history = journal.customers.get(customer);
  const sides = headsOf(history?.licenses ?? []);
  const head = mostOf(sides) ?? sides.at(-1);
  if (history === undefined || head === undefined) throw unknownCustomer(customer);
  const { licenses, activity = [] } = history;
  const start = licenses.findLast(({ reasons }) => reasons.includes('sale')) ?? licenses[0] ?? head;
  const kind = kindOf(head);
  const [label] = activity.flatMap((one) => (one.type === 'label' ? one.label : [])).sort();
  // Two clones may each have replaced the key. Both must agree on the winner.
  const [key] = activity
    .flatMap((one) => (one.type === 'key' && one.sale === keyOf(start) ? one : []))
    .sort((a, b) => b.number - a.number || (a.at + a.nonce < b.at + b.nonce ? 1 : -1));
  const editions = new Editions({ products: {} }, journal);
  return { customer, history, editions, head, sides, start, kind, key: kind && key, label };
}

/** The sales of all customers in a journal. An erased customer has none. */
export function salesIn(journal: Journal): SaleState[] {
  const histories = [...journal.customers.values()].filter(({ erasure }) => erasure === undefined);
  return histories.map(({ customer }) => saleIn(journal, customer));
}

/** A customer's sale, if the journal has an order of that customer. */
export function saleIfAny(journal: Journal, customer: string): SaleState | undefined {
  return journal.customers.get(customer)?.licenses.length ? saleIn(journal, customer) : undefined;
}

function kindOf({ sale, servers, isHosted }: LicenseEntry): Sale['kind'] | undefined {
  if (isHosted === true) return 'hosted';
  if (sale?.machines !== undefined) return 'desktops';
  return sale !== undefined || servers.length > 0 ? 'servers' : undefined;
}

/** The side for desktops that lasts longest, with the most machines of any side. Undefined if none is for desktops. */
function mostOf(sides: readonly LicenseEntry[]): LicenseEntry | undefined {
  const forDesktops = sides.filter(({ sale }) => sale?.machines !== undefined);
  const longest = forDesktops.toSorted((a, b) => dayOf(a.lastDay) - dayOf(b.lastDay) || 0).at(-1);
  if (longest?.sale === undefined || sides.length === 1) return longest;
  const machines = Math.max(...forDesktops.map(({ sale }) => sale?.machines ?? 0));
  const days = forDesktops.flatMap(({ sale }) => sale?.later ?? []).map(({ from }) => from);
  const mostOn = (from: string): number => Math.max(...forDesktops.map(({ sale }) => machinesOn(sale, from)));
  const later = days.sort().map((from) => ({ from, machines: mostOn(from) }));
  return { ...longest, sale: { ...longest.sale, machines, ...(later.length > 0 && { later }) } };
}

/** The number of desktops at an instant. A period after a gap brings its desktops as early as its seats. */
export function placesAt({ head, editions }: SaleState, at: string): number {
  const places = machinesOn(head.sale, at);
  const upcoming = machinesOn(head.sale, dateOf(latestDayAt(at)));
  if (upcoming <= places) return places;
  const today = dayOf(at);
  const isRunning = head.holdings.some((one) => dayOf(one.from) <= today && today <= lastGraceDay(one, editions));
  return isRunning ? places : upcoming;
}

/** The last day that was paid for, or null if something is permanent or nothing is left. */
export function paidUntil({ holdings }: LicenseEntry): string | null {
  return holdings.toSorted((a, b) => dayOf(b.until) - dayOf(a.until) || 0)[0]?.until ?? null;
}

/** Why a sale grants nothing any more, in words for the customer. Undefined while it does. */
export function whyEnded({ head, history }: SaleState, at: string): string | undefined {
  if (head.holdings.length === 0) return 'The license was cancelled.';
  if (history.revocations.some(({ licenses }) => licenses.some((id) => head.ids.includes(id))))
    return 'The license was revoked. Contact the vendor.';
  return dayOf(head.lastDay) < dayOf(at)
    ? `The license expired on ${paidUntil(head)} UTC. Ask the vendor to renew it.`
    : undefined;
}

/** The id of the move by which the sale has left hosted seats. It counts permanently, also on one side of a fork. */
export function signedMoveOf({ history }: SaleState): string | undefined {
  return history.licenses.find(({ moveId }) => moveId !== undefined)?.moveId;
}

/** Throws `SALE_ENDED` if the sale has expired, or was cancelled or revoked. */
export function assertRunning(sale: SaleState, at: string): void {
  const why = whyEnded(sale, at);
  if (why !== undefined) throw new LicError('SALE_ENDED', why);
}
