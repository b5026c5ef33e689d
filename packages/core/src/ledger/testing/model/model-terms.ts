import { dayMs } from '@lic/runtime/internal/durations';
import { compareVersions } from '../../../license/feature-versions.ts';
import type { LedgerSettings } from '../../commands/commands.ts';
import type { TestFeature } from '../ledger-fixture.ts';

// The license's terms, read directly from its fields.

/** A feature of a license, with its version. */
export type ModelFeature = TestFeature & { readonly version: string };

/** The seats of one version of a feature: its terms from all license files. */
export interface ModelPool {
  /** `name version`. */
  readonly key: string;
  readonly name: string;
  readonly version: string;
  readonly parts: readonly ModelFeature[];
}

/** A pool as a source for a requested feature. */
export interface ModelSource extends ModelPool {
  /** For a suite or tokens, the requested feature as `name version`. */
  readonly as: string | null;
  /** The pool's seats that one seat of the feature takes. */
  readonly price: number;
}

/** How long the servers wait for a message from a client. */
export function holdOf(leaseMs: number, { drift, marginMs }: LedgerSettings): number {
  return Math.ceil(leaseMs * (1 + drift) + marginMs);
}

/** The default lease. */
export function baseLeaseOf({ leaseMs, allowShortLeases }: LedgerSettings): number {
  return allowShortLeases ? leaseMs : Math.max(10_000, leaseMs);
}

/** A cache by the license's features, since the pools are read often. */
const known = new WeakMap<readonly ModelFeature[], readonly ModelPool[]>();

export function poolsOf(features: readonly ModelFeature[]): readonly ModelPool[] {
  const pools = known.get(features) ?? readPools(features);
  known.set(features, pools);
  return pools;
}

function readPools(features: readonly ModelFeature[]): readonly ModelPool[] {
  const all = features.flatMap(unpacked);
  const keys = [...new Set(all.map(keyOfPool))];
  return keys.map((key) => {
    const parts = all.filter((feature) => keyOfPool(feature) === key);
    return { key, name: parts[0]!.name, version: parts[0]!.version, parts };
  });
}

/** Expands a package into its features. */
function unpacked({ package: inside, ...feature }: ModelFeature): readonly ModelFeature[] {
  if (inside === undefined) return [feature];
  return inside.map(({ name, version, seats = 1 }) => ({
    ...feature,
    name,
    version,
    count: (feature.count as number) * seats,
    overdraft: (feature.overdraft ?? 0) * seats,
  }));
}

/** The other features that a pool's seats can serve. */
export function coveredBy({ parts }: ModelPool): readonly { name: string; version: string; price: number }[] {
  const { suite = [], tokens = [] } = parts[0]!;
  return [
    ...suite.map((one) => ({ ...one, price: 1 })),
    ...tokens.map(({ tokens: price, ...one }) => ({ ...one, price })),
  ];
}

/** The fields that the pool's seats are shared by. */
export function sharedByOf({ parts }: ModelPool): readonly ('user' | 'host' | 'display' | 'key')[] {
  const { sharedBy, suite, named } = parts[0]!;
  if (named !== undefined) return ['user'];
  return sharedBy ?? (suite === undefined ? [] : ['user', 'host']);
}

/** Whether the pool's seats belong to named users. */
export function isNamed({ parts }: ModelPool): boolean {
  return parts[0]!.named !== undefined;
}

/** The limit of checkouts that share a seat. A named user has one seat, whatever the limit of simultaneous uses. */
export function sharersMaxOf(pool: ModelPool): number | undefined {
  return isNamed(pool) ? undefined : pool.parts[0]!.sharersMax;
}

/** The attributes that checkouts must have in common to share a seat. */
export function sharingOf(
  sharedBy: readonly string[],
  values: readonly (string | undefined)[],
  sharersMax = 0,
): string {
  return `${sharersMax} share ${sharedBy} ${values}`;
}

export function keyOfPool({ name, version }: ModelFeature): string {
  return `${name} ${version}`;
}

export const nameIn = (key: string): string => key.split(' ')[0]!;
export const versionIn = (key: string): string => key.split(' ')[1]!;

/** Whether what was counted for one pool counts for `key`: it is the same, or the lowest licensed one that serves it. */
export function countsFor(features: readonly ModelFeature[], counted: string, key: string): boolean {
  const [lowest] = poolsOf(features)
    .filter(({ name, version }) => name === nameIn(counted) && compareVersions(version, versionIn(counted)) >= 0)
    .sort((a, b) => compareVersions(a.version, b.version));
  return counted === key || lowest?.key === key;
}

/** Whether it has units instead of seats. */
export function isMetered({ parts }: ModelPool): boolean {
  return parts[0]!.metered !== undefined;
}

/** The seats of these parts. */
export function countOf(parts: readonly ModelFeature[]): number {
  return sum(parts.map(({ count }) => (count === 'uncounted' ? Number.POSITIVE_INFINITY : count)));
}

export function activeParts(pool: ModelPool, timeMs: number): readonly ModelFeature[] {
  return pool.parts.filter((part) => startMsOf(part) <= timeMs && timeMs < endMs(part));
}

/** The seats above the count of these parts. */
export function overdraftOf(parts: readonly ModelFeature[]): number {
  return sum(parts.map(({ overdraft = 0 }) => overdraft));
}

/** The parts that are active now or later. */
export function ahead(pool: ModelPool, timeMs: number): readonly ModelFeature[] {
  return pool.parts.filter((part) => timeMs < endMs(part));
}

export function leaseOf({ parts }: ModelPool, settings: LedgerSettings): number {
  const { leaseSeconds } = parts[0]!;
  return baseLeaseOf(leaseSeconds === undefined ? settings : { ...settings, leaseMs: leaseSeconds * 1000 });
}

export function startMsOf({ startsAt }: ModelFeature): number {
  return startsAt === undefined ? 0 : Date.parse(startsAt);
}

/** The end of the grace period. */
export function endMs(feature: ModelFeature): number {
  return termMs(feature.expiresAt) + (feature.graceDays ?? 0) * dayMs;
}

/** The end of the licensed period of all parts. */
export function licensedEndMs({ parts }: ModelPool): number {
  return Math.max(...parts.map(({ expiresAt }) => termMs(expiresAt)));
}

export function supportEndMs({ parts }: ModelPool): number {
  return termMs(parts[0]!.supportedUntil);
}

/** A date runs to the end of its day. */
function termMs(text: string | undefined): number {
  if (text === undefined) return Number.POSITIVE_INFINITY;
  return Date.parse(text) + (text.length === 10 ? dayMs : 0);
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}

/** Settings under which no hold is shorter than under either of these. */
export function longerOf(a: LedgerSettings, b: LedgerSettings): LedgerSettings {
  return {
    leaseMs: Math.max(a.leaseMs, b.leaseMs),
    drift: Math.max(a.drift, b.drift),
    marginMs: Math.max(a.marginMs, b.marginMs),
    allowShortLeases: a.allowShortLeases && b.allowShortLeases,
  };
}
