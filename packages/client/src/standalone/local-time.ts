import { featureGraceEndMs, type License, unpackFeatures } from '@lic/core';
import { recordedPastEndMsMax } from '../recorded-time.ts';

/** A wrong time zone puts a clock off by less than this, ms. */
export const clockBehindMsMax = 86_400_000;

/** The time of a license without servers, UTC ms. */
export interface LocalTime {
  /** The latest time that was observed. */
  readonly markMs: number;
  /** The mark without the leaps of the clock, which may have been wrong. Time never runs back beyond it. */
  readonly floorMs: number;
}

/** What a license's terms mean for its time. */
export interface TimeRules {
  /** A longer step of the clock is a leap, ms. */
  readonly stepMsMax: number;
  /** The last expiry with its grace period; -Infinity if nothing expires. */
  readonly lastEndMs: number;
  /** A later time is not recorded. Infinity if a feature is permanent, since its seats must be recorded. */
  readonly recordedMsMax: number;
}

/** Whether a feature counts days from the first use. */
export const isTrial = ({ features }: License): boolean => features.some(({ days }) => days !== undefined);

/** `dated` is the license with the expiries that follow from its first use. */
export function timeRulesOf(signed: License, dated: License): TimeRules {
  const ends = unpackFeatures(dated.features).map(featureGraceEndMs);
  const lastEndMs = ends.filter(Number.isFinite).reduce((lastMs, endMs) => Math.max(lastMs, endMs), -Infinity);
  return {
    // A trial's days off count too.
    stepMsMax: isTrial(signed) ? recordedPastEndMsMax : clockBehindMsMax,
    lastEndMs,
    recordedMsMax: ends.includes(Infinity) ? Infinity : lastEndMs + recordedPastEndMsMax,
  };
}

/**
 * Follows the wall clock forward. A leap may be a holiday or a wrong clock, which only a later leap back can tell. So
 * that one undoes earlier leaps, unless the license was seen to expire.
 */
export function followClock(time: LocalTime, wallMs: number, { stepMsMax, lastEndMs }: TimeRules): LocalTime {
  const { markMs } = time;
  const hasExpired = markMs >= lastEndMs && markMs <= lastEndMs + recordedPastEndMsMax;
  const floorMs = hasExpired ? markMs : time.floorMs;
  const stepMs = wallMs - markMs;
  if (Math.abs(stepMs) > stepMsMax) return { markMs: Math.max(wallMs, floorMs), floorMs };
  return advanced({ markMs, floorMs }, Math.max(0, stepMs));
}

/** The time after `ms` have certainly passed. */
export function advanced({ markMs, floorMs }: LocalTime, ms: number): LocalTime {
  return { markMs: markMs + ms, floorMs: floorMs + ms };
}
