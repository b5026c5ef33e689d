import { compareParsed, type Version } from '../../license/feature-versions.ts';
import type { Feature, Pool, Source } from '../state/records.ts';
import type { Need } from './claims.ts';

/** The version of the feature that the source provides. */
export function versionOf({ covered, pool }: Source): Version {
  return covered?.version ?? pool.version;
}

/** The feature's sources whose version suffices, in the order of use. */
export function sufficientSources(feature: Feature, version: Version | undefined): readonly Source[] {
  return allOrSome(feature.sources, (source) => suffices(source, version));
}

function suffices(source: Source, version: Version | undefined): boolean {
  if (version === undefined) return source.lower === undefined;
  if (compareParsed(versionOf(source), version) < 0) return false;
  return source.lower === undefined || compareParsed(source.lower, version) < 0;
}

/** Whether the pool's maintenance covers the product's release. */
export function covers(pool: Pool, releasedAtMs: number | undefined): boolean {
  return pool.supportEndMs === Number.POSITIVE_INFINITY || (releasedAtMs ?? pool.supportEndMs) < pool.supportEndMs;
}

/** The sources that satisfy the version and the release date, in the order of use. */
export function fittingSources(feature: Feature, { version, releasedAtMs }: Need): readonly Source[] {
  return allOrSome(sufficientSources(feature, version), ({ pool }) => covers(pool, releasedAtMs));
}

/** The sources whose seats can be taken now. */
export function activeSources(sources: readonly Source[]): readonly Source[] {
  return allOrSome(sources, ({ pool }) => pool.isUsable);
}

/** Filters the sources, without a copy in the usual case that all match. */
export function allOrSome(sources: readonly Source[], isWanted: (source: Source) => boolean): readonly Source[] {
  return sources.every(isWanted) ? sources : sources.filter(isWanted);
}
