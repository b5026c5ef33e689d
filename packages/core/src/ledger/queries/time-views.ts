import { isRunning } from '../borrows/lapsed-borrows.ts';
import type { TimeResetPreview, TimeStepsView } from '../contract/time-views.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { planReset, type ResetRequest } from '../terms/reset-plan.ts';

export function viewTimeSteps({ steps, timeMs }: LedgerState): TimeStepsView {
  const { floorMs } = steps;
  // The first step stands for the time before the servers knew of any.
  const recorded = steps.all[1];
  const first = steps.provisional.at(0);
  const last = steps.provisional.at(-1);
  return {
    resets: steps.resets,
    resetFloorMs: floorMs < timeMs ? floorMs : null,
    withoutStepsMs: recorded === undefined ? null : steps.timeWithout(recorded),
    provisional:
      first === undefined || last === undefined
        ? null
        : { fromMs: first.fromMs, stepMs: steps.provisionalMs(), untilMs: last.provisionalUntilMs! },
  };
}

export function previewTimeReset(state: LedgerState, request: ResetRequest): TimeResetPreview | null {
  const plan = planReset(state, request);
  if (plan === undefined) return null;
  const { step, fromMs, toMs } = plan;
  const revived = [...state.lapsedBorrows.walk()].filter((one) => isRunning(state, plan.borrowExpiry(one), toMs));
  return { fromMs, toMs, step: { fromMs: step.fromMs, toMs: step.toMs }, borrows: revived.length };
}
