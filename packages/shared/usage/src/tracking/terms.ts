import { compareVersions, type Period, parseLicense, type SeatTimeline, seatTimelines } from '@lic/core';
import { licensesInForce, poolKey, unpackFeatures, versionPattern } from '@lic/core/internal';
import type { FeatureKind } from '@lic/protocol/api';
import { RecentResults } from '../records/recent-results.ts';
import { entryOf } from '../records/seat-records.ts';

/** A feature and version. */
export interface Versioned {
  readonly feature: string;
  readonly version: string;
}

/** What figures are kept for: a pool, or a feature that takes its seats from the suite or the tokens in `pool`. */
export interface RowId extends Versioned {
  readonly pool?: Versioned;
}

/** What the license says about a row, apart from its counts. */
export interface Terms {
  readonly kind: Exclude<FeatureKind, 'uncounted'>;
  /** The pool's seats or tokens that one seat takes. */
  readonly price: number;
  readonly isNamed?: boolean;
  /** Several checkouts may use one seat. */
  readonly isShared?: boolean;
  readonly per?: Period | 'once';
  /** Of units that never reset: a license with another start has new ones. */
  readonly startsAt?: string | undefined;
}

/** A row of a license. `timeline` is that of its pool. */
export interface LicensedRow {
  readonly id: RowId;
  readonly terms: Terms;
  readonly timeline: SeatTimeline;
}

export const isVersion = (text: string | undefined): text is string =>
  typeof text === 'string' && versionPattern.test(text);

const keyOf = ({ feature, version }: Versioned): string =>
  isVersion(version) ? poolKey(feature, version) : `${feature} ${version}`;

/** One key for all spellings of the versions. */
export const rowKey = (id: RowId): string => (id.pool === undefined ? keyOf(id) : `${keyOf(id)} in ${keyOf(id.pool)}`);

/** The rows of signed license files, each pool before the features that it serves. None if a file can't be read. */
export const licensedRows = new RecentResults((files: readonly string[]): readonly LicensedRow[] => {
  const licenses = files.map((file) => parseLicense(file));
  const entries = licensesInForce(licenses).flatMap(({ features }) => unpackFeatures(features));
  const byPool = new Map(entries.toReversed().map((entry) => [poolKey(entry.name, entry.version), entry]));
  return seatTimelines(licenses, 0).flatMap((timeline) => {
    const { feature, version, metered, suite, tokens } = timeline;
    const { named, sharedBy, startsAt } = byPool.get(poolKey(feature, version)) ?? {};
    const kind = (metered && 'metered') ?? (suite && 'suite') ?? (tokens && 'tokens') ?? (named ? 'named' : 'floating');
    const isShared = (named ?? sharedBy ?? suite) !== undefined;
    const pool = { feature, version };
    const terms = {
      kind,
      price: 1,
      isNamed: named !== undefined,
      isShared,
      ...(metered && { per: metered }),
      ...(metered === 'once' && { startsAt }),
    } as const;
    const covered = [...(suite ?? []).map((one) => ({ ...one, tokens: 1 })), ...(tokens ?? [])].map(
      (one): LicensedRow => ({
        id: { feature: one.name, version: one.version, pool },
        terms: { kind: 'covered', price: one.tokens },
        timeline,
      }),
    );
    return [{ id: pool, terms, timeline }, ...covered];
  });
}).of;

/** Finds the row that a row's use counts for: the lowest licensed one that serves it, and is metered as `per`. */
export function servingRows(
  files: readonly string[] | undefined,
): (id: RowId, per?: Terms['per']) => LicensedRow | undefined {
  const byFeature = new Map<string, LicensedRow[]>();
  for (const row of licensedRows(files) ?? []) entryOf(byFeature, row.id.feature, () => []).push(row);
  const serving = ({ feature, version, pool }: RowId, per?: Terms['per']): LicensedRow | undefined => {
    const inPool = pool && keyOf(serving(pool)?.id ?? pool);
    return (byFeature.get(feature) ?? [])
      .filter(({ id, terms }) => terms.per === per && (id.pool && keyOf(id.pool)) === inPool)
      .filter(({ id }) => isVersion(version) && compareVersions(id.version, version) >= 0)
      .sort((a, b) => compareVersions(a.id.version, b.id.version))[0];
  };
  return serving;
}
