import { featureGraceEndMs, type License, type LicenseFeature, unpackFeatures, withFirstUse } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { dayOf, expiredOrWrongClock, recordedPastEndMsMax } from '../recorded-time.ts';

/** A wrong time zone puts a clock off by less than this, ms. */
const clockBehindMsMax = 86_400_000;

/** The time of a license without servers, UTC ms. */
export interface LocalTime {
  /** The latest time that was observed. */
  readonly markMs: number;
  /** The mark without the leaps of the clock, which may have been wrong. Time never runs back beyond it. */
  readonly floorMs: number;
}

/** What a license's terms mean for its time. */
interface TimeRules {
  /** A longer step of the clock is a leap, ms. */
  readonly stepMsMax: number;
  /** The last expiry with its grace period; -Infinity if nothing expires. */
  readonly lastEndMs: number;
  /** A later time is not recorded. Infinity if a feature is permanent, since its seats must be recorded. */
  readonly recordedMsMax: number;
}

/** Whether a feature counts days from the first use. */
const isTrial = ({ features }: License): boolean => features.some(({ days }) => days !== undefined);

/** `dated` is the license with the expiries that follow from its first use. */
function timeRulesOf(signed: License, dated: License): TimeRules {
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
function followClock(time: LocalTime, wallMs: number, { stepMsMax, lastEndMs }: TimeRules): LocalTime {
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

/** What a process knows of a license's time. */
export interface KnownTimes {
  readonly wallMs: number;
  /** The time of its last saved transaction, advanced by the monotonic clock. */
  readonly own: LocalTime & { readonly firstUseMs?: number };
  readonly shared?: LocalTime & { readonly firstUseMs: number };
  readonly ledger?: { readonly firstUseMs: number; readonly markMs: number };
}

export interface ClockReading extends LocalTime {
  readonly firstUseMs: number;
  /** If not, all features have expired at that time, and the store stays as it is. */
  readonly isRecorded: boolean;
  /** The message for an expiry that only the wall clock claims. */
  readonly doubt?: string;
}

/** Combines the times of this process, the store and the wall clock, and determines the first use. */
export function readClock(signed: License, { wallMs, own, shared, ledger }: KnownTimes): ClockReading {
  const firstUses = [own, shared, ledger].flatMap((one) => one?.firstUseMs ?? []);
  const firstUseMs = firstUses.length > 0 ? Math.min(...firstUses) : Math.floor(Math.max(wallMs, own.markMs));
  // A trial never runs back beyond its first use, which would add days.
  const floorMs = Math.max(own.floorMs, shared?.floorMs ?? 0, isTrial(signed) ? firstUseMs : 0);
  const markMs = Math.max(own.markMs, shared?.markMs ?? 0, ledger?.markMs ?? 0, floorMs);
  const rules = timeRulesOf(signed, withFirstUse(signed, firstUseMs));
  const time = followClock({ floorMs, markMs }, wallMs, rules);
  const isRecorded = time.markMs <= rules.recordedMsMax;
  const reading = { ...time, firstUseMs: Math.min(firstUseMs, Math.floor(time.markMs)), isRecorded };
  if (isRecorded || (firstUses.length > 0 && time.floorMs >= rules.lastEndMs)) return reading;
  const causes = expiredOrWrongClock('license', rules.lastEndMs, wallMs);
  return { ...reading, doubt: `${causes} Correct the clock, or ask the vendor for a new license.` };
}

/** Refuses a clock that was set back. Otherwise a trial would count only the hours in which the product runs. */
export function checkClock(features: readonly LicenseFeature[], latestMs: number, wallMs: number): void {
  const hasEndAhead = features.map(featureGraceEndMs).some((endMs) => endMs > latestMs && endMs < Infinity);
  if (!hasEndAhead || latestMs - wallMs <= clockBehindMsMax) return;
  const [now, latest] = [wallMs, latestMs].map(dayOf);
  throw new LicError(
    'CLOCK_SET_BACK',
    `This machine's date is ${now}, but the license was issued or used on ${latest}. Correct the clock, or ask the vendor for a new license.`,
    { details: { wallMs, latestMs } },
  );
}
