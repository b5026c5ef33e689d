import type { Version } from '../../license/feature-versions.ts';
import type { CounterPeriod } from '../../license/period.ts';
import type { SessionEnd } from '../contract/end-reasons.ts';
import type { kinds, RecordBase } from './record-kinds.ts';

// Records that refer to no others.

/**
 * The units of a metered pool that were used in a period, or the seats of a pool that were returned early. It outlasts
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
