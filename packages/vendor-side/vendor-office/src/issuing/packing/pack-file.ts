import { compareVersions, type License, type LicenseFeature } from '@lic/core';
import { licenseFilesMax, licenseLimits } from '@lic/core/internal';
import type { Day } from '../../input/calendar.ts';
import { lastDayIn, withMembers } from '../features.ts';
import {
  comparisonKeyOf,
  cutAsBefore,
  type Group,
  groupByLicense,
  groupEntries,
  longestFirst,
  newestFirst,
} from './group-entries.ts';
import { successorsOf } from './successors.ts';

// A customer can split files, and load any licenses together unless one supersedes another or has its id. So a new
// license supersedes each license whose seats it takes over, and all that those supersede. The licenses that ever had a
// certain seat on a certain day then exclude each other, and no combination grants more than the newest file.

/**
 * The length of `supersedes` above which a license takes no further seats. The rest of the list is reserved for
 * renewals, versions and rehosts.
 */
const closingIds = 40;
/** The length of `supersedes` above which a license is signed again under its own id, which adds no entry. */
const supersedesSoftMax = 95;
/** Once a customer has more ids than this, named seats get licenses of their own. */
const mixedIdsMax = 10;
/** Ids that outlive their successor for longer are left out, because they would fill the lists of all new licenses. */
const outlivingDaysMax = 90;

const isNamed = ({ named }: LicenseFeature): boolean => named !== undefined;

/** What the office has issued to a customer. */
export interface Issued {
  /** The licenses of the last file. */
  readonly licenses: readonly License[];
  /** The last file's licenses that have the right servers, licensee and vendor key, and are not revoked. */
  readonly keepable: readonly License[];
  /** The last day of each license that has not ended, by id, oldest first. */
  readonly running: ReadonlyMap<string, Day>;
  /** Ids whose seats are unknown, because they were signed by hand or in another copy of the office. */
  readonly foreign: readonly string[];
  readonly revoked: ReadonlySet<string>;
}

/** The licenses of a file. */
export interface PackedFile {
  /** The licenses to sign. One that has an `id` replaces the license with that id. */
  readonly fresh: readonly {
    readonly id?: string;
    readonly features: LicenseFeature[];
    readonly supersedes: string[];
  }[];
  readonly kept: readonly License[];
}

/** A possible file, with its drawbacks. */
interface Arrangement {
  readonly file: PackedFile;
  /** The number of ids that a new license should supersede, but has no room for. */
  readonly idsLeftOut: number;
  /** By how much the longest list exceeds `supersedesSoftMax`. Each reissue of a revoked license needs one more id. */
  readonly reserveUsed: number;
}

/**
 * Puts entries into licenses, and keeps those that don't change. Undefined if they don't fit into a file.
 *
 * @param leavesRoom Also refuses lists of ids that are so long that a later renewal might not fit.
 */
export function packFile(
  entries: readonly LicenseFeature[],
  issued: Issued,
  { today, leavesRoom }: { readonly today: Day; readonly leavesRoom: boolean },
): PackedFile | undefined {
  const running = issued.licenses.filter(({ features }) => lastDayIn(features) >= today);
  const closing = (ids: number) => {
    const closed = running.filter((license) => lineageOf(license, issued).length > ids);
    return { closed, open: running.filter((license) => !closed.includes(license)), today };
  };
  // Named seats can't be divided among licenses, so orders for other seats must not fill their lists.
  const isApart = (entry: LicenseFeature): boolean => isNamed(entry) && issued.running.size > mixedIdsMax;
  const kinds = [entries.filter((one) => !isApart(one)), entries.filter(isApart)];
  // The usual way comes first. The next two make the shortest lists, and the two after them the fewest licenses.
  const ways = [
    () => kinds.flatMap((kind) => groupEntries(kind, closing(closingIds))),
    () => kinds.flatMap((kind) => groupEntries(cutAsBefore(kind, running, today), closing(0))),
    () => kinds.flatMap((kind) => groupByLicense(kind, running, { today, precedence: newestFirst })),
    () => groupEntries(entries, closing(closingIds)),
    () => groupEntries(entries, { closed: [], open: [], today }),
  ];
  // The last way is for orders that join versions or undo that, and none of those has to leave room.
  if (!leavesRoom)
    ways.push(() => kinds.flatMap((kind) => groupByLicense(kind, running, { today, precedence: longestFirst })));
  const idsMax = (id?: string) => (leavesRoom && id === undefined ? supersedesSoftMax : licenseLimits.supersedesMax);
  let best: Arrangement | undefined;
  for (const way of ways) {
    const groups = way();
    if (groups.length > licenseFilesMax) continue;
    const next = withIds(groups, issued, today);
    if (next.file.fresh.some(({ id, supersedes }) => supersedes.length > idsMax(id))) continue;
    if (best === undefined || isBetter(next, best)) best = next;
    if (best.idsLeftOut === 0 && best.reserveUsed === 0) break;
  }
  return best?.file;
}

/** Whether an arrangement is better in one respect, and no worse in the other. */
function isBetter(next: Arrangement, best: Arrangement): boolean {
  const gains = [best.idsLeftOut - next.idsLeftOut, best.reserveUsed - next.reserveUsed];
  return gains.some((gain) => gain > 0) && gains.every((gain) => gain >= 0);
}

/** The ids of a license and of those that it supersedes, without the expired ones. */
function lineageOf({ id, supersedes = [] }: License, { running }: Issued): string[] {
  return [...supersedes, id].filter((one) => running.has(one));
}

function withIds(groups: readonly Group[], issued: Issued, today: Day): Arrangement {
  const textOf = (features: readonly LicenseFeature[]) =>
    features
      .map((one) => comparisonKeyOf(one, today))
      .sort()
      .join();
  const kept = issued.keepable.filter((license) =>
    groups.some(({ continues, features }) => continues === license && textOf(features) === textOf(license.features)),
  );
  const keptAs = ({ continues }: Group) => kept.find((license) => license === continues);
  const fresh = groups.filter((group) => keptAs(group) === undefined);
  const replaced = issued.licenses.filter((license) => !kept.includes(license));
  const successors = successorsOf(replaced, fresh, today);
  const lists = groups.map((group) => {
    const predecessors = [keptAs(group) ?? replaced.filter((license) => successors.get(license)?.has(group))].flat();
    const ids = new Set(predecessors.flatMap((license) => lineageOf(license, issued)));
    return { group, ids, lastDay: lastDayIn(group.features) };
  });
  const longest = lists.reduce((a, b) => (b.lastDay > a.lastDay ? b : a));

  // Licenses that no successor excludes until their end are superseded by all new ones, and so by the longest.
  const unclaimed = [...issued.running]
    .filter(
      ([id, last]) => !lists.some(({ ids, lastDay }) => ids.has(id) && lastDay >= Math.min(last, longest.lastDay)),
    )
    .map(([id]) => id);
  if (unclaimed.length > 0 && !fresh.includes(longest.group))
    return withIds(groups, { ...issued, keepable: kept.filter((one) => one !== longest.group.continues) }, today);
  const freshLists = lists.filter(({ group }) => fresh.includes(group));
  // A long list may lack room for all ids of a fork. The other copy's license for the same seats ends on the same day,
  // so such ids come first, and may use the reserve.
  for (const { ids, lastDay } of freshLists.filter((list) => list.ids.size > closingIds))
    for (const id of issued.foreign)
      if (issued.running.get(id) === lastDay && ids.size < licenseLimits.supersedesMax - 1) ids.add(id);
  const renamed = withDroppedFeatures(replaced, groups, today).flatMap((license) => lineageOf(license, issued));
  const outliving = outlivingIds(replaced, issued, today);
  const ofNamed = replaced.filter(({ features }) => features.some(isNamed)).flatMap((one) => lineageOf(one, issued));
  const mayBeNamed = new Set([...issued.foreign, ...ofNamed]);
  const leftOut = new Set<string>();
  for (const id of [...issued.foreign, ...unclaimed, ...renamed, ...outliving]) {
    // Named seats need the rest of their list for their own history.
    const isUnrelated = (group: Group) =>
      group !== longest.group && group.features.every(isNamed) && !mayBeNamed.has(id);
    for (const { ids, group } of freshLists)
      if (ids.size < (isUnrelated(group) ? closingIds : supersedesSoftMax)) ids.add(id);
    if (!lists.some(({ ids }) => ids.has(id))) longest.ids.add(id);
    if (freshLists.some(({ ids, group }) => !ids.has(id) && !isUnrelated(group))) leftOut.add(id);
  }

  const isFree = (id: string) =>
    !issued.revoked.has(id) && !issued.foreign.includes(id) && lists.filter(({ ids }) => ids.has(id)).length === 1;
  const toSign = freshLists.map(({ group: { features }, ids }) => {
    const isFull = ids.size > supersedesSoftMax;
    const id = isFull ? replaced.find((one) => ids.has(one.id) && isFree(one.id))?.id : undefined;
    const supersedes = [...issued.running.keys()].filter((one) => ids.has(one) && one !== id);
    return { features, supersedes, ...(id !== undefined && { id }) };
  });
  const reserveUsed = Math.max(0, ...toSign.map(({ supersedes }) => supersedes.length - supersedesSoftMax));
  return { file: { kept, fresh: toSign }, idsLeftOut: leftOut.size, reserveUsed };
}

/**
 * The ids that outlive a license that superseded them, as after a file has shortened a grace period. The successor has
 * no seats on the days that were cut off, so a license that grants those days again may not be its successor.
 */
function outlivingIds(replaced: readonly License[], issued: Issued, today: Day): string[] {
  return replaced.flatMap((license) => {
    const firstDayWithout = Math.max(lastDayIn(license.features) + 1, today);
    return lineageOf(license, issued).filter((id) => {
      const daysLeft = issued.running.get(id)! - firstDayWithout;
      // The license's own id is left out, because it can be signed again only while no other list has it.
      return id !== license.id && daysLeft >= 0 && daysLeft <= outlivingDaysMax;
    });
  });
}

/** The licenses with a feature that the file no longer has. Any new license may have its seats under another name. */
function withDroppedFeatures(replaced: readonly License[], groups: readonly Group[], today: Day): License[] {
  const entries = groups
    .flatMap(({ features }) => features.flatMap(withMembers))
    .sort((a, b) => compareVersions(a.version, b.version));
  const newest = new Map(entries.map(({ name, version }) => [name, version]));
  return replaced.filter(({ features }) =>
    features.some((old) => {
      const version = newest.get(old.name);
      return lastDayIn([old]) >= today && (version === undefined || compareVersions(version, old.version) < 0);
    }),
  );
}
