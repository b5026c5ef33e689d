import {
  describeLoss,
  type License,
  type LicenseFeature,
  type LicenseServer,
  refusalByReleases,
  type SeatTimeline,
  seatTimelines,
  type TimelineLoss,
  timelineLosses,
  unpackFeatures,
} from '@lic/core';
import { LicError } from '@lic/interfaces';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { Catalog } from '../input/catalog.ts';
import { type Order, orderHash, orderInvalid } from '../input/order.ts';
import { type Holding, type JournalEntry, type LicenseEntry, nameOf } from '../journal/entries.ts';
import { headsOf, keyOf } from '../journal/forks.ts';
import type { Journal } from '../journal/journal.ts';
import { grantsNothing, idsToRevoke, revokedConcerns } from './cancellation.ts';
import type { Concern } from './concern.ts';
import { Editions } from './editions.ts';
import { featuresFor, lastDayIn } from './features.ts';
import { maintenanceDates } from './holdings/holding.ts';
import { expanded, recorded } from './holdings/recorded.ts';
import { moveConcerns } from './moves.ts';
import { nextHoldings } from './next-holdings.ts';
import { nextLicenses, type PlannedLicense } from './next-licenses.ts';
import { nextSale, placeConcerns, saleFeatures } from './next-sale.ts';
import { nextMachines, rehostDays } from './next-servers.ts';
import { excessConcerns } from './pools/excess.ts';
import type { PoolChange } from './pools/pool-change.ts';
import { poolsOf } from './pools/pools.ts';
import { inUseConcerns } from './pools/seats-in-use.ts';
import { reasonsOf, startsAnew } from './reasons.ts';
import { type Draft, notesOn, reportedLicenses, warningsOn } from './remarks.ts';
import { startingPoint } from './starting-point.ts';

/** A preview of what issuing an order would do: the result of {@link Office.plan}. */
export interface IssuePlan {
  /** The vendor's name for the customer, from the order. */
  readonly customer: string;
  /** The path that the license file will have, relative to the office directory. */
  readonly file: string;
  /** The licenses of the file, unsigned. There are several if its seats have different dates. */
  readonly licenses: readonly PlannedLicense[];
  /**
   * The sale's details, if machines activate with a license key. Nothing is signed then, and `licenses` only describes
   * the seats.
   */
  readonly sale?: LicenseEntry['sale'];
  /** The customer's seats of each feature from now on, without this order. */
  readonly before: readonly SeatTimeline[];
  /** The customer's seats of each feature from now on, with this order. */
  readonly after: readonly SeatTimeline[];
  /** The last day of maintenance of each permanent feature that has any, before and after this order. */
  readonly maintenance?: Readonly<Record<'before' | 'after', Readonly<Record<string, string>>>>;
  /** The periods in which the customer would have fewer seats than were sold. Grace periods don't count. */
  readonly losses: readonly TimelineLoss[];
  /** The warnings that need confirmation before the order is issued: the losses in words, and other risks. */
  readonly warnings: readonly string[];
  /** The entries of `warnings`, each with its kind. */
  readonly concerns?: readonly Concern[];
  /** Remarks that need no confirmation, but that the vendor should know or tell the customer. */
  readonly notes: readonly string[];
}

/** The state of an office that a plan starts from. */
export interface OfficeState {
  readonly catalog: Catalog;
  readonly journal: Journal;
  /** The licenses of the customer's last file. */
  readonly issued: readonly License[];
  /** The customer's earlier licenses whose ends the journal does not record. */
  readonly older: readonly License[];
  /** The current time, as an instant in UTC. */
  readonly at: string;
}

/** A plan, and what the journal records once it is signed. */
export interface PlannedIssue {
  readonly plan: IssuePlan;
  readonly entry: Omit<LicenseEntry, 'keyId'>;
  /** The editions that are sold for the first time, and the revocation of a cancellation. */
  readonly otherEntries: readonly JournalEntry[];
  /** The vendor key that the customer's servers and products know. */
  readonly lastKeyId: string | undefined;
}

/**
 * Plans a customer's next file. Pure.
 *
 * @throws `ORDER_INVALID`, `UNKNOWN_CUSTOMER`, `OFFICE_FORKED`, or as `parseTerms` does.
 */
export function planIssue(order: Order, { catalog, journal, issued, older, at }: OfficeState): PlannedIssue {
  const { customer, supersedes: adopted = [], reference, note } = order;
  const history = journal.customers.get(customer);
  const earlier = history?.licenses ?? [];
  if (earlier.length === 0) checkNewName(customer, journal);
  const [editions, today] = [new Editions(catalog, journal), dayOf(at)];
  const start = startingPoint(order, earlier, { editions, today });
  const last = start.state;
  const vendor = issued[0]?.vendor ?? earlier.findLast((one) => one.sale)?.sale?.vendor ?? catalog.vendor;
  const sale = nextSale(last, order, { vendor, earlier });
  const reasons = reasonsOf(order, last);
  const { holdings, stocks, concerns: doubts } = nextHoldings(last, order, { editions, today });
  const termsOf = chosenProduct(order, last, holdings);
  const next = {
    customer,
    number: (last?.number ?? 0) + 1,
    licensee: order.licensee ?? last?.licensee ?? customer,
    ...recorded(holdings),
    ...(stocks.length > 0 && { stocks: [...stocks] }),
    ...(termsOf !== undefined && { termsOf }),
    ...nextMachines(last, order, { catalog, sale }),
  };
  const pools = poolsOf({ holdings, stocks, termsOf }, { editions, today });
  const features = featuresFor(pools, stocks, today);
  const isCancelled = features.entries.length === 0;
  if (isCancelled) checkCancellation(order, last);
  const revoked = next.servers.find(({ key }) => history?.revocations.some(({ keys }) => keys.includes(key)));
  if (revoked !== undefined && !isCancelled)
    throw orderInvalid(`The key of ${revoked.name} is revoked. Replace that server with --rehost.`);

  const licenses = nextLicenses(features.entries, { order, vendor, next, history, issued, older, today });
  const lastDay = lastDayIn(licenses.flatMap(({ terms }) => terms.features));
  const replaced = replacedServers(issued, next.servers, today);
  const entry: PlannedIssue['entry'] = {
    type: 'license',
    at,
    ...next,
    follows: headsOf(earlier).map(keyOf),
    reasons,
    order: orderHash(order),
    file: sale === undefined ? `licenses/${customer}/${nameOf(next)}.lic` : nameOf(next),
    ids: licenses.map(({ id }) => id),
    ...(start.takenBack.length > 0 && { takesBack: start.takenBack.map(keyOf) }),
    ...(reference !== undefined && { reference }),
    ...(note !== undefined && { note }),
    ...(lastDay !== Infinity && { lastDay: dateOf(lastDay) }),
    ...(replaced.length > 0 && { replaced }),
    ...(adopted.length > 0 && { adopted }),
  };

  const nowMs = Date.parse(at);
  const head = headsOf(earlier).at(-1);
  const had =
    head === undefined || head.trialDays !== undefined || grantsNothing(head)
      ? undefined
      : expanded(head, earlier, editions);
  const sold = [
    ...(had === undefined ? [] : issued),
    ...reportedLicenses(order).filter(({ id }) => adopted.includes(id)),
  ];
  const oldPools = poolsOf(had ?? { holdings: [] }, { editions, today });
  const old =
    had?.sale === undefined
      ? sold.flatMap((one) => one.features)
      : saleFeatures(featuresFor(oldPools, had.stocks ?? [], today).entries, had, today);
  const granted = isCancelled ? [] : licenses.flatMap(({ terms }) => terms.features);
  const seats = compareSeats(old, granted, { name: nameOf(next), nowMs });
  const draft = { order, journal, vendor, editions, earlier, entry, licenses, ...seats };
  const other = (message: string): Concern => ({ kind: 'other', message });
  const concerns = [
    ...start.warnings.map(other),
    ...(history === undefined || isCancelled || startsAnew(order, last) ? [] : revokedConcerns(order, history, today)),
    ...doubts,
    ...seats.losses.map(
      (loss): Concern => ({ kind: 'loss', message: `${describeLoss(loss, nowMs)}.`, features: [loss.feature] }),
    ),
    ...poolConcerns(draft, {
      before: { pools: oldPools, entries: unpackFeatures(old) },
      after: { pools, entries: granted },
      today,
    }),
    ...moveConcerns(draft),
    ...placeConcerns(history, sale),
    ...warningsOn(draft).map(other),
  ];
  const warnings = concerns.map(({ message }) => message);
  // Every product that can open a license without servers knows its terms.
  const refusals = new Set(
    licenses.flatMap(({ terms }) => (terms.servers.length === 0 ? [] : (refusalByReleases(terms) ?? []))),
  );
  const notes = isCancelled ? start.notes : [...start.notes, ...features.notes, ...notesOn(draft), ...refusals];
  const otherEntries = [...new Map(holdings.map(({ edition, product }) => [edition, product]))]
    .filter(([edition]) => !journal.editions.has(edition))
    .map(([edition, product]): JournalEntry => {
      return { type: 'edition', at, product, edition, definition: editions.definition(edition) };
    });
  const cancelled = isCancelled && history !== undefined ? idsToRevoke(history, today) : [];
  if (cancelled.length > 0) otherEntries.push({ type: 'revocation', at, customer, licenses: cancelled, keys: [] });
  const ends = { before: maintenanceDates(had?.holdings ?? [], editions), after: maintenanceDates(holdings, editions) };
  const plan = { customer, file: entry.file, licenses, ...seats, maintenance: ends, warnings, concerns, notes };
  const lastKeyId = last?.sale === undefined ? last?.keyId : undefined;
  return { plan: { ...plan, ...(sale !== undefined && { sale }) }, entry, otherEntries, lastKeyId };
}

/** Returns the `termsOf` in force. An earlier choice lasts as long as the customer has that product. */
function chosenProduct(order: Order, last: LicenseEntry | undefined, holdings: readonly Holding[]): string | undefined {
  const chosen = order.termsOf ?? (startsAnew(order, last) ? undefined : last?.termsOf);
  if (holdings.some(({ product }) => product === chosen)) return chosen;
  if (order.termsOf !== undefined) throw orderInvalid(`--terms-of names ${chosen}, which the customer does not have.`);
  return undefined;
}

function poolConcerns({ order, earlier, editions }: Draft, change: PoolChange): Concern[] {
  const sold = new Set<string>();
  for (const { holdings } of earlier) for (const { edition } of holdings) sold.add(edition);
  const former = [...sold].flatMap((edition) => editions.definition(edition).features);
  // The customer may have either side's file, so a merge repeats what happens on later days.
  const before = order.merge === true ? { ...change.before, pools: [] } : change.before;
  return [...excessConcerns(change, order.termsOf), ...inUseConcerns({ ...change, before }, former)];
}

function compareSeats(old: LicenseFeature[], next: LicenseFeature[], { name, nowMs }: { name: string; nowMs: number }) {
  const timelinesOf = (features: LicenseFeature[]) => seatTimelines([{ id: name, features }], nowMs);
  // Named seats have most of their grace as part of their term, so all of it counts.
  const withoutGrace = (list: LicenseFeature[]) =>
    timelinesOf(list.map((feature) => (feature.named === undefined ? { ...feature, graceDays: 0 } : feature)));
  return {
    before: timelinesOf(old),
    after: timelinesOf(next),
    losses: timelineLosses(withoutGrace(old), withoutGrace(next)),
  };
}

/** Refuses a name that differs from another customer's only in case, since some file systems ignore case. */
function checkNewName(customer: string, journal: Journal): void {
  const lowerCase = customer.toLowerCase();
  const similar = [...journal.customers.keys()].find((other) => other.toLowerCase() === lowerCase);
  if (similar !== undefined && similar !== customer)
    throw new LicError('UNKNOWN_CUSTOMER', `There is no customer ${customer}, but there is ${similar}.`);
}

/** Refuses an order that leaves nothing in force, unless it is a cancellation or a correction. */
function checkCancellation(order: Order, last: LicenseEntry | undefined): void {
  if (startsAnew(order, last)) throw orderInvalid('The order has no products.');
  if ((order.undo ?? order.reduce) !== undefined || order.merge === true) return;
  if (last?.holdings.length === 0)
    throw orderInvalid(`All that ${order.customer} had is cancelled. Sell a license with --product and --for.`);
  if (order.cancel !== true) throw orderInvalid('The license has ended. Add --renew TERM.');
}

/**
 * Lists the replaced servers, with the day from which their keys are revoked. That day comes after the longest borrow,
 * because products would refuse borrows that a revoked key has signed.
 */
function replacedServers(issued: readonly License[], servers: readonly LicenseServer[], today: Day) {
  const borrowSeconds = issued
    .flatMap(({ features }) => features)
    .reduce((most, { borrow }) => Math.max(most, borrow?.longestSeconds ?? 0), 0);
  const revokedFrom = dateOf(today + rehostDays + Math.ceil(borrowSeconds / 86_400));
  return (issued[0]?.servers ?? [])
    .filter(({ key }) => !servers.some((server) => server.key === key))
    .map(({ name, key }) => ({ name, key, revokedFrom }));
}
