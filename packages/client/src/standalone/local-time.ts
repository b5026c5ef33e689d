import type { License } from '@lic/core';
import { featureGraceEndMs, unpackFeatures, withFirstUse } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { dayText } from '../stores/recorded-time.ts';

/** The largest clock change that does not count as a jump, ms. A wrong time zone causes a smaller one. */
const stepMsMax = 86_400_000;
/** A corrected clock may be this far behind an earlier correct reading, ms. */
const driftMsMax = 3_600_000;

/** What a store records of a license's time, UTC ms (clients/README.md). */
export interface TimeRecord {
  readonly firstUseMs: number;
  /** The time of the last transaction. */
  readonly markMs: number;
  /** `markMs` without the jumps of the clock. The time of a paid license never runs back beyond it. */
  readonly floorMs: number;
  /** The last time before the license's end at which a seat was held. */
  readonly usedMs?: number | undefined;
  /** The license's end, once a client has seen it pass. */
  readonly endedMs?: number | undefined;
  /** The length of the clock's last jump during a trial. It is negative for a jump back. */
  readonly jumpMs?: number | undefined;
}

/** What a process knows of a license's time. */
export interface KnownTimes {
  readonly wallMs: number;
  /** The record that the process wrote last, advanced by the monotonic clock. */
  readonly own?: TimeRecord | undefined;
  readonly shared?: TimeRecord | undefined;
  readonly ledger?: Pick<TimeRecord, 'firstUseMs' | 'markMs'> | undefined;
}

/** The time by which a transaction decides. */
export interface ClockReading {
  readonly atMs: number;
  readonly firstUseMs: number;
  /** Whether the wall clock is too far behind for a checkout. */
  readonly isSetBack: boolean;
  /** What the transaction stores if it writes. */
  readonly record: TimeRecord;
}

/** Whether a feature counts days from the first use. */
export const isTrial = ({ features }: License): boolean => features.some(({ days }) => days !== undefined);

/** The record after `ms` have certainly passed. */
export function advanced(record: TimeRecord, ms: number): TimeRecord {
  return { ...record, markMs: record.markMs + ms, floorMs: record.floorMs + ms };
}

/** Combines the times of this process, the store and the wall clock. */
export function readClock(signed: License, known: KnownTimes): ClockReading {
  const { wallMs, own } = known;
  const issuedMs = Date.parse(signed.issuedAt);
  const stored = storedRecord(known, issuedMs);
  const startMs = Math.max(wallMs, issuedMs);
  const isOwn = own !== undefined && (!stored || (own.firstUseMs === stored.firstUseMs && own.markMs > stored.markMs));
  const last: TimeRecord = isOwn
    ? { ...own, endedMs: latest(own.endedMs, stored?.endedMs) }
    : (stored ?? { firstUseMs: startMs, markMs: startMs, floorMs: issuedMs, usedMs: issuedMs });
  const usedMs = !isOwn && last.markMs < endOf(signed, last).endMs ? last.markMs : lastUseMs(signed, last);

  const next = nextRecord(signed, { ...last, usedMs }, wallMs);
  const { markMs: atMs, firstUseMs } = next;
  const { endMs, hasPermanent } = endOf(signed, next);
  if (atMs < endMs) {
    const isSetBack = endMs < Infinity && atMs - wallMs > stepMsMax;
    return { atMs, firstUseMs, isSetBack, record: { ...next, usedMs: atMs } };
  }
  // The clock may be wrong, so a time after the end is recorded only if seats can still be granted.
  const kept = hasPermanent ? next : (stored ?? last);
  const record = { ...kept, usedMs, endedMs: latest(next.endedMs, endMs), jumpMs: undefined };
  return { atMs, firstUseMs, isSetBack: false, record };
}

/** Throws `CLOCK_SET_BACK` if the wall clock is too far behind for a checkout. */
export function checkClock({ isSetBack, atMs: latestMs }: ClockReading, wallMs: number): void {
  if (!isSetBack) return;
  throw new LicError(
    'CLOCK_SET_BACK',
    `This machine's date is ${dayText(wallMs)}, but the license was issued or used on ${dayText(latestMs)}. Correct the clock, or ask the vendor for a new license.`,
    { details: { wallMs, latestMs } },
  );
}

function storedRecord({ shared, ledger }: KnownTimes, issuedMs: number): TimeRecord | undefined {
  const records = [shared, ledger].flatMap((one) => one ?? []);
  if (records.length === 0) return undefined;
  const optional = (ms: unknown): number | undefined => (typeof ms === 'number' ? ms : undefined);
  return {
    firstUseMs: Math.min(...records.map(({ firstUseMs }) => firstUseMs)),
    markMs: Math.max(...records.map(({ markMs }) => markMs)),
    floorMs: shared?.floorMs ?? issuedMs,
    usedMs: optional(shared?.usedMs),
    endedMs: optional(shared?.endedMs),
    jumpMs: optional(shared?.jumpMs),
  };
}

const latest = (a: number | undefined, b: number | undefined): number | undefined =>
  a === undefined || b === undefined ? (a ?? b) : Math.max(a, b);

/** Returns the time of the last use. Clients up to 0.4.0 don't record it, so it may be a generous estimate. */
function lastUseMs(signed: License, { usedMs, floorMs, firstUseMs }: TimeRecord): number {
  return usedMs ?? (isTrial(signed) ? Math.max(floorMs, firstUseMs) : firstUseMs);
}

/** The last finite end of a grace period, or Infinity if there is none. */
function endOf(signed: License, { firstUseMs }: TimeRecord): { endMs: number; hasPermanent: boolean } {
  const ends = unpackFeatures(withFirstUse(signed, firstUseMs).features).map(featureGraceEndMs);
  const finite = ends.filter(Number.isFinite);
  return {
    endMs: finite.length === 0 ? Infinity : finite.reduce((a, b) => Math.max(a, b)),
    hasPermanent: finite.length < ends.length,
  };
}

/**
 * Advances the time record. A recorded expiry is forgotten if the clock is now before it, unless the clock is also
 * behind the last use.
 */
function nextRecord(signed: License, last: TimeRecord & { readonly usedMs: number }, wallMs: number): TimeRecord {
  const { markMs, floorMs, usedMs, endedMs = markMs } = last;
  const { endMs } = endOf(signed, last);
  if (wallMs >= endMs || Math.max(markMs, endedMs) < endMs) return followClock(signed, last, wallMs);
  if (wallMs < usedMs - driftMsMax) return { ...last, markMs: Math.max(markMs, endMs) };
  const atLastUse = { markMs: usedMs, floorMs: Math.min(floorMs, usedMs), jumpMs: undefined, endedMs: undefined };
  return followClock(signed, { ...last, ...atLastUse }, wallMs);
}

function followClock(signed: License, last: TimeRecord, wallMs: number): TimeRecord {
  const stepMs = wallMs - last.markMs;
  const stepped = Math.abs(stepMs) <= stepMsMax ? advanced(last, Math.max(0, stepMs)) : undefined;
  if (isTrial(signed)) {
    const isBeforeIssue = wallMs < Date.parse(signed.issuedAt) - stepMsMax;
    const next = stepped ?? (isBeforeIssue ? last : trialAfterJump(last, stepMs));
    return { ...next, floorMs: next.markMs };
  }
  const markMs = Math.max(wallMs, last.floorMs);
  return stepped ?? { ...last, markMs, firstUseMs: Math.min(last.firstUseMs, markMs) };
}

/**
 * Applies a clock jump to a trial's record. A jump back moves the first use, so that the trial keeps the days that have
 * passed. But a clock that returns close to where it was before its last jump shows that this jump was a wrong reading,
 * which must cost no days.
 */
function trialAfterJump(last: TimeRecord, stepMs: number): TimeRecord {
  const { firstUseMs, jumpMs = 0 } = last;
  const markMs = last.markMs + stepMs;
  const netMs = stepMs + jumpMs;
  return netMs >= -driftMsMax && netMs < Math.abs(jumpMs) / 2
    ? { ...last, markMs, firstUseMs: firstUseMs - Math.min(jumpMs, 0), jumpMs: undefined }
    : { ...last, markMs, firstUseMs: firstUseMs + Math.min(stepMs, 0), jumpMs: stepMs };
}
