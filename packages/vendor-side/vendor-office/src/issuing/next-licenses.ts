import { canonicalize, type License, type LicenseFeature, parseTerms, type Terms } from '@lic/core';
import { licenseFilesMax } from '@lic/core/internal';
import { refusal } from '../causes/cause.ts';
import { type Day, dayOf } from '../input/calendar.ts';
import { type LicenseEntry, nameOf } from '../journal/entries.ts';
import { ancestryOf } from '../journal/forks.ts';
import type { CustomerHistory } from '../journal/journal.ts';
import { expiredFeature, grantsNothing } from './cancellation.ts';
import { graceEndOf, lastDayIn, poolOf } from './features.ts';
import type { OrderContext } from './holdings/account.ts';
import { localFeatures } from './local-license.ts';
import { saleFeatures } from './next-sale.ts';
import { type Issued, packFile } from './packing/pack-file.ts';
import { withPeriodStart } from './short-periods.ts';
import { baseFile } from './starting-point.ts';
import { hasStep } from './steps.ts';

/** The most periods that add-ons may give a feature. Each needs a license, and two are left for renewals. */
const periodsMax = licenseFilesMax - 2;
/** The most ids that a cancellation supersedes. The rest of the list is room for a later purchase. */
const cancelledIdsMax = 80;

/** One license of the file that an {@link IssuePlan} would issue. */
export interface PlannedLicense {
  /** The id that the license will have. */
  readonly id: string;
  /** The license's unsigned content: vendor, licensee, servers and features. */
  readonly terms: Terms;
  /** True if the license is copied from the last file, and not signed again. */
  readonly isKept?: true;
}

/** What decides the licenses of a file, apart from their features. */
export interface LicenseContext extends OrderContext {
  readonly vendor: string;
  readonly next: Pick<
    LicenseEntry,
    'customer' | 'number' | 'licensee' | 'servers' | 'hostId' | 'trialDays' | 'isUncounted' | 'holdings' | 'sale'
  >;
  readonly history: CustomerHistory | undefined;
  /** The licenses of {@link baseFile}. */
  readonly issued: readonly License[];
  /** Licenses whose ends the journal does not record. */
  readonly older: readonly License[];
}

/** The licenses of a customer's next file, the new ones first. Throws `ORDER_INVALID`, or as `parseTerms` does. */
export function nextLicenses(entries: readonly LicenseFeature[], context: LicenseContext): PlannedLicense[] {
  const { steps, vendor, next, issued, today } = context;
  const { licensee, servers } = next;
  if (entries.length === 0) return [expiredLicense(context)];
  if (next.sale !== undefined)
    return [{ id: nameOf(next), terms: { vendor, licensee, servers, features: saleFeatures(entries, next, today) } }];
  if (servers.length === 0) return [localLicense(entries, context)];
  const added = hasStep(steps, 'add') ? next.holdings.at(-1) : undefined;
  const leavesRoom = added !== undefined && (dayOf(added.from) > today || (added.until !== undefined && !added.renews));
  const before = issued.flatMap(({ features }) => features).filter((one) => graceEndOf(one) >= today);
  const isTooMany = leavesRoom && mostPeriods(entries) > Math.max(periodsMax, mostPeriods(before));
  const dated = withPeriodStart(entries, next.holdings, context);
  const file = isTooMany ? undefined : packFile(dated, issuedBefore(context), { today, leavesRoom });
  if (file === undefined) {
    const { customer } = next;
    if (!leavesRoom) throw refusal({ code: 'tooManyDates', customer });
    const end = next.holdings.some(({ until }) => until === undefined)
      ? 'permanent'
      : next.holdings.find(({ renews }) => renews)?.until;
    throw refusal({ code: 'addOnHasTooManyDates', customer, term: end });
  }
  return [
    ...file.fresh.map(({ id, features, supersedes }, at) => ({
      id: id ?? (at === 0 ? nameOf(next) : `${nameOf(next)}.${at + 1}`),
      terms: parseTerms({ vendor, licensee, ...(supersedes.length > 0 && { supersedes }), servers, features }),
    })),
    ...file.kept.map(({ id, lic: _lic, issuedAt: _at, signature: _signature, ...terms }) => ({
      id,
      terms,
      isKept: true as const,
    })),
  ];
}

/** The license of a cancellation. It supersedes those that the customer's servers are most likely to have. */
function expiredLicense(context: LicenseContext): PlannedLicense {
  const { vendor, next, issued, today } = context;
  const { licensee, servers } = next;
  const isLast = (id: string): number => Number(issued.some((one) => one.id === id));
  const running = servers.length === 0 ? [] : [...issuedBefore(context).running.keys()];
  const supersedes = running.sort((a, b) => isLast(a) - isLast(b)).slice(-cancelledIdsMax);
  const features = [expiredFeature(today)];
  return {
    id: nameOf(next),
    terms: parseTerms({ vendor, licensee, ...(supersedes.length > 0 && { supersedes }), servers, features }),
  };
}

/**
 * Plans a license without servers. A product's store counts seats, used units and a trial's days by the license's id.
 * So the id stays, until the seat moves or another trial is ordered.
 */
function localLicense(entries: readonly LicenseFeature[], context: LicenseContext): PlannedLicense {
  const { steps, vendor, next, history, issued, today } = context;
  const [last] = issued;
  const { licensee, hostId, trialDays } = next;
  const isSameSeat =
    last?.servers.length === 0 &&
    last.hostId === hostId &&
    last.features[0]?.days === trialDays &&
    !hasStep(steps, 'trial') &&
    history?.revocations.some(({ licenses }) => licenses.includes(last.id)) !== true;
  const features = localFeatures(entries, next, today);
  const terms = parseTerms({ vendor, licensee, servers: [], ...(hostId !== undefined && { hostId }), features });
  return { id: isSameSeat ? last.id : nameOf(next), terms };
}

function mostPeriods(entries: readonly LicenseFeature[]): number {
  const periods = new Map<string, number>();
  for (const pool of entries.map(poolOf)) periods.set(pool, (periods.get(pool) ?? 0) + 1);
  return Math.max(0, ...periods.values());
}

function issuedBefore({ order, steps, next, history, issued, older, today }: LicenseContext): Issued {
  const files = history?.licenses ?? [];
  const olderEnds = new Map(older.map(({ id, features }) => [id, lastDayIn(features)]));
  const revoked = new Set(history?.revocations.flatMap(({ licenses }) => licenses));
  const running = new Map<string, Day>();
  const runsUntil = (id: string, last: Day): void => {
    if (last >= (running.get(id) ?? today)) running.set(id, last);
  };
  // 0.3.0 made room in a full list by leaving out revoked licenses. They stay out.
  const listed = new Set(issued.flatMap(({ id, supersedes = [] }) => [id, ...supersedes]));
  for (const { adopted = [], signed, ids, lastDay } of files) {
    for (const id of adopted) runsUntil(id, Infinity);
    if (signed !== undefined) for (const one of signed) runsUntil(one.id, dayOf(one.lastDay));
    else
      for (const id of ids) if (listed.has(id) || !revoked.has(id)) runsUntil(id, olderEnds.get(id) ?? dayOf(lastDay));
  }
  // Revoked licenses for which a cancellation had no room also stay out.
  if (files.some(grantsNothing)) for (const id of revoked) if (!listed.has(id)) running.delete(id);
  for (const id of order.supersedes ?? []) runsUntil(id, Infinity);
  // A sale has had no file yet that could supersede what it has adopted.
  const pending = baseFile(files)?.sale === undefined ? [] : files.flatMap(({ adopted = [] }) => adopted);
  const foreign = [...pending, ...(order.supersedes ?? []), ...(hasStep(steps, 'merge') ? idsBesideBase(files) : [])];
  const partiesOf = ({ licensee, servers }: LicenseContext['next'] | License) => canonicalize({ licensee, servers });
  const mayKeep =
    !hasStep(steps, 'rekey', 'reissue') &&
    foreign.length === 0 &&
    issued[0] &&
    partiesOf(issued[0]) === partiesOf(next);
  const keepable = mayKeep ? issued.filter(({ id }) => !revoked.has(id)) : [];
  return { licenses: issued, keepable, running, foreign: foreign.filter((id) => running.has(id)), revoked };
}

/** The ids that the copies of a forked office have signed or adopted, and that the base file does not know. */
function idsBesideBase(files: readonly LicenseEntry[]): string[] {
  const base = baseFile(files);
  const known = base && ancestryOf(base, files);
  return files
    .filter((one) => known?.has(one) !== true)
    .flatMap(({ adopted = [], signed, ids }) => [...adopted, ...(signed?.map(({ id }) => id) ?? ids)]);
}
