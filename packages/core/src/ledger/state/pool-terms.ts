import type { Version } from '../../license/feature-versions.ts';
import type { CounterPeriod, Period } from '../../license/period.ts';

/** A feature that seats of a suite, or tokens, can serve. */
export interface CoveredFeature {
  readonly feature: string;
  readonly version: Version;
  /** Seats of the pool that one seat of the feature takes. */
  readonly price: number;
}

/** The versions that seats had when they were taken. They differ only for a suite or tokens. */
export interface Origin {
  readonly pool: Version;
  readonly granted: Version;
}

/** One key for all spellings of a version. Names have no spaces. */
export function coveredKey(feature: string, version: Version): string {
  return `${feature} ${version.key}`;
}

/** One license file's seats of a pool, with their period. */
export interface PoolPart {
  /** The package that the seats come from; undefined if they are licensed directly. */
  readonly fromPackage: string | undefined;
  /** Infinity if uncounted. */
  readonly count: number;
  readonly overdraft: number;
  readonly startsAtMs: number;
  /** Infinity: permanent. */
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
  /** Seats of the pool in each period. 0: no early returns, and the period is ignored. */
  readonly seatsMax: number;
  readonly per: Period;
}

/** The license's terms for named users. */
export interface NamedTerms {
  /** The limit for a user's simultaneous uses of the seat. */
  readonly usesMax: number;
  readonly per: Period;
  /** How many seats may be reassigned in a period, summed over all parts in force. */
  changesMax: number;
}
