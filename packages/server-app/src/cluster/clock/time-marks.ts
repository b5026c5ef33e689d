import { clockRules } from './license-time.ts';

/** License time and a server's own measures of time, at one instant. */
export interface TimeMark {
  /** License time, UTC ms. */
  readonly atMs: number;
  readonly monotonicMs: number;
  /** Like `monotonicMs`, but without outages. */
  readonly servedMs: number;
}

/** How license time has moved, compared with real time. */
export interface Divergence {
  /**
   * By how much license time has gained on the time in which the servers served, ms. Negative if it has been stalled.
   */
  readonly gainedMs: number;
  /** Whether license time has jumped. An outage that this server has watched is no jump. */
  readonly isStep: boolean;
}

export function divergence(from: TimeMark, to: TimeMark): Divergence {
  const passedMs = to.atMs - from.atMs;
  return {
    gainedMs: passedMs - (to.servedMs - from.servedMs),
    isStep: passedMs - (to.monotonicMs - from.monotonicMs) > clockRules.stepMsMin,
  };
}
