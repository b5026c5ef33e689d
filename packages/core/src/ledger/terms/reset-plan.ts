import type { ResetTimeCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { TimeStep } from '../state/time-steps.ts';

/** What a reset would do. */
export interface ResetPlan {
  /** The earliest step that is undone, wholly or in part. */
  readonly step: TimeStep;
  /** The new license time. */
  readonly toMs: number;
}

/**
 * Chooses the fewest steps that explain how far license time is ahead. The time for which servers have run since then
 * is never taken back. Undefined if license time can't go back.
 */
export function planReset(
  { steps, timeMs }: LedgerState,
  { toMs: wantedMs, isUndo, isHosted }: Pick<ResetTimeCommand, 'toMs' | 'isUndo' | 'isHosted'>,
): ResetPlan | undefined {
  const undoable = (isUndo ? steps.provisional : steps.all).filter((one) => steps.timeWithout(one) < timeMs);
  const sufficient = undoable.findLast((one) => steps.timeWithout(one) <= wantedMs + ledgerLimits.clockToleranceMs);
  const [first] = steps.all;
  const unbounded = isHosted && !isUndo && first !== undefined ? { ...first, fromMs: 0 } : undefined;
  const step =
    sufficient ?? unbounded ?? undoable.toSorted((a, b) => steps.timeWithout(a) - steps.timeWithout(b)).at(0);
  if (step === undefined) return undefined;
  const toMs = Math.max(Math.floor(wantedMs), steps.timeWithout(step));
  return toMs < timeMs ? { step, toMs } : undefined;
}
