import {
  compareVersions,
  endpointOf,
  featureGraceEndMs,
  type License,
  licensesInForce,
  type SeatTimeline,
  type TimelineLoss,
} from '@lic/core';
import type { Cause } from '../causes/cause.ts';
import { dateOf, dayOf } from '../input/calendar.ts';
import type { Catalog } from '../input/catalog.ts';
import type { Order } from '../input/order.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { keyOf, standingOrders } from '../journal/forks.ts';
import { customersWithServerKey, type Journal } from '../journal/journal.ts';
import { grantsNothing } from './cancellation.ts';
import type { OrderContext } from './holdings/account.ts';
import { sizeCautions } from './hosted-seats.ts';
import { allowsOneProcess, unportableTerms } from './local-license.ts';
import type { PlannedLicense } from './next-licenses.ts';
import { rehostDays } from './next-servers.ts';
import { hasStep } from './steps.ts';

/** A planned file, and what it was planned from. */
export interface Draft extends OrderContext {
  readonly catalog: Catalog;
  readonly journal: Journal;
  readonly vendor: string;
  /** The customer's earlier files, oldest first. */
  readonly earlier: readonly LicenseEntry[];
  readonly entry: Omit<LicenseEntry, 'keyId'>;
  readonly licenses: readonly PlannedLicense[];
  readonly losses: readonly TimelineLoss[];
  readonly before: readonly SeatTimeline[];
  readonly after: readonly SeatTimeline[];
}

/** The licenses that are in force according to an order's requests. */
export function reportedLicenses({ requests = [], rehost }: Order): readonly License[] {
  const all = [...requests, rehost].flatMap((request) => request?.licenses ?? []);
  return licensesInForce([...new Map(all.map((license) => [license.id, license])).values()]);
}

/** What could harm the customer or the vendor, apart from lost seats. The vendor must confirm it. */
export function warningsOn({ order, steps, journal, vendor, earlier, entry, licenses, losses }: Draft): Cause[] {
  const warnings = repeats(order, earlier, entry);
  const last = earlier.at(-1);
  const isCorrection = hasStep(steps, 'undo', 'reduce') || (order.startOver === true && losses.length > 0);
  // A period may lie in the past, and a refund has been accepted as such.
  const endsAll = grantsNothing(entry) && !hasStep(steps, 'period');
  if (entry.isHosted === true && (isCorrection || endsAll))
    warnings.push({ code: grantsNothing(entry) ? 'hostedCancelled' : 'hostedCorrected' });
  else if (entry.sale !== undefined && (isCorrection || endsAll))
    warnings.push({ code: grantsNothing(entry) ? 'saleCancelled' : 'saleCorrected' });
  else if (endsAll) warnings.push({ code: 'fileCancelled' });
  else if (isCorrection) warnings.push({ code: 'fileCorrected' });
  const isPermanent = entry.holdings.some(({ until }) => until === undefined);
  if (order.startOver === true && isPermanent && last?.maintenance !== undefined && entry.maintenance === undefined)
    warnings.push({ code: 'maintenanceDropped' });
  const sharedBefore = sharedAddresses(last?.servers ?? []).map((one) => JSON.stringify(one));
  warnings.push(...sharedAddresses(entry.servers).filter((one) => !sharedBefore.includes(JSON.stringify(one))));
  const known = new Set(licenses.flatMap(({ id, terms: { supersedes = [] } }) => [id, ...supersedes]));
  for (const { id, features } of reportedLicenses(order))
    if (!known.has(id) && features.some((feature) => featureGraceEndMs(feature) > Date.parse(entry.at)))
      warnings.push({ code: 'unknownLicense', id });
  const foreign = reportedLicenses(order).find((license) => license.vendor !== vendor);
  if (foreign !== undefined) warnings.push({ code: 'otherVendor', name: foreign.vendor, vendor });
  for (const { name, key } of newServers(last, entry))
    for (const { customer } of customersWithServerKey(journal, key))
      if (customer !== entry.customer) warnings.push({ code: 'serverOfOtherCustomer', name, customer });
  for (const { name, key } of newServers(last, entry)) {
    const rehost = earlier.findLast(({ replaced }) => replaced?.some((server) => server.key === key));
    if (rehost !== undefined) warnings.push({ code: 'replacedKeyReturns', name, file: rehost.file });
  }
  if (
    last !== undefined &&
    last.servers.length > 0 &&
    newServers(last, entry).length > 1 &&
    !hasStep(steps, 'grow', 'moveOut')
  )
    warnings.push({ code: 'newTriad' });
  const rebound = entry.servers.filter(({ rank, hostId }) => last?.servers[rank - 1]?.hostId !== hostId);
  if (hasStep(steps, 'rehost') && !hasStep(steps, 'bindHosts', 'unbindHosts') && rebound.length > 1)
    warnings.push({ code: 'severalServersMove', count: rebound.length });
  return warnings;
}

/** A warning for each group of servers that have the same address. */
function sharedAddresses(all: LicenseEntry['servers']): Cause[] {
  const endpoints = new Set(all.map(({ address }) => endpointOf(address)));
  return [...endpoints].flatMap((endpoint): Cause[] => {
    const names = all.filter(({ address }) => endpointOf(address) === endpoint).map(({ name }) => name);
    return names.length > 1 ? [{ code: 'sharedAddress', names, address: endpoint }] : [];
  });
}

/**
 * Warns of an order that seems to be run twice, which would give away a period or seats. A reference already tells a
 * repeat from a new order.
 */
function repeats({ add, reference, trial }: Order, files: readonly LicenseEntry[], entry: Draft['entry']): Cause[] {
  const warnings: Cause[] = [];
  const tried = files.findLast(({ reasons }) => reasons.includes('trial'));
  if (trial !== undefined && tried !== undefined) warnings.push({ code: 'secondTrial', file: tried.file });
  const earlier = standingOrders(files).filter((one) => entry.takesBack?.includes(keyOf(one)) !== true);
  if (reference !== undefined) {
    const undone = files.find(
      (one) => one.reference === reference && one.order === entry.order && !earlier.includes(one),
    );
    if (undone !== undefined) warnings.push({ code: 'repeatsUndone', file: undone.file });
    return warnings;
  }
  const today = dayOf(entry.at);
  const since = earlier.slice(
    earlier.findLastIndex(({ reasons, holdings }) => reasons.includes('startOver') || holdings.length === 0) + 1,
  );
  const maintained = since.findLast((one) => extendsMaintenance(one, earlier[earlier.indexOf(one) - 1]));
  const oldEnds = Object.values((maintained && earlier[earlier.indexOf(maintained) - 1]?.maintenance) ?? {});
  const hasNotBegun = oldEnds.length > 0 && oldEnds.every((end) => dayOf(end) >= today);
  if (
    maintained !== undefined &&
    extendsMaintenance(entry, earlier.at(-1)) &&
    (dayOf(maintained.at) === today || hasNotBegun)
  )
    warnings.push({ code: 'repeatsMaintenance', file: maintained.file });
  const renewal = since.findLast(({ reasons }) => reasons.includes('renew'));
  const periods = renewal?.holdings.filter(({ renews }) => renews) ?? [];
  if (
    renewal !== undefined &&
    entry.reasons.includes('renew') &&
    periods.length > 0 &&
    (dayOf(renewal.at) === today || periods.some(({ from }) => dayOf(from) > today))
  )
    warnings.push({ code: 'repeatsRenewal', file: renewal.file, until: periods[0]?.until });
  const ordered = Object.entries(add ?? {});
  const same = since.findLast(
    (one) =>
      dayOf(one.at) === today &&
      one.reasons.includes('add') &&
      one.holdings.slice(-ordered.length).every(({ product, quantity }) => add?.[product] === quantity),
  );
  if (same !== undefined) warnings.push({ code: 'repeatsAddOn', file: same.file });
  return warnings;
}

function extendsMaintenance(entry: Draft['entry'], before: LicenseEntry | undefined): boolean {
  const { reasons, maintenance } = entry;
  const datesIn = (one?: Draft['entry']) =>
    JSON.stringify([one?.maintenance, one?.holdings.flatMap((held) => Object.entries(held.maintenance ?? {}))]);
  if (datesIn(entry) === datesIn(before)) return false;
  const isPurchase = reasons.includes('add') || reasons.includes('startOver');
  return maintenance !== undefined && (reasons.includes('renew') || (reasons.includes('maintenance') && !isPurchase));
}

/** What the vendor should know, or tell the customer. */
export function notesOn({ catalog, order, steps, editions, earlier, entry, licenses, before, after }: Draft): Cause[] {
  const notes: Cause[] = [];
  const raised = before.filter(({ feature, version }) => {
    const signs = after.flatMap((one) => (one.feature === feature ? compareVersions(one.version, version) : []));
    return !signs.includes(0) && signs.some((sign) => sign > 0);
  });
  if (raised.length > 0)
    notes.push({ code: 'versionRises', names: [...new Set(raised.map(({ feature }) => feature))] });
  for (const { name, version, count } of entry.stocks ?? [])
    if (
      count > 0 &&
      entry.stocks?.some((one) => one.name === name && compareVersions(one.version, version) > 0) === true
    )
      notes.push({ code: 'unitsKeepVersion', feature: name, version, count });
  const unportable = unportableIn(licenses);
  const isLocal = entry.sale === undefined ? entry.servers.length === 0 : entry.sale.machines !== undefined;
  if (isLocal && entry.sale === undefined && unportable.length > 0)
    notes.push({ code: 'onlyForJavaScript', terms: unportable });
  const single = licenses.flatMap(({ terms }) => terms.features.filter(allowsOneProcess).map(({ name }) => name));
  if (isLocal && single.length > 0) notes.push({ code: 'oneProcess', names: single, isFirst: earlier.length === 0 });
  const last = earlier.at(-1);
  const { days, wholeTerm = false } = catalog.activation;
  if (!wholeTerm && hasPermanentDesktops(entry) && (order.sale === true || !hasPermanentDesktops(last)))
    notes.push({ code: 'permanentNeedsService', days });
  if (last?.hostId !== undefined && last.hostId !== entry.hostId && entry.sale === undefined)
    notes.push({ code: 'oldSeatRevoked', from: dateOf(dayOf(entry.at) + rehostDays) });
  for (const [product, edition] of new Map(entry.holdings.map((one) => [one.product, one.edition]))) {
    const current = editions.current(product);
    if (current === undefined) notes.push({ code: 'productDiscontinued', product });
    else if (current !== edition) notes.push({ code: 'productChanged', product });
  }
  const ordered = Object.keys(order.add ?? {}).length;
  for (const { product, until, renews } of entry.holdings.slice(entry.holdings.length - ordered))
    if (!renews && until !== undefined) notes.push({ code: 'addOnNotRenewed', product, until });
  const requested = (order.requests ?? []).flatMap(({ servers }) => servers);
  if (requested.some(({ key }) => !entry.servers.some((server) => server.key === key)))
    notes.push({ code: 'requestOfOtherServers' });
  const tooOld = earlier.findLastIndex((one) => one.servers.length > 0 && newServers(one, entry).length > 1);
  const step = tooOld === -1 ? undefined : earlier[tooOld + 1];
  if (step !== undefined && dayOf(earlier[tooOld]?.lastDay) >= dayOf(entry.at))
    notes.push({ code: 'earlierFileNeeded', file: step.file });
  for (const { name, revokedFrom } of entry.replaced ?? [])
    notes.push({ code: 'oldServerRevoked', name, from: revokedFrom });
  if (entry.servers.length === 1 && entry.replaced !== undefined) notes.push({ code: 'singleServerReplaced' });
  if (hasStep(steps, 'rekey')) notes.push({ code: 'newVendorKey' });
  return notes;
}

/** Warnings that need no confirmation. A product in JavaScript may rightly have them in each of its automatic orders. */
export function cautionsOn({ entry, licenses, after }: Draft): Cause[] {
  if (entry.isHosted === true) return sizeCautions(after);
  const unportable = unportableIn(licenses);
  if (entry.sale?.machines === undefined || unportable.length === 0) return [];
  return [{ code: 'desktopsOnlyForJavaScript', terms: unportable }];
}

function unportableIn(licenses: Draft['licenses']): string[] {
  return [...new Set(licenses.flatMap(({ terms }) => terms.features.flatMap(unportableTerms)))];
}

function hasPermanentDesktops(entry: Draft['entry'] | undefined): boolean {
  return entry?.sale?.machines !== undefined && entry.holdings.some(({ until }) => until === undefined);
}

function newServers(before: Pick<LicenseEntry, 'servers'> | undefined, after: Pick<LicenseEntry, 'servers'>) {
  return after.servers.filter(({ key }) => before?.servers.some((server) => server.key === key) !== true);
}
