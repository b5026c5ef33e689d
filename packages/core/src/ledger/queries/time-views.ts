import type { ResetTimeCommand } from '../commands/commands.ts';
import type { TimeResetPreview, TimeStepsView } from '../contract/time-views.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { planReset } from '../terms/reset-plan.ts';

export function viewTimeSteps({ steps, timeMs }: LedgerState): TimeStepsView {
  const floorMs = steps.floorMs();
  const [first, last] = [steps.provisional.at(0), steps.provisional.at(-1)];
  return {
    resets: steps.resets,
    resetFloorMs: floorMs < timeMs ? floorMs : null,
    provisional:
      first === undefined || last === undefined
        ? null
        : { fromMs: first.fromMs, stepMs: steps.provisionalMs(), untilMs: last.provisionalUntilMs! },
  };
}

export function previewTimeReset(
  state: LedgerState,
  request: Pick<ResetTimeCommand, 'toMs' | 'isUndo' | 'isHosted'>,
): TimeResetPreview | null {
  const plan = planReset(state, request);
  if (plan === undefined) return null;
  const { step, toMs } = plan;
  return { fromMs: state.timeMs, toMs, step: { fromMs: step.fromMs, toMs: step.toMs }, borrows: 0 };
}
