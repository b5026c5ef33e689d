import { instant } from '../../usage/instant.ts';
import { reviveBorrows } from '../borrows/lapsed-borrows.ts';
import type { ResetTimeCommand } from '../commands/commands.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { correctDates } from '../terms/correct-dates.ts';
import { recountPools } from '../terms/fit-pools.ts';
import { endWhatIsDue } from '../terms/license-time.ts';
import { planReset } from '../terms/reset-plan.ts';
import { setSteps } from '../terms/time-steps.ts';

/** Sets license time back, because it has followed a wrong clock (guarantee I7). */
export function applyResetTime(state: LedgerState, command: ResetTimeCommand): LedgerReply {
  const plan = planReset(state, command);
  if (plan === undefined) return rejected('NO_TIME_STEP', 'License time has made no step that can be undone.');
  const { fromMs, toMs, step } = plan;
  state.events.push({ kind: 'timeReset', fromMs, step: step.record });
  if (command.isUndo !== true) {
    const text = `License time was set back from ${instant(fromMs)} to ${instant(toMs)}.`;
    state.events.push({ kind: 'incident', code: 'TIME_RESET', text });
  }
  state.steps.resets++;
  state.timeMs = toMs;
  correctDates(state, plan);
  setSteps(state, plan.remaining);
  recountPools(state);
  reviveBorrows(state);
  endWhatIsDue(state);
  return ok;
}
