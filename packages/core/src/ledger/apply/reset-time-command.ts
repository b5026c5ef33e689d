import { instant } from '../../usage/instant.ts';
import type { ResetTimeCommand } from '../commands/commands.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { rewindTime } from '../terms/license-time.ts';
import { planReset } from '../terms/reset-plan.ts';
import { setSteps } from '../terms/time-steps.ts';

/** Sets license time back, because it has followed a wrong clock. */
export function applyResetTime(state: LedgerState, command: ResetTimeCommand): LedgerReply {
  const plan = planReset(state, command);
  if (plan === undefined) return rejected('NO_TIME_STEP', 'License time has made no step that can be undone.');
  const { steps, timeMs: fromMs } = state;
  const { step, toMs } = plan;
  state.events.push({ kind: 'timeReset', fromMs, step: step.record });
  if (command.isUndo !== true) {
    const text = `License time was set back from ${instant(fromMs)} to ${instant(toMs)}.`;
    state.events.push({ kind: 'incident', code: 'TIME_RESET', text });
  }
  steps.resets++;
  rewindTime(state, toMs);
  const rest = { ...step, toMs: step.fromMs + toMs - steps.timeWithout(step), provisionalUntilMs: undefined };
  setSteps(state, [...steps.all.filter(({ record }) => record < step.record), rest]);
  return ok;
}
