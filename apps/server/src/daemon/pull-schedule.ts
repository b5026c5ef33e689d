// When a server pulls its license from the vendor. All functions are pure, and all times are in ms.

import type { SeatTimeline } from '@lic/core';
import { paidCount, stepCount } from '@lic/core/internal';
import { backoff } from '@lic/runtime/internal/async';
import { dayMs } from '@lic/runtime/internal/durations';

const minuteMs = 60_000;
/** It gives a triad time to elect a leader, and keeps a server that crashes at each start from pulling. */
const firstWaitMs = 10_000;
const retryMsMax = 30 * minuteMs;
/** How long before an expiry the hourly pulls begin. */
const nearMs = 3 * dayMs;

/** What the schedule depends on. */
export interface PullState {
  /** Whether the server has tried since it started, or since pulls were turned on. */
  readonly hasTried: boolean;
  /** The failures since the last success. */
  readonly failures: number;
  readonly isNearExpiry: boolean;
}

/** Whether any feature loses seats within three days, or has lost some at its last change. */
export function isNearExpiry(timelines: readonly SeatTimeline[], timeMs: number): boolean {
  return timelines.some(({ steps }) =>
    steps.some((step, at) => {
      const [before = step, next] = [steps[at - 1], steps[at + 1]];
      const isLoss = paidCount(step) < paidCount(before) || stepCount(step) < stepCount(before);
      return isLoss && step.fromMs <= timeMs + nearMs && timeMs < (next?.fromMs ?? Infinity);
    }),
  );
}

/**
 * The time between two tries. `jitter` is from 0 to 1. An hourly wait and a retry together stay below an hour, so a
 * renewal arrives within two hours even if license time jumps an hour ahead, which is the most that it does by itself.
 */
export function pullWaitMs(state: PullState, jitter: number): number {
  const regularMs = state.isNearExpiry ? 60 * minuteMs : dayMs;
  const laterMs = state.failures === 0 ? regularMs : backoff(state.failures - 1, { min: minuteMs, max: retryMsMax });
  return (state.hasTried ? laterMs : firstWaitMs) * (0.7 + 0.2 * jitter);
}

/** Whether the failures need an administrator: after about six hours of retries, or 25 minutes near an expiry. */
export function keepsFailing(state: PullState): boolean {
  return state.failures >= (state.isNearExpiry ? 6 : 20);
}
