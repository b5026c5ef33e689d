import {
  type License,
  type LicenseFeature,
  type LicenseServer,
  type SeatTimeline,
  seatTimelines,
  type TimelineLoss,
  timelineLosses,
} from '@lic/core';
import { unpackFeatures } from '@lic/core/internal';
import { type Cause, inWords, refusal } from '../causes/cause.ts';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { Catalog } from '../input/catalog.ts';
import { type Order, orderHash } from '../input/order.ts';
import { type Holding, type JournalEntry, type LicenseEntry, nameOf } from '../journal/entries.ts';
import { headsOf, keyOf } from '../journal/forks.ts';
import { type CustomerHistory, erasureIn, type Journal } from '../journal/journal.ts';
import { grantsNothing, idsToRevoke, revokedConcerns } from './cancellation.ts';
import { checkSteps } from './checks/check-steps.ts';
import { cloneRemarks } from './clones.ts';
import { type Concern, concern, concernsOf } from './concern.ts';
import { type DesktopChange, desktopChange, fallOf, withTotalMachines } from './desktops.ts';
import { Editions } from './editions.ts';
import { featuresFor, lastDayIn } from './features.ts';
import { withPaidStart } from './first-days.ts';
import type { OrderContext } from './holdings/account.ts';
import { maintenanceDates } from './holdings/holding.ts';
import { expanded, recorded } from './holdings/recorded.ts';
import { isHostedAfter, withHostedLease } from './hosted-seats.ts';
import { idleSeatConcerns } from './idle-seats.ts';
import { moveConcerns, moveNotes } from './moves.ts';
import { type Holdings, nextHoldings } from './next-holdings.ts';
import { type LicenseContext, nextLicenses, type PlannedLicense } from './next-licenses.ts';
import { nextSale, saleFeatures } from './next-sale.ts';
import { nextMachines, rehostDays } from './next-servers.ts';
import { excessConcerns } from './pools/excess.ts';
import { lostTerms } from './pools/lost-terms.ts';
import type { PoolChange } from './pools/pool-change.ts';
import { poolsOf } from './pools/pools.ts';
import { inUseConcerns } from './pools/seats-in-use.ts';
import { type ProductPeriod, productPeriodsOf } from './product-periods.ts';
import { reasonsOf } from './reasons.ts';
import { revocationsBefore } from './reissues.ts';
import { type Draft, reportedLicenses } from './remarks/draft.ts';
import { machineRemarks } from './remarks/machines.ts';
import { cautionsOn, notesOn, warningsOn } from './remarks/remarks.ts';
import { type StartingPoint, startingPoint } from './starting-point.ts';
import { hasStep, type Step, startsAnew, stepsOf } from './steps.ts';
import { isPaidFor, nextSubscription, withDatedMachines } from './subscription/subscription.ts';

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
  /** Whether the vendor hosts the customer's server. Absent otherwise. */
  readonly isHosted?: true;
  /** The customer's seats of each feature from now on, without this order. */
  readonly before: readonly SeatTimeline[];
  /** The customer's seats of each feature from now on, with this order. */
  readonly after: readonly SeatTimeline[];
  /** The customer's products from today on, before and after this order. */
  readonly products: Readonly<Record<'before' | 'after', readonly ProductPeriod[]>>;
  /** The number of desktops from today on, before and after this order. Absent if neither is a sale for desktops. */
  readonly desktops?: DesktopChange;
  /** The last day of maintenance of each permanent feature that has any, before and after this order. */
  readonly maintenance?: Readonly<Record<'before' | 'after', Readonly<Record<string, string>>>>;
  /** The periods in which the customer would have fewer seats than were sold. Grace periods don't count. */
  readonly losses: readonly TimelineLoss[];
  /** The warnings that need confirmation before the order is issued: the losses in words, and other risks. */
  readonly warnings: readonly string[];
  /** The entries of `warnings`, each with its kind. */
  readonly concerns?: readonly Concern[];
  /** Warnings that need no confirmation, such as fewer desktops, or terms that only JavaScript supports. Absent if none. */
  readonly cautions?: readonly string[];
  /** Remarks that need no confirmation, but that the vendor should know or tell the customer. */
  readonly notes: readonly string[];
  /** The entries of `cautions` and `notes` as values, like {@link Concern.cause}. */
  readonly causes?: Readonly<Record<'cautions' | 'notes', readonly Cause[]>>;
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
  /** Whether a service may run on another copy of the office. */
  readonly mayBeClone?: boolean | undefined;
  /** Whether the order is the service's own, which alone may name a hosted server. */
  readonly placesHostedServer?: boolean | undefined;
  /** The move that the order completes. No other order takes a customer out of hosted seats. */
  readonly moveId?: string | undefined;
}

/** A plan, and what the journal records once it is signed. */
export interface PlannedIssue {
  readonly plan: IssuePlan;
  /** What the order does. */
  readonly steps: readonly Step[];
  readonly entry: Omit<LicenseEntry, 'keyId'>;
  /** The editions that are sold for the first time, and the revocation of a cancellation. */
  readonly otherEntries: readonly JournalEntry[];
  /** The vendor key that the customer's servers and products know. */
  readonly lastKeyId: string | undefined;
}

/**
 * Plans a customer's next file in five stages: `admit`, `applySteps`, `planFile`, `compare` and `review`. Pure. The
 * order of all checks decides which refusal an order gets, so it must not change.
 *
 * @throws `ORDER_INVALID`, `UNKNOWN_CUSTOMER`, `OFFICE_FORKED`, or as `parseTerms` does.
 */
export function planIssue(order: Order, office: OfficeState): PlannedIssue {
  const admitted = admit(order, office);
  const applied = applySteps(admitted);
  const file = planFile(applied);
  const compared = compare(file);
  const plan = review(compared);
  const { steps, last } = admitted;
  const lastKeyId = last?.sale === undefined ? last?.keyId : undefined;
  return { plan, steps, entry: file.entry, otherEntries: otherEntries(file), lastKeyId };
}

interface Admitted extends OfficeState, OrderContext, Pick<Draft, 'vendor' | 'earlier'> {
  readonly history: CustomerHistory | undefined;
  /** The hash of the order as it was given. `order` has the total of the desktops that it adds or takes away. */
  readonly hash: string;
  readonly start: StartingPoint;
  readonly last: LicenseEntry | undefined;
  readonly sale: LicenseEntry['sale'];
  readonly isHosted: boolean;
}

/** Stage 1: finds what the customer has, parses the order, and refuses steps that don't fit. */
function admit(given: Order, office: OfficeState): Admitted {
  const { catalog, journal, issued, at } = office;
  const history = journal.customers.get(given.customer);
  const earlier = history?.licenses ?? [];
  if (earlier.length === 0) checkNewName(given.customer, journal);
  const [editions, today] = [new Editions(catalog, journal), dayOf(at)];
  const start = startingPoint(given, earlier, { editions, today });
  const last = start.state;
  const order = withTotalMachines(given, last);
  const steps = stepsOf(order, last);
  const vendor = issued[0]?.vendor ?? earlier.findLast((one) => one.sale)?.sale?.vendor ?? catalog.vendor;
  const context = { ...office, order, steps, editions, today, history, earlier, start, last, vendor };
  const isHosted = isHostedAfter(last, context);
  const sale = nextSale(last, context);
  checkSteps(steps, order, last);
  const subscribed = { ...context, subscription: nextSubscription(start, context) };
  return { ...subscribed, hash: orderHash(given), isHosted, sale: withDatedMachines(sale, subscribed) };
}

type Applied = Admitted & Holdings & Pick<LicenseContext, 'next'> & Pick<LicenseEntry, 'termsOf'>;

/** Stage 2: decides what the customer has after the order, and on which machines. */
function applySteps(admitted: Admitted): Applied {
  const { order, last, subscription } = admitted;
  const { holdings, stocks, concerns } = nextHoldings(last, admitted);
  const termsOf = chosenProduct(admitted, holdings);
  const next = {
    customer: order.customer,
    number: (last?.number ?? 0) + 1,
    licensee: order.licensee ?? last?.licensee ?? order.customer,
    ...recorded(holdings),
    ...(order.period !== undefined && { period: order.period }),
    ...(subscription !== undefined && { subscribed: subscription.subscribed }),
    ...(stocks.length > 0 && { stocks: [...stocks] }),
    ...(termsOf !== undefined && { termsOf }),
    ...nextMachines(last, admitted),
    ...(admitted.isHosted && { isHosted: true }),
  };
  return { ...admitted, holdings, stocks, concerns, termsOf, next };
}

interface PlannedFile extends Applied, Pick<Draft, 'entry' | 'licenses'>, Pick<PoolChange['after'], 'pools'> {
  /** Whether the order leaves nothing in effect. */
  readonly isCancelled: boolean;
  readonly featureNotes: readonly Cause[];
}

/** Stage 3: turns the holdings into features, and packs these into licenses. */
function planFile(applied: Applied): PlannedFile {
  const pools = poolsOf(applied, applied);
  const { entries, notes: featureNotes } = featuresFor(pools, applied.stocks, applied.today);
  const isCancelled = entries.length === 0;
  if (isCancelled) checkCancellation(applied);
  else checkServerKeys(applied);
  const licenses = nextLicenses(applied.isHosted ? withHostedLease(entries) : entries, applied);
  return { ...applied, pools, isCancelled, featureNotes, licenses, entry: entryFor(licenses, applied) };
}

type Compared = PlannedFile & Draft & { readonly had: readonly Holding[] };

/** Stage 4: compares the new file with what was sold before. A trial does not count as sold. */
function compare(file: PlannedFile): Compared {
  const { order, earlier, editions, today, entry } = file;
  const head = headsOf(earlier).at(-1);
  const hasSeats = head !== undefined && head.trialDays === undefined && !grantsNothing(head);
  const had = hasSeats ? expanded(head, earlier, editions) : undefined;
  const adopted = reportedLicenses(order).filter(({ id }) => entry.adopted?.includes(id));
  const pools = poolsOf(had ?? { holdings: [] }, file);
  const old =
    had?.sale === undefined
      ? [...(hasSeats ? file.issued : []), ...adopted].flatMap(({ features }) => features)
      : saleFeatures(featuresFor(pools, had.stocks ?? [], today).entries, had, today);
  const granted = file.isCancelled ? [] : file.licenses.flatMap(({ terms }) => terms.features);
  const seats = compareSeats(old, granted, { name: nameOf(entry), nowMs: Date.parse(file.at) });
  const before = { pools, entries: unpackFeatures(old) };
  const change = { before, after: { pools: file.pools, entries: granted }, today };
  const desktops = desktopChange({ before: had?.sale, after: file.isCancelled ? undefined : file.sale }, dateOf(today));
  const lost = hasStep(file.steps, 'reduce') ? lostTerms(change, Date.parse(file.at)) : [];
  return { ...file, ...seats, lostTerms: lost, had: had?.holdings ?? [], change, desktops };
}

/** Stage 5: collects what the vendor must confirm or should know. */
function review(draft: Compared): IssuePlan {
  const { sale, licenses, before, after, losses, desktops, editions, today } = draft;
  const { customer, file } = draft.entry;
  const { concerns, cautions, notes } = remarksOn(draft);
  const textsOf = (causes: readonly Cause[]): string[] => causes.map((cause) => inWords(cause, 'command'));
  const productsOf = (holdings: readonly Holding[]): ProductPeriod[] =>
    productPeriodsOf(
      holdings.filter(({ until }) => dayOf(until) >= today),
      today,
    );
  return {
    customer,
    file,
    licenses,
    before,
    after,
    products: { before: productsOf(draft.had), after: productsOf(draft.holdings) },
    losses,
    maintenance: { before: maintenanceDates(draft.had, editions), after: maintenanceDates(draft.holdings, editions) },
    warnings: concerns.map(({ message }) => message),
    concerns,
    notes: textsOf(notes),
    ...(sale !== undefined && { sale }),
    ...(draft.isHosted && { isHosted: true }),
    ...(desktops !== undefined && { desktops }),
    ...(cautions.length > 0 && { cautions: textsOf(cautions) }),
    causes: { cautions, notes },
  };
}

function remarksOn(draft: Compared): { concerns: Concern[]; cautions: Cause[]; notes: Cause[] } {
  const { steps, history, start, isCancelled, losses, desktops, today } = draft;
  const other = (cause: Cause): Concern => concern('other', cause);
  const clone = cloneRemarks(draft);
  const machines = machineRemarks(draft, start.takenBack);
  const effects = [
    ...draft.concerns,
    ...losses.map((loss) => lossConcern(loss, Date.parse(draft.at))),
    ...concernsOf('loss', draft.lostTerms),
    ...poolConcerns(draft),
    ...moveConcerns(draft),
    ...idleSeatConcerns(draft),
    ...machines.concerns,
  ];
  const concerns = [
    ...start.warnings.map(other),
    ...(history === undefined || isCancelled || startsAnew(steps) ? [] : revokedConcerns(steps, history, today)),
    ...(isPaidFor(draft.order) ? [] : effects),
    ...warningsOn(draft).map(other),
    ...clone.concerns,
  ];
  if (isCancelled) return { concerns, cautions: [], notes: [...start.notes, ...clone.notes] };
  return {
    concerns,
    cautions: [
      ...(desktops === undefined ? [] : fallOf(desktops, dateOf(today))),
      ...machines.cautions,
      ...cautionsOn(draft),
    ],
    notes: [
      ...start.notes,
      ...machines.notes,
      ...draft.featureNotes,
      ...notesOn(draft),
      ...moveNotes(draft),
      ...clone.notes,
    ],
  };
}

function lossConcern(loss: TimelineLoss, nowMs: number): Concern {
  const atMs = loss.atMs <= nowMs ? 0 : loss.atMs;
  return { ...concern('loss', { code: 'seatsLost', loss: { ...loss, atMs } }), features: [loss.feature] };
}

function entryFor(licenses: readonly PlannedLicense[], applied: Applied): PlannedIssue['entry'] {
  const { order, steps, start, next } = applied;
  const { supersedes: adopted = [], reference, note } = order;
  const lastDay = lastDayIn(licenses.flatMap(({ terms }) => terms.features));
  const replaced = replacedServers(applied.issued, next.servers, applied.today);
  const reasons = reasonsOf(steps, applied.last);
  const afterRevocations = revocationsBefore(reasons, applied.history);
  return {
    type: 'license',
    at: applied.at,
    ...next,
    follows: headsOf(applied.earlier).map(keyOf),
    reasons,
    order: applied.hash,
    file: applied.sale === undefined ? `licenses/${order.customer}/${nameOf(next)}.lic` : nameOf(next),
    ids: licenses.map(({ id }) => id),
    ...(start.takenBack.length > 0 && { takesBack: start.takenBack.map(keyOf) }),
    ...(afterRevocations !== undefined && { afterRevocations }),
    ...(applied.moveId !== undefined && { moveId: applied.moveId }),
    ...(reference !== undefined && { reference }),
    ...(note !== undefined && { note }),
    ...(lastDay !== Infinity && { lastDay: dateOf(lastDay) }),
    ...(replaced.length > 0 && { replaced }),
    ...(adopted.length > 0 && { adopted }),
  };
}

function otherEntries(file: PlannedFile): JournalEntry[] {
  const { order, holdings, journal, history, editions, at } = file;
  const subscribed = Object.entries(file.subscription?.subscribed ?? {}).map(([product, edition]) => ({
    product,
    edition,
  }));
  const entries = [...new Map([...holdings, ...subscribed].map(({ edition, product }) => [edition, product]))]
    .filter(([edition]) => !journal.editions.has(edition))
    .map(([edition, product]): JournalEntry => {
      return { type: 'edition', at, product, edition, definition: editions.definition(edition) };
    });
  const licenses = file.isCancelled && history !== undefined ? idsToRevoke(history, file.today) : [];
  if (licenses.length > 0) entries.push({ type: 'revocation', at, customer: order.customer, licenses, keys: [] });
  return entries;
}

/** Returns the `termsOf` in effect. An earlier choice lasts as long as the customer has that product. */
function chosenProduct({ order, steps, last }: Admitted, holdings: readonly Holding[]): string | undefined {
  const chosen = order.termsOf ?? (startsAnew(steps) ? undefined : last?.termsOf);
  if (holdings.some(({ product }) => product === chosen)) return chosen;
  if (order.termsOf !== undefined) throw refusal({ code: 'termsOfUnowned', product: order.termsOf });
  return undefined;
}

function poolConcerns({ order, steps, earlier, editions, today, change }: Compared): Concern[] {
  const sold = new Set(earlier.flatMap(({ holdings }) => holdings.map(({ edition }) => edition)));
  const former = [...sold].flatMap((edition) => editions.definition(edition).features);
  // The customer may have either side's file, so a merge repeats what happens on later days.
  const before = hasStep(steps, 'merge') ? { ...change.before, pools: [] } : change.before;
  const otherHeads = headsOf(earlier).slice(0, -1);
  const otherSides = otherHeads.map((head) => poolsOf(expanded(head, earlier, editions), { editions, today }));
  return [
    ...excessConcerns(change, { termsOf: order.termsOf, otherSides }),
    ...inUseConcerns({ ...change, before }, former),
  ];
}

function compareSeats(old: LicenseFeature[], next: LicenseFeature[], { name, nowMs }: { name: string; nowMs: number }) {
  const timelinesOf = (list: LicenseFeature[]) =>
    seatTimelines([{ id: name, features: list.map(withPaidStart) }], nowMs);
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
  const erasure = erasureIn(journal, customer);
  if (erasure !== undefined) throw refusal({ code: 'erasedCustomer', customer: erasure.customer });
  const lowerCase = customer.toLowerCase();
  const similar = [...journal.customers.keys()].find((other) => other.toLowerCase() === lowerCase);
  if (similar !== undefined && similar !== customer)
    throw refusal({ code: 'similarCustomer', customer, similar }, 'UNKNOWN_CUSTOMER');
}

/** Refuses an order that leaves nothing in effect, unless it is a cancellation or a correction. */
function checkCancellation({ order, steps, last }: Admitted): void {
  if (hasStep(steps, 'period')) return;
  if (startsAnew(steps)) throw refusal({ code: 'noProducts' });
  if (hasStep(steps, 'undo', 'reduce', 'merge')) return;
  if (last?.holdings.length === 0) throw refusal({ code: 'allCancelled', customer: order.customer });

  if (!hasStep(steps, 'cancel'))
    throw refusal({ code: last?.subscribed === undefined ? 'licenseEnded' : 'subscriptionEnded' });
}

function checkServerKeys({ next, history }: Applied): void {
  const revoked = next.servers.find(({ key }) => history?.revocations.some(({ keys }) => keys.includes(key)));
  if (revoked !== undefined) throw refusal({ code: 'revokedServerKey', name: revoked.name });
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
