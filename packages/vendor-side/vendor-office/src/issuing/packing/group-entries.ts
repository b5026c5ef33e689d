import { canonicalize, compareVersions, type License, type LicenseFeature } from '@lic/core';
import { type Day, dateOf, dayOf } from '../../input/calendar.ts';
import { firstDayOf, graceEndOf, poolOf, withMembers } from '../features.ts';

/** The number of licenses from which entries with different ends share a license, which is then signed more often. */
const licensesSoftMax = 24;

/** The entries of one license of the next file. */
export interface Group {
  readonly features: LicenseFeature[];
  /** The license of the last file whose seats these are. */
  readonly continues?: License;
}

/** A text that is the same for entries that grant the same from today on. The start of a stock names its counter. */
export function comparisonKeyOf(entry: LicenseFeature, today: Day): string {
  const { startsAt: _, ...begun } = entry;
  return canonicalize(entry.metered !== 'once' && firstDayOf(entry, today) === today ? begun : entry);
}

/**
 * Divides entries into licenses, so that few of the last file's licenses change. A `closed` license follows renewals
 * and new terms but takes no further seats, so that add-ons no longer lengthen its list of ids.
 */
export function groupEntries(
  entries: readonly LicenseFeature[],
  {
    open,
    closed,
    today,
  }: { readonly open: readonly License[]; readonly closed: readonly License[]; readonly today: Day },
): Group[] {
  const rest = new Set(entries);
  const continued: Group[] = closed
    .map((continues) => ({ continues, features: takeSeatsOf(continues.features, rest, { today }) }))
    .filter(({ features }) => features.length > 0);
  const byComparisonKey = new Map([...rest].map((entry) => [comparisonKeyOf(entry, today), entry]));
  for (const continues of open) {
    const features = continues.features.flatMap((entry) => byComparisonKey.get(comparisonKeyOf(entry, today)) ?? []);
    if (features.length < continues.features.length || !features.every((entry) => rest.has(entry))) continue;
    for (const entry of features) rest.delete(entry);
    continued.push({ continues, features });
  }
  const fresh: Group[] = [];
  const pools = new Map(continued.map((group) => [group, new Set(group.features.map(poolOf))]));
  for (const entry of rest) {
    const pool = poolOf(entry);
    const hasRoom = (group: Group) => pools.get(group)?.has(pool) !== true;
    const isTight = fresh.length + continued.length >= licensesSoftMax;
    const found =
      fresh.find((one) => one.features[0]?.expiresAt === entry.expiresAt && hasRoom(one)) ??
      (isTight ? [...fresh, ...continued.toReversed()].find(hasRoom) : undefined);
    const group: Group = found ?? { features: [] };
    if (found === undefined) fresh.push(group);
    group.features.push(entry);
    pools.set(group, (pools.get(group) ?? new Set<string>()).add(pool));
  }
  return [...fresh, ...continued];
}

/** The order in which old entries choose their successors. Those with fewer seats to choose from should come first. */
type Precedence = (a: LicenseFeature, b: LicenseFeature) => number;

export const newestFirst: Precedence = (a, b) => compareVersions(b.version, a.version);

/** A pool's overdraft is in one entry. If another license got that entry, it would inherit the ids of both. */
const overdraftFirst: Precedence = (a, b) => (b.overdraft ?? 0) - (a.overdraft ?? 0);

/** Once an update has joined the versions, it is the long entries that have few seats to choose from. */
export const longestFirst: Precedence = (a, b) =>
  graceEndOf(a) === graceEndOf(b) ? newestFirst(a, b) || overdraftFirst(a, b) : graceEndOf(b) - graceEndOf(a);

/**
 * Divides entries into groups that each continue one old license. After an update that joins or splits versions,
 * {@link groupEntries} would put all leftover seats into one license, which would have to supersede all old ids.
 */
export function groupByLicense(
  entries: readonly LicenseFeature[],
  licenses: readonly License[],
  { today, precedence }: { readonly today: Day; readonly precedence: Precedence },
): Group[] {
  const rest = new Set(entries);
  const groups: Group[] = [];
  const olds = licenses
    .flatMap((continues) => continues.features.map((old) => ({ continues, left: { ...old } })))
    .sort((a, b) => precedence(a.left, b.left));
  for (const succeeds of [coversExactly, inSamePool(covers), inSamePool(isRelated), covers, isRelated])
    for (const { continues, left } of olds)
      while (left.count !== 0) {
        const [entry] = takeSeatsOf([left], rest, { today, succeeds });
        if (entry === undefined) break;
        addSuccessor(groups, continues, entry);
        left.count =
          left.count === 'uncounted' || entry.count === 'uncounted' ? 0 : Math.max(0, left.count - entry.count);
      }
  return [...groupEntries([...rest], { open: [], closed: [], today }), ...groups];
}

function addSuccessor(groups: Group[], continues: License, entry: LicenseFeature): void {
  const group = groups.find((one) => one.continues === continues && !one.features.map(poolOf).includes(poolOf(entry)));
  if (group === undefined) groups.push({ continues, features: [entry] });
  else group.features.push(entry);
}

/** Decides whether a new entry can take over the seats of an old one. */
type Succession = (next: LicenseFeature, old: LicenseFeature, today: Day) => boolean;

const covers: Succession = (next, old, today) =>
  next.name === old.name &&
  compareVersions(next.version, old.version) >= 0 &&
  firstDayOf(next, today) <= firstDayOf(old, today) &&
  dayOf(next.expiresAt) >= dayOf(old.expiresAt);

/** An update keeps the end of each seat, so the end identifies a successor better than the version does. */
const coversExactly: Succession = (next, old, today) => next.expiresAt === old.expiresAt && covers(next, old, today);

/**
 * Whether two entries share a feature and a day. This is looser than `covers`, because seats also move into a suite
 * with an update, to a lower version with its undo, and to an earlier end with a reduction.
 */
const isRelated: Succession = (next, old, today) =>
  withMembers(next).some(({ name }) => withMembers(old).some((one) => one.name === name)) &&
  Math.max(firstDayOf(next, today), firstDayOf(old, today)) <= Math.min(graceEndOf(next), graceEndOf(old));

function inSamePool(succeeds: Succession): Succession {
  return (next, old, today) => poolOf(next) === poolOf(old) && succeeds(next, old, today);
}

/** Cuts entries of named seats where those of the last file begin, so that none inherits the ids of two licenses. */
export function cutAsBefore(
  entries: readonly LicenseFeature[],
  licenses: readonly License[],
  today: Day,
): LicenseFeature[] {
  let pieces = [...entries];
  for (const old of licenses.flatMap(({ features }) => features)) {
    if (old.named === undefined) continue;
    const cut = firstDayOf(old, today);
    pieces = pieces.flatMap<LicenseFeature>((entry) => {
      if (entry.name !== old.name || cut <= firstDayOf(entry, today) || cut > dayOf(entry.expiresAt)) return entry;
      const { graceDays: _, ...withoutGrace } = entry;
      return [
        { ...withoutGrace, expiresAt: dateOf(cut - 1) },
        { ...entry, startsAt: dateOf(cut) },
      ];
    });
  }
  return pieces;
}

/** Takes as many seats as a license has out of `rest`, from the shortest entries that cover them. */
function takeSeatsOf(
  features: readonly LicenseFeature[],
  rest: Set<LicenseFeature>,
  { today, succeeds = covers }: { readonly today: Day; readonly succeeds?: Succession },
): LicenseFeature[] {
  const firstOf = (entry: LicenseFeature): Day => firstDayOf(entry, today);
  const taken = new Map<string, LicenseFeature>();
  for (const old of features.filter((one) => graceEndOf(one) >= today)) {
    const [entry] = [...rest]
      .filter((one) => succeeds(one, old, today) && !taken.has(poolOf(one)))
      .sort(
        (a, b) => compareVersions(a.version, b.version) || graceEndOf(a) - graceEndOf(b) || firstOf(b) - firstOf(a),
      );
    if (entry === undefined) continue;
    rest.delete(entry);
    // Named seats stay in one entry, because servers would add up their limits on changes.
    if (
      entry.named !== undefined ||
      entry.count === 'uncounted' ||
      old.count === 'uncounted' ||
      entry.count <= old.count
    )
      taken.set(poolOf(entry), entry);
    else {
      const { overdraft: _, ...withoutOverdraft } = entry;
      const [own, other] = old.overdraft === undefined ? [withoutOverdraft, entry] : [entry, withoutOverdraft];
      taken.set(poolOf(entry), { ...own, count: old.count });
      rest.add({ ...other, count: entry.count - old.count });
    }
  }
  return [...taken.values()];
}
