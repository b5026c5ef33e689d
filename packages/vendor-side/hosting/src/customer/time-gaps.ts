import { ledgerLimits } from '@lic/core/internal';
import { clockRules, type TimeGap } from '@lic/server-app/internal';
import * as z from 'zod';

export const gapsSchema = z.array(
  z.object({ fromMs: z.number(), toMs: z.number(), step: z.enum(['start', 'agreed', 'accepted']).optional() }),
);

const gapLimits = {
  /** A shorter gap is an ordinary restart, or only the age of the stored time, ms. */
  gapMsMin: 120_000,
  /** How many gaps are remembered for the customers that sleep. */
  gapsMax: 64,
} as const;

/** Adds the time that license time has skipped, unless it is short. If there are too many, the shortest older gap goes. */
export function withGap(gaps: readonly TimeGap[], { fromMs, toMs, step }: Required<TimeGap>): readonly TimeGap[] {
  const gapMs = toMs - fromMs;
  if (gapMs <= gapLimits.gapMsMin) return gaps;
  const [shortest] = gaps.length < gapLimits.gapsMax ? [] : gaps.toSorted((a, b) => lengthOf(a) - lengthOf(b));
  const added = { fromMs: Math.floor(fromMs), toMs, ...(gapMs > clockRules.stepMsMin && { step }) };
  return [...gaps.filter((gap) => gap !== shortest), added];
}

/** The gaps that are left when license time is set back. None of them is provisional. */
export function gapsUntil(gaps: readonly TimeGap[], nowMs: number): readonly TimeGap[] {
  return gaps.filter(({ fromMs }) => fromMs < nowMs).map((gap) => asFinal({ ...gap, toMs: Math.min(gap.toMs, nowMs) }));
}

/** The steps at a start after which the process has run for less than ten minutes, the oldest first. */
export function provisionalGaps(gaps: readonly TimeGap[], nowMs: number): readonly TimeGap[] {
  const provisional: TimeGap[] = [];
  let ranMs = 0;
  let laterMs = nowMs;
  for (let at = gaps.length - 1; at >= 0; at--) {
    const gap = gaps[at]!;
    ranMs += laterMs - gap.toMs;
    if (ranMs >= ledgerLimits.provisionalStepMs || gap.step === 'accepted') break;
    if (gap.step === 'start') provisional.unshift(gap);
    laterMs = gap.fromMs;
  }
  return provisional;
}

export function asFinal(gap: TimeGap): TimeGap {
  return gap.step === 'start' ? { fromMs: gap.fromMs, toMs: gap.toMs } : gap;
}

export function lengthOf({ fromMs, toMs }: TimeGap): number {
  return toMs - fromMs;
}
