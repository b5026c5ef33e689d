import {
  compareVersions,
  featureGraceEndMs,
  type License,
  licensesInForce,
  type SeatTimeline,
  sharedAddresses,
  type TimelineLoss,
} from '@lic/core';
import { plain } from '@lic/interfaces';
import { dateOf, dayOf } from '../input/calendar.ts';
import type { Catalog } from '../input/catalog.ts';
import type { Order } from '../input/order.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { keyOf, standingOrders } from '../journal/forks.ts';
import { customersWithServerKey, type Journal } from '../journal/journal.ts';
import { grantsNothing } from './cancellation.ts';
import type { OrderContext } from './holdings/account.ts';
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
export function warningsOn({ order, steps, journal, vendor, earlier, entry, licenses, losses }: Draft): string[] {
  const warnings = repeats(order, earlier, entry);
  const last = earlier.at(-1);
  const isCorrection = hasStep(steps, 'undo', 'reduce') || (order.startOver === true && losses.length > 0);
  // A period may lie in the past, and a refund has been accepted as such.
  const endsAll = grantsNothing(entry) && !hasStep(steps, 'period');
  if (entry.sale !== undefined && (isCorrection || endsAll))
    warnings.push(
      `${grantsNothing(entry) ? 'Nothing is left, so the key and all refreshes are refused' : 'This correction reaches each machine with its next file'}. A file that a machine already has works until it ends.`,
    );
  else if (endsAll)
    warnings.push(
      "Nothing is left, so all of the customer's licenses are revoked. A file that was already sent can't be recalled: it works until it ends, except in products that list it as revoked.",
    );
  else if (isCorrection)
    warnings.push(
      "A file that was already sent can't be recalled: the customer can go on using it until it ends. This correction takes effect only when they load the new file.",
    );
  const isPermanent = entry.holdings.some(({ until }) => until === undefined);
  if (order.startOver === true && isPermanent && last?.maintenance !== undefined && entry.maintenance === undefined)
    warnings.push('The customer had maintenance. Without --maintenance, its end date no longer limits the releases.');
  const sharedBefore = sharedAddresses(last?.servers ?? []);
  warnings.push(...sharedAddresses(entry.servers).filter((warning) => !sharedBefore.includes(warning)));
  const known = new Set(licenses.flatMap(({ id, terms: { supersedes = [] } }) => [id, ...supersedes]));
  for (const { id, features } of reportedLicenses(order))
    if (!known.has(id) && features.some((feature) => featureGraceEndMs(feature) > Date.parse(entry.at)))
      warnings.push(
        `The customer has license "${plain(id)}", which this office has not issued to them. Its seats would add to the new ones, unless you name it with --supersedes.`,
      );
  const foreign = reportedLicenses(order).find((license) => license.vendor !== vendor);
  if (foreign !== undefined)
    warnings.push(`The servers have a license of the vendor ${foreign.vendor}, so they refuse a file of ${vendor}.`);
  for (const { name, key } of newServers(last, entry))
    for (const { customer } of customersWithServerKey(journal, key))
      if (customer !== entry.customer) warnings.push(`The key of ${name} is also in a license of ${customer}.`);
  for (const { name, key } of newServers(last, entry)) {
    const rehost = earlier.findLast(({ replaced }) => replaced?.some((server) => server.key === key));
    if (rehost !== undefined)
      warnings.push(`${name} gets a key back that ${rehost.file} has replaced. The request may be outdated.`);
  }
  if (last !== undefined && last.servers.length > 0 && newServers(last, entry).length > 1 && !hasStep(steps, 'grow'))
    warnings.push("Several servers change, so the running triad can't load this file: it is for a new triad.");
  const rebound = entry.servers.filter(({ rank, hostId }) => last?.servers[rank - 1]?.hostId !== hostId);
  if (hasStep(steps, 'rehost') && !hasStep(steps, 'bindHosts', 'unbindHosts') && rebound.length > 1)
    warnings.push(`The request moves ${rebound.length} servers to other machines, enough for a second triad.`);
  return warnings;
}

/**
 * Warns of an order that seems to be run twice, which would give away a period or seats. A reference already tells a
 * repeat from a new order.
 */
function repeats({ add, reference, trial }: Order, files: readonly LicenseEntry[], entry: Draft['entry']): string[] {
  const warnings: string[] = [];
  const tried = files.findLast(({ reasons }) => reasons.includes('trial'));
  if (trial !== undefined && tried !== undefined)
    warnings.push(`${tried.file} was a trial already. This one starts anew.`);
  const earlier = standingOrders(files).filter((one) => entry.takesBack?.includes(keyOf(one)) !== true);
  if (reference !== undefined) {
    const undone = files.find(
      (one) => one.reference === reference && one.order === entry.order && !earlier.includes(one),
    );
    if (undone !== undefined) warnings.push(`${undone.file} had this order, and was taken back. This issues it again.`);
    return warnings;
  }
  const today = dayOf(entry.at);
  const since = earlier.slice(
    earlier.findLastIndex(({ reasons, holdings }) => reasons.includes('startOver') || holdings.length === 0) + 1,
  );
  const maintained = since.findLast((one) => extendsMaintenance(one, earlier[earlier.indexOf(one) - 1]));
  const oldEnds = Object.values((maintained && earlier[earlier.indexOf(maintained) - 1]?.maintenance) ?? {});
  const hasNotBegun = oldEnds.length > 0 && oldEnds.every((end) => dayOf(end) >= today);
  if (extendsMaintenance(entry, earlier.at(-1)) && (dayOf(maintained?.at) === today || hasNotBegun))
    warnings.push(`${maintained?.file} has renewed the maintenance already. This adds another period.`);
  const renewal = since.findLast(({ reasons }) => reasons.includes('renew'));
  const periods = renewal?.holdings.filter(({ renews }) => renews) ?? [];
  if (
    entry.reasons.includes('renew') &&
    periods.length > 0 &&
    (dayOf(renewal?.at) === today || periods.some(({ from }) => dayOf(from) > today))
  )
    warnings.push(
      `${renewal?.file} has renewed the license until ${periods[0]?.until} already. This adds another period.`,
    );
  const ordered = Object.entries(add ?? {});
  const same = since.findLast(
    (one) =>
      dayOf(one.at) === today &&
      one.reasons.includes('add') &&
      one.holdings.slice(-ordered.length).every(({ product, quantity }) => add?.[product] === quantity),
  );
  if (same !== undefined) warnings.push(`${same.file} has added the same today. This adds it again.`);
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
export function notesOn({ catalog, order, steps, editions, earlier, entry, licenses, before, after }: Draft): string[] {
  const notes: string[] = [];
  const raised = before.filter(({ feature, version }) => {
    const signs = after.flatMap((one) => (one.feature === feature ? compareVersions(one.version, version) : []));
    return !signs.includes(0) && signs.some((sign) => sign > 0);
  });
  if (raised.length > 0)
    notes.push(
      `The version of ${[...new Set(raised.map(({ feature }) => `"${feature}"`))].join(', ')} rises. Seats in use, named users and used units carry over if all servers run a lic newer than 0.3.0.`,
    );
  for (const { name, version, count } of entry.stocks ?? [])
    if (
      count > 0 &&
      entry.stocks?.some((one) => one.name === name && compareVersions(one.version, version) > 0) === true
    )
      notes.push(`${count} units of "${name}" stay at version ${version}, because they have a counter of their own.`);
  const unportable = unportableIn(licenses);
  const isLocal = entry.sale === undefined ? entry.servers.length === 0 : entry.sale.machines !== undefined;
  if (isLocal && entry.sale === undefined && unportable !== '')
    notes.push(`Only products in JavaScript accept this file: the other clients need servers for ${unportable}.`);
  const single = licenses.flatMap(({ terms }) =>
    terms.features.filter(allowsOneProcess).map(({ name }) => `"${name}"`),
  );
  if (isLocal && single.length > 0)
    notes.push(
      `Only one process at a time can use ${single.join(', ')}, so a second window is refused. To allow any number, for all users of the machine, put "localSeats: uncounted" into the catalog${earlier.length === 0 ? '' : ' and add --update'}.`,
    );
  const last = earlier.at(-1);
  const { days, wholeTerm = false } = catalog.activation;
  if (!wholeTerm && hasPermanentDesktops(entry) && (order.sale === true || !hasPermanentDesktops(last)))
    notes.push(
      `The sale is permanent, but its desktops stop at most ${days} days after your service does. Before you close the service, run it that long with "wholeTerm: true" under "activation" in the catalog. lic office file writes such a file for one machine.`,
    );
  if (last?.hostId !== undefined && last.hostId !== entry.hostId && entry.sale === undefined)
    notes.push(
      `The old machine's file can't be recalled. Its license is in the list of revoked licenses from ${dateOf(dayOf(entry.at) + rehostDays)} on.`,
    );
  for (const [product, edition] of new Map(entry.holdings.map((one) => [one.product, one.edition]))) {
    const current = editions.current(product);
    if (current === undefined)
      notes.push(`The catalog no longer has ${product}. The customer keeps it as it was sold.`);
    else if (current !== edition)
      notes.push(`The catalog has changed ${product}. The customer keeps it as it was sold, unless you add --update.`);
  }
  const ordered = Object.keys(order.add ?? {}).length;
  for (const { product, until, renews } of entry.holdings.slice(entry.holdings.length - ordered))
    if (!renews && until !== undefined) notes.push(`The added ${product} ends on ${until}, and --renew leaves it out.`);
  const requested = (order.requests ?? []).flatMap(({ servers }) => servers);
  if (requested.some(({ key }) => !entry.servers.some((server) => server.key === key)))
    notes.push('The request names other servers than the license. Only --rehost changes a server.');
  const tooOld = earlier.findLastIndex((one) => one.servers.length > 0 && newServers(one, entry).length > 1);
  const step = tooOld === -1 ? undefined : earlier[tooOld + 1];
  if (step !== undefined && dayOf(earlier[tooOld]?.lastDay) >= dayOf(entry.at))
    notes.push(
      `A triad exchanges one server at a time, so the customer must have loaded ${step.file} or a later file.`,
    );
  for (const { name, revokedFrom } of entry.replaced ?? [])
    notes.push(`The old key of ${name} is in the list of revoked keys from ${revokedFrom} on.`);
  if (entry.servers.length === 1 && entry.replaced !== undefined)
    notes.push('A single server is not exchanged while it runs: the customer starts the new one with this file.');
  if (hasStep(steps, 'rekey')) notes.push("The customer's products and servers must list the new vendor key first.");
  return notes;
}

/** Warnings that need no confirmation. A product in JavaScript may rightly have them in each of its automatic orders. */
export function cautionsOn({ entry, licenses }: Draft): string[] {
  const unportable = unportableIn(licenses);
  if (entry.sale?.machines === undefined || unportable === '') return [];
  return [
    `On desktops, only products in JavaScript support ${unportable}. In any other client, the key takes a place, and the whole license is refused.`,
  ];
}

function unportableIn(licenses: Draft['licenses']): string {
  return [...new Set(licenses.flatMap(({ terms }) => terms.features.flatMap(unportableTerms)))].join(', ');
}

function hasPermanentDesktops(entry: Draft['entry'] | undefined): boolean {
  return entry?.sale?.machines !== undefined && entry.holdings.some(({ until }) => until === undefined);
}

function newServers(before: Pick<LicenseEntry, 'servers'> | undefined, after: Pick<LicenseEntry, 'servers'>) {
  return after.servers.filter(({ key }) => before?.servers.some((server) => server.key === key) !== true);
}
