import type { Version } from '../../license/feature-versions.ts';
import type { CounterPeriod } from '../../license/period.ts';
import type { SessionEnd } from '../contract/end-reasons.ts';
import type { kinds, RecordBase } from './record-kinds.ts';

// Records that refer to no others.

/**
 * The units of a metered pool that were used in a period, or a pool's early returns or changes of named seats. It outlasts
 * the pool, so that reloading a license does not reset it.
 */
export interface Meter extends RecordBase {
  readonly kind: typeof kinds.meter;
  readonly featureName: string;
  readonly version: Version;
  readonly per: CounterPeriod;
  /** License time at which the period began. */
  readonly startMs: number;
  used: number;
  /** The part of `used` that a reset of license time has moved here, and that may be more than the period allows. */
  moved: number;
  // Derived.
  /** The license time at which the period ends; Infinity for units that never reset. */
  readonly endMs: number;
  heapIndex: number;
}

/**
 * A consumption of units, remembered for a while by the client's own id, so that a repeated request uses no more units
 * (I5).
 */
export interface Consumption extends RecordBase {
  readonly kind: typeof kinds.consumption;
  readonly id: string;
  /** The serial of the meter that counts the units. */
  readonly meter: number;
  readonly sinceMs: number;
  /** The answer, in JSON. */
  readonly text: string;
}

/** A borrow that has expired after a step of license time, and counts again if a reset undoes that step. */
export interface LapsedBorrow extends RecordBase {
  readonly kind: typeof kinds.lapsedBorrow;
  readonly id: string;
  readonly user: string;
  readonly host: string;
  readonly project: string;
  readonly product: string;
  readonly display: string;
  readonly address: string;
  /** The name of the pool that had its seats. */
  readonly poolName: string;
  /** The feature, version and count that its token names. */
  readonly featureName: string;
  readonly version: Version;
  readonly count: number;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The value of `TimeSteps.ranMs` from which the borrow has expired without any step. */
  readonly keptUntilRanMs: number;
  /** Whether the license limited its early return. */
  readonly isReturnLimited: boolean;
  // Derived.
  heapIndex: number;
}

/** Equal denials, counted since the last record of them. */
export interface DeniedCheckout extends RecordBase {
  readonly kind: typeof kinds.denied;
  /** The client and the request that was denied. */
  readonly key: string;
  /** License time at which the count began. */
  readonly sinceMs: number;
  times: number;
}

/** The id of an ended session or returned borrow, which can't be used again. */
export interface EndedSession extends RecordBase {
  readonly kind: typeof kinds.endedSession;
  readonly id: string;
  readonly reason: SessionEnd;
  /** License time until which the id is remembered. */
  readonly untilMs: number;
}
