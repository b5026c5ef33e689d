import { compareNames } from '../../text/order.ts';

/** A row of a report or a curve. */
export interface Versioned {
  readonly version: string;
  readonly pool?: string | { readonly feature: string; readonly version: string };
  readonly poolVersion?: string;
  /** The count at the end of the period, or at each step. */
  readonly licensed?: number | null | readonly (number | null)[];
  readonly replaces?: readonly string[];
}

/**
 * One way in which a feature is licensed: a version with its own seats, or with those of a suite or of tokens. These
 * are also the parameters of a URL that choose it.
 */
export type Variant = {
  readonly version: string;
  readonly pool: string | undefined;
  readonly poolVersion: string | undefined;
};

export function variantOf({ version, pool, poolVersion }: Versioned): Variant {
  if (typeof pool === 'object') return { version, pool: pool.feature, poolVersion: pool.version };
  return { version, pool, poolVersion };
}

/** Such as "12.0", or "5.0 from studio 2.0". */
export function variantText(row: Versioned): string {
  const { version, pool, poolVersion } = variantOf(row);
  return [version, pool && 'from', pool, poolVersion].filter(Boolean).join(' ');
}

/** The newest version first, and its own seats before those of a pool. Reports and curves arrive in different orders. */
export function newestFirst<Row extends Versioned>(rows: readonly Row[]): Row[] {
  return rows.toSorted((a, b) => compareNames(b.version, a.version) || compareNames(variantText(a), variantText(b)));
}

const isLicensed = ({ licensed }: Versioned): boolean => [licensed].flat().at(-1) !== 0;

/** The row that comes closest to what a URL names, or else the newest that is still licensed. */
export function chosenVariant<Row extends Versioned>(rows: readonly Row[], named: Partial<Variant>): Row | undefined {
  const all = newestFirst(rows);
  const ofVersion = all.filter((row) => row.version === named.version);
  const ofPool = ofVersion.filter((row) => variantOf(row).pool === named.pool);
  const successor = all.find(({ replaces = [] }) => replaces.some((version) => version === named.version));
  const exact = ofPool.find((row) => variantOf(row).poolVersion === named.poolVersion);
  return exact ?? ofPool[0] ?? ofVersion[0] ?? successor ?? all.find(isLicensed) ?? all[0];
}

/** The curve for a row of a report, or for a version that the row includes. It is never that of another row. */
export function curveOf<Curve extends Versioned>(curves: readonly Curve[], row: Versioned): Curve | undefined {
  const { version, pool, poolVersion } = variantOf(row);
  const ofPool = newestFirst(curves).filter((curve) => {
    const own = variantOf(curve);
    // Servers of the previous release don't send the version of a curve's pool.
    return own.pool === pool && (own.poolVersion ?? poolVersion) === poolVersion;
  });
  return (
    ofPool.find((curve) => curve.version === version) ?? ofPool.find((curve) => row.replaces?.includes(curve.version))
  );
}

/** Names a row by its feature, and also by its version if `all` has the feature in another one. */
export function namerAmong(all: readonly Named[]): (row: Named) => string {
  const versions = new Map<string, Set<Named['version']>>();
  for (const { feature, version } of all) versions.set(feature, (versions.get(feature) ?? new Set()).add(version));
  return ({ feature, version }) =>
    [...(versions.get(feature) ?? [])].some((other) => other !== version) ? `${feature} ${version}` : feature;
}

interface Named {
  readonly feature: string;
  readonly version: string;
}
