import {
  compareVersions,
  featureEndMs,
  featureStartMs,
  type GrantView,
  type License,
  type PoolView,
  type SuppliedFeature,
} from '@lic/core';
import { endText, featureGraceEndMs, unpackFeatures } from '@lic/core/internal';
import type { ReloadPreview } from '@lic/protocol/internal/api';

/** The most holders that a preview names. */
export const previewHoldersMax = 1_000;
/** Grants or pools in one step of the work, which takes a few milliseconds at most. */
const itemsPerStep = 512;

type PoolPreview = ReloadPreview['pools'][number];
type EndChange = ReloadPreview['endChanges'][number];

/** The two sides that {@link previewReload} compares. */
export interface ReloadSides {
  readonly filesBefore: readonly License[];
  readonly filesAfter: readonly License[];
  /** All active licenses as one; null if there is none. */
  readonly before: License | null;
  readonly after: License;
  /** License time. */
  readonly timeMs: number;
  readonly pools: readonly PoolView[];
  readonly grants: Iterable<GrantView>;
  /** Under the active ledger version, a higher version takes over the seats of a removed one. */
  readonly movesSeats: boolean;
}

/**
 * Compares the active licenses with those of a reload. It takes O(pools + grants), in steps between which other work
 * can run. Grants that change meanwhile may be missing.
 */
export function* previewReload(sides: ReloadSides): Generator<void, ReloadPreview> {
  const before = byId(sides.filesBefore);
  const next = byId(sides.filesAfter);
  const superseded = new Set([...next.values()].flatMap(({ supersedes = [] }) => supersedes));
  const isReplaced = (id: string) =>
    superseded.has(id) || JSON.stringify(before.get(id)) !== JSON.stringify(next.get(id));
  const pools = yield* poolsOf(sides);
  const changes = yield* changedPools(pools, sides);
  const gone = [...before.keys()];
  yield;
  return {
    added: [...next.keys()].filter((id) => !before.has(id)),
    replaced: gone.filter((id) => (next.has(id) || superseded.has(id)) && isReplaced(id)),
    removed: gone.filter((id) => !next.has(id) && !superseded.has(id)),
    pools: changes,
    endChanges: yield* changedExpiries(pools),
    ...(yield* affectedBy(changes, sides)),
  };
}

function byId(files: readonly License[]): ReadonlyMap<string, License> {
  return new Map(files.map((license) => [license.id, license]));
}

function* changedPools(pools: readonly PoolSides[], sides: ReloadSides): Generator<void, readonly PoolPreview[]> {
  const { timeMs } = sides;
  const changes: PoolPreview[] = [];
  let items = 0;
  for (const { feature, version, inUse, partsBefore, partsAfter, replaces } of pools) {
    if (++items % itemsPerStep === 0) yield;
    const was = seatsNow(partsBefore, timeMs);
    const will = seatsNow(partsAfter, timeMs);
    const drops = will.isOver ? [] : droppedBy(partsBefore, partsAfter, sides);
    if (was.count === will.count && was.isOver === will.isOver && drops.length + replaces.length === 0) continue;
    changes.push({
      feature,
      version,
      before: was.count,
      after: will.count,
      inUse,
      over: will.count === 'uncounted' ? 0 : Math.max(0, inUse - will.count),
      ...(will.isOver ? { ends: true as const } : {}),
      ...(will.isInGrace ? { inGrace: true as const } : {}),
      ...(drops.length > 0 ? { drops } : {}),
      ...(replaces.length > 0 ? { replaces } : {}),
    });
  }
  return changes;
}

/** Compares the latest expiry of each pool that is licensed on both sides. */
function* changedExpiries(pools: readonly PoolSides[]): Generator<void, readonly EndChange[]> {
  const changes = new Map<string, EndChange & { readonly features: string[] }>();
  const latestMs = (parts: readonly SuppliedFeature[]): number => Math.max(...parts.map(featureEndMs));
  const shown = (endMs: number): string => (endMs === Infinity ? 'permanent' : endText(endMs));
  let items = 0;
  for (const pool of pools) {
    if (++items % itemsPerStep === 0) yield;
    if (pool.partsBefore.length === 0 || pool.partsAfter.length === 0) continue;
    const [beforeMs, afterMs] = [latestMs(pool.partsBefore), latestMs(pool.partsAfter)];
    if (beforeMs === afterMs) continue;
    const key = `${beforeMs} ${afterMs}`;
    if (!changes.has(key))
      changes.set(key, { features: [], before: shown(beforeMs), after: shown(afterMs), isEarlier: afterMs < beforeMs });
    changes.get(key)?.features.push(keyOf(pool));
  }
  return [...changes.values()];
}

function coveredBy({ suite, tokens }: SuppliedFeature): readonly Named[] {
  return suite ?? tokens ?? [];
}

/** All parts of one version cover the same features. */
function droppedBy(
  before: readonly SuppliedFeature[],
  after: readonly SuppliedFeature[],
  { movesSeats }: ReloadSides,
): readonly string[] {
  const kept = byName(after.slice(0, 1).flatMap(coveredBy));
  const isKept = ({ name, version }: Named): boolean =>
    (movesSeats ? fromVersion : ofVersion)(kept, name, version).length > 0;
  const dropped = before.flatMap(coveredBy).filter((one) => !isKept(one));
  return [...new Set(dropped.map(({ name, version }) => keyOf({ feature: name, version })))];
}

/** A pool together with the lower versions that it `replaces`. */
interface PoolSides {
  readonly feature: string;
  readonly version: string;
  readonly inUse: number;
  readonly partsBefore: readonly SuppliedFeature[];
  readonly partsAfter: readonly SuppliedFeature[];
  readonly replaces: string[];
}

/** All current pools that no other one replaces, then the new ones. */
function* poolsOf({ before, after, pools, timeMs, movesSeats }: ReloadSides): Generator<void, readonly PoolSides[]> {
  const featuresBefore = byName(unpackFeatures(before?.features ?? []));
  yield;
  const licensed = unpackFeatures(after.features);
  const featuresAfter = byName(licensed);
  yield;
  const current = pools.map((pool) => ({ ...pool, name: pool.feature }));
  const seen = byName(current);
  const replaced = new Map<PoolView, Named & { readonly pool: PoolView }>();
  for (const pool of movesSeats ? current : []) {
    yield;
    const successor = successorOf(pool, featuresAfter, timeMs);
    if (successor !== undefined) replaced.set(pool, { name: pool.name, version: successor.version, pool });
  }
  const bySuccessor = byName([...replaced.values()]);
  const sidesOf = ({ name, version }: Named, own: readonly PoolView[]): PoolSides => {
    const lower = ofVersion(bySuccessor, name, version).map(({ pool }) => pool);
    const all = [...own, ...lower];
    return {
      feature: name,
      version,
      inUse: all.reduce((sum, { inUse }) => sum + inUse, 0),
      partsBefore: all.flatMap((pool) => ofVersion(featuresBefore, name, pool.version)),
      partsAfter: ofVersion(featuresAfter, name, version),
      replaces: lower.map((pool) => pool.version),
    };
  };
  const found: PoolSides[] = [];
  for (const pool of current) {
    if (!replaced.has(pool)) found.push(sidesOf(pool, [pool]));
    yield;
  }
  for (const feature of licensed) {
    const { name, version } = feature;
    // Several licenses may have the same pool: the pool is yielded for the first of them.
    const isNew = ofVersion(seen, name, version).length === 0 && ofVersion(featuresAfter, name, version)[0] === feature;
    if (isNew) found.push(sidesOf(feature, []));
    yield;
  }
  return found;
}

/** The version that takes over a pool which the license lacks, as the ledger chooses it. */
function successorOf(
  { feature, version, metered }: PoolView,
  licensed: ReadonlyMap<string, readonly SuppliedFeature[]>,
  timeMs: number,
): Named | undefined {
  if (ofVersion(licensed, feature, version).length > 0) return undefined;
  const serving = fromVersion(licensed, feature, version).filter((part) => part.metered === metered);
  return serving.find((part) => seatsNow([part], timeMs).count !== 0) ?? serving[0];
}

/** The seats of one version of a feature in all licenses together. */
interface SeatsNow {
  readonly count: number | 'uncounted';
  /** It is not licensed, or its last period is over. */
  readonly isOver: boolean;
  readonly isInGrace: boolean;
}

function seatsNow(parts: readonly SuppliedFeature[], timeMs: number): SeatsNow {
  const active = parts.filter((part) => featureStartMs(part) <= timeMs && timeMs < featureGraceEndMs(part));
  return {
    count: active.some(({ count }) => count === 'uncounted')
      ? 'uncounted'
      : active.reduce((sum, { count }) => sum + (count as number), 0),
    isOver: active.length === 0 && (parts.length === 0 || parts.some((part) => featureGraceEndMs(part) <= timeMs)),
    isInGrace: active.length > 0 && active.every((part) => featureEndMs(part) <= timeMs),
  };
}

type Named = Pick<SuppliedFeature, 'name' | 'version'>;

function byName<One extends Named>(all: readonly One[]): ReadonlyMap<string, readonly One[]> {
  const found = new Map<string, One[]>();
  for (const one of all) {
    const sameName = found.get(one.name);
    if (sameName === undefined) found.set(one.name, [one]);
    else sameName.push(one);
  }
  return found;
}

/** The parts of one version. Versions are compared number by number. */
function ofVersion<One extends Named>(
  all: ReadonlyMap<string, readonly One[]>,
  name: string,
  version: string,
): readonly One[] {
  return (all.get(name) ?? []).filter((one) => compareVersions(one.version, version) === 0);
}

/** The parts of this version and of higher ones, the lowest first. */
function fromVersion<One extends Named>(
  all: ReadonlyMap<string, readonly One[]>,
  name: string,
  version: string,
): readonly One[] {
  const serving = (all.get(name) ?? []).filter((one) => compareVersions(one.version, version) >= 0);
  return serving.sort((a, b) => compareVersions(a.version, b.version));
}

function* affectedBy(
  changes: readonly PoolPreview[],
  { grants, after, timeMs }: ReloadSides,
): Generator<void, Pick<ReloadPreview, 'holders' | 'holdersLeftOut' | 'grantsEnding'>> {
  const shrinking = changes.filter(({ over, ends, drops }) => over > 0 || ends === true || drops !== undefined);
  const pools = new Map<string, PoolPreview>();
  for (const pool of shrinking)
    for (const version of [pool.version, ...(pool.replaces ?? [])]) pools.set(keyOf({ ...pool, version }), pool);
  const licensed = byName(pools.size === 0 ? [] : unpackFeatures(after.features));
  /** An earlier reload has moved the grant up, and a lower version still serves it. */
  const movesBack = ({ feature, grantedVersion, takes }: GrantView): boolean =>
    grantedVersion !== undefined &&
    (licensed.get(takes?.feature ?? feature) ?? [])
      .filter((part) => timeMs < featureGraceEndMs(part))
      .flatMap((part) => (takes === undefined ? [part] : coveredBy(part)))
      .some(({ name, version }) => name === feature && compareVersions(version, grantedVersion) >= 0);
  const holders: ReloadPreview['holders'][number][] = [];
  let holdersLeftOut = 0;
  let grantsEnding = 0;
  let items = 0;
  for (const grant of pools.size === 0 ? [] : grants) {
    if (++items % itemsPerStep === 0) yield;
    const pool = pools.get(keyOf(grant.takes ?? grant));
    if (pool === undefined) continue;
    const { feature, version, user, host, count, state } = grant;
    const ends = pool.ends === true || pool.drops?.includes(keyOf(grant)) === true;
    if (ends && movesBack(grant)) continue;
    if (ends && state === 'active') grantsEnding++;
    if (!ends && pool.over === 0) continue;
    if (holders.length < previewHoldersMax) holders.push({ feature, version, user, host, count });
    else holdersLeftOut++;
  }
  return { holders, ...(holdersLeftOut > 0 && { holdersLeftOut }), grantsEnding };
}

function keyOf({ feature, version }: { readonly feature: string; readonly version: string }): string {
  return `${feature} ${version}`;
}
