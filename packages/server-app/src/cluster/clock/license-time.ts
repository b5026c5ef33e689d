import { ledgerLimits } from '@lic/core/internal';

/** The rules of license time (guarantee T1 Agreed time and T2 No leaps), in milliseconds. */
export const clockRules = {
  /**
   * Clocks that are further apart than this don't agree. A clock that is further off the agreed clock raises the clock
   * alarm.
   */
  toleranceMs: ledgerLimits.clockToleranceMs,
  /** How far license time may step ahead of elapsed time in one step. */
  leapMs: 3_600_000,
  /** How long all reachable servers must agree before a larger step is applied. */
  leapAgreedMs: 600_000,
  /** A smaller jump is not recorded as a step. It is within the margin of a borrow, so there is nothing to undo. */
  stepMsMin: 600_000,
  /** The largest step that is followed without an operator. */
  stepMsMax: ledgerLimits.followedStepMsMax,
} as const;

/** A time that advances with the monotonic clock: it was `ms` at `atMs`. */
export interface RunningTime {
  readonly ms: number;
  readonly atMs: number;
}

/** The state of the clock between two decisions. */
export interface ClockState {
  /** The last agreement; null: none since the start. */
  readonly agreed: RunningTime | null;
  /**
   * License time by elapsed time alone. The sum of all steps is measured against it. Null before the first decision.
   */
  readonly elapsed: RunningTime | null;
  /** The time that all reachable servers agree on, and since when. */
  readonly steady: RunningTime | null;
  /** The last stamp. Once any command was applied, the last stamp is also the highest. */
  readonly stamp: RunningTime | null;
  /** Nothing was applied yet. */
  readonly isNothingApplied: boolean;
  /**
   * Until a start is `over`, the server follows the agreed clock without waiting, and is not bound by its earlier
   * stamps. At an `accepted` start, the step may have any size.
   */
  readonly start: 'limited' | 'accepted' | 'over';
}

/** The input of one decision. */
export interface ClockReadings {
  readonly monotonicMs: number;
  /** The wall clocks of this server and of all servers that it can reach now, as of this moment. */
  readonly clocksMs: readonly number[];
  /** How many servers there are; also 1 if a server's own clock is enough. */
  readonly members: number;
  /** The last applied license time; 0 before the first. */
  readonly licenseTimeMs: number;
  /** Whether a step can be undone. Otherwise a server that starts waits like one that runs. */
  readonly canUndo: boolean;
}

/** The outcome of one decision. */
export interface ClockDecision {
  readonly state: ClockState;
  /** The stamp of commands. */
  readonly stampMs: number;
  /** The time that the servers last agreed on, plus the time elapsed since; null if they never agreed. */
  readonly agreedMs: number | null;
  /** Whether the clocks agree now. */
  readonly isAgreed: boolean;
  /** How far the agreed clock is ahead of elapsed time, where the step is too large to be applied yet; else null. */
  readonly pendingLeapMs: number | null;
  /** Whether that step waits for an operator, however long the clocks agree. */
  readonly isRefused: boolean;
  /** How far the agreed clock is behind license time, if that is more than the tolerance; else null. */
  readonly behindMs: number | null;
}

/** The state before the first reading. */
export const clockAtStart: ClockState = {
  agreed: null,
  elapsed: null,
  steady: null,
  stamp: null,
  isNothingApplied: true,
  start: 'limited',
};

/**
 * The clock that the servers agree on: the median, or the earlier of the two in the middle. Two clocks must be within
 * 60 s of each other. The only server of a triad uses its own. Null: they don't agree.
 */
export function agreedClock(clocksMs: readonly number[], members: number): number | null {
  const sorted = [...clocksMs].sort((a, b) => a - b);
  const [first, second] = sorted;
  if (first === undefined) return null;
  if (second === undefined) return members === 1 ? first : null;
  if (sorted.length === 2) return second - first <= clockRules.toleranceMs ? first : null;
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? null;
}

/** Decides on license time. Pure: all clocks are in `readings`. */
export function decideClock(before: ClockState, readings: ClockReadings): ClockDecision {
  const { monotonicMs, clocksMs, members, licenseTimeMs } = readings;
  const state = withoutStep(before, readings);
  const agreedNow = agreedClock(clocksMs, members);
  const agreed = agreedNow === null ? state.agreed : { ms: agreedNow, atMs: monotonicMs };
  const agreedMs = at(agreed, monotonicMs);
  const isNothingApplied = licenseTimeMs === 0;

  const steady = steadyTime(state.steady, readings, agreedNow);
  const isProven = steady !== null && monotonicMs - steady.atMs >= clockRules.leapAgreedMs;
  const kept = keptElapsed(state.elapsed, licenseTimeMs, monotonicMs);
  const leadMs = (agreedMs ?? 0) - Math.max(at(kept, monotonicMs) ?? 0, licenseTimeMs);
  const isRefused = !isNothingApplied && state.start !== 'accepted' && leadMs > clockRules.stepMsMax;
  // The first step of a new triad is not limited. A later one is followed after all servers have agreed for a long time.
  const isFree = (isNothingApplied || (isProven && !isRefused)) && agreedMs !== null;
  const elapsed = isFree ? { ms: agreedMs, atMs: monotonicMs } : kept;

  const leapMs = agreedMs === null ? 0 : agreedMs - (at(elapsed, monotonicMs) ?? 0);
  const isStarting = state.start !== 'over' && readings.canUndo && agreedMs !== null && !isRefused;
  const isPending = leapMs > clockRules.leapMs && !isStarting;
  const runningMs = Math.max(at(state.stamp, monotonicMs) ?? 0, licenseTimeMs);
  const wantedMs = agreedMs === null || isPending ? runningMs : agreedMs;
  // I7: no stamp is earlier than a previous stamp.
  const previousMs = isNothingApplied || isStarting ? 0 : (state.stamp?.ms ?? 0);
  const stampMs = Math.max(wantedMs, licenseTimeMs, previousMs);
  const bindingMs = isStarting && !isNothingApplied ? Math.min(stampMs, runningMs) : stampMs;
  const behindMs = stampMs - (agreedMs ?? stampMs);
  return {
    state: {
      agreed,
      elapsed,
      steady,
      stamp: bindingMs === 0 ? null : { ms: bindingMs, atMs: monotonicMs },
      isNothingApplied,
      start: state.start,
    },
    stampMs: Math.floor(stampMs),
    agreedMs,
    isAgreed: agreedNow !== null,
    pendingLeapMs: isPending ? leapMs : null,
    isRefused,
    behindMs: behindMs > clockRules.toleranceMs ? behindMs : null,
  };
}

/** An operator has accepted the agreed clock: steps are measured from it. */
export function acceptClock(state: ClockState, monotonicMs: number): ClockState {
  const ms = at(state.agreed, monotonicMs);
  return ms === null ? state : { ...state, elapsed: { ms, atMs: monotonicMs } };
}

/**
 * The state once a decision's stamp was used. A start lasts until license time follows the clocks, so that a clock
 * which the time service sets a moment after the boot is followed too.
 */
export function afterStamp({ state, stampMs, agreedMs }: ClockDecision, monotonicMs: number): ClockState {
  if (state.start === 'over' || agreedMs === null || isOff(stampMs, agreedMs)) return state;
  const now = { ms: stampMs, atMs: monotonicMs };
  return { ...state, elapsed: now, stamp: now, start: 'over' };
}

/** The state after license time was set back. Nothing that was measured against the wrong time counts any longer. */
export function afterReset(state: ClockState): ClockState {
  return { ...state, elapsed: null, steady: null, stamp: null };
}

/** Whether a clock is so far off the agreed one that its server should not be the leader. */
export function isOff(clockMs: number, agreedMs: number | null): boolean {
  return agreedMs !== null && Math.abs(clockMs - agreedMs) > clockRules.toleranceMs;
}

function at(time: RunningTime | null, monotonicMs: number): number | null {
  return time === null ? null : time.ms + (monotonicMs - time.atMs);
}

/**
 * A server that restarts has applied nothing yet, so its first step is not limited either. If its log turns out to be
 * far behind, that step was a leap which was not agreed on.
 */
function withoutStep(state: ClockState, { licenseTimeMs, monotonicMs }: ClockReadings): ClockState {
  if (!state.isNothingApplied || licenseTimeMs === 0) return state;
  const leapMs = (at(state.elapsed, monotonicMs) ?? 0) - licenseTimeMs;
  return leapMs > clockRules.leapMs ? { ...state, elapsed: null, stamp: null } : state;
}

/** Applied license time beyond the limit was accepted at another server. */
function keptElapsed(before: RunningTime | null, licenseTimeMs: number, monotonicMs: number): RunningTime | null {
  if (licenseTimeMs === 0) return null;
  const isBehind = before === null || licenseTimeMs - (at(before, monotonicMs) ?? 0) > clockRules.leapMs;
  return isBehind ? { ms: licenseTimeMs, atMs: monotonicMs } : before;
}

/**
 * The time that all servers agree on. It stays valid while every reachable server (at least two) is within 60 s of it,
 * and the agreed clock has not jumped.
 */
function steadyTime(
  before: RunningTime | null,
  { clocksMs, members, monotonicMs }: ClockReadings,
  agreedNow: number | null,
): RunningTime | null {
  if (agreedNow === null || clocksMs.length < Math.min(2, members)) return null;
  if (clocksMs.some((clockMs) => isOff(clockMs, agreedNow))) return null;
  const expectedMs = at(before, monotonicMs);
  return before !== null && expectedMs !== null && !isOff(agreedNow, expectedMs)
    ? before
    : { ms: agreedNow, atMs: monotonicMs };
}
