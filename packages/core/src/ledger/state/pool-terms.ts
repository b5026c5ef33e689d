import type { Version } from '../../license/feature-versions.ts';
import type { CounterPeriod, Period } from '../../license/period.ts';

/** A feature that seats of a suite, or tokens, can serve. */
export interface CoveredFeature {
  readonly feature: string;
  readonly version: Version;
  /** Seats of the pool that one seat of the feature takes. */
  readonly price: number;
}

/**
 * The version of the pool and the version of the granted feature at the time when seats were taken. The two differ only
 * for a suite or tokens.
 */
export interface Origin {
  readonly pool: Version;
  readonly granted: Version;
}

/**
 * The key of a feature and version, the same for all spellings of the version. A space is a safe separator, because
 * names have none.
 */
export function coveredKey(feature: string, version: Version): string {
  return `${feature} ${version.key}`;
}

/** One license file's seats of a pool, with their period. */
export interface PoolPart {
  /** The package that the seats come from; undefined if they are licensed directly. */
  readonly fromPackage: string | undefined;
  /** The number of licensed seats; Infinity if they are uncounted. */
  readonly count: number;
  readonly overdraft: number;
  readonly startsAtMs: number;
  /** When the seats expire, without the grace period; Infinity if they are permanent. */
  readonly expiresAtMs: number;
  /** The end of the grace period. */
  readonly endsAtMs: number;
  /** How many named seats may be reassigned in a period. */
  readonly changesMax: number;
}

/** The terms of a metered pool, which has units instead of seats. */
export interface Units {
  readonly per: CounterPeriod;
  readonly count: number;
  /** Units above the count that may be used. */
  readonly overdraft: number;
}

/** The license's limit on early returns of borrowed seats. */
export interface ReturnLimit {
  /** How many seats of the pool may be returned early in each period. 0 forbids early returns, and `per` is ignored. */
  readonly seatsMax: number;
  readonly per: Period;
}

/** The license's terms for named users. */
export interface NamedTerms {
  /** The limit for a user's simultaneous uses of the seat. */
  readonly usesMax: number;
  readonly per: Period;
  /** How many seats may be reassigned in a period, summed over all parts in effect. */
  changesMax: number;
}
