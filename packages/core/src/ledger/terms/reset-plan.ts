import type { ResetTimeCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Borrow } from '../state/records.ts';
import type { TimeStep } from '../state/time-steps.ts';

/** The fields of `resetTime`. */
export type ResetRequest = Pick<ResetTimeCommand, 'toMs' | 'isUndo' | 'isHosted'>;

/** A step that is undone, and by how much the times after it are too late. */
interface UndoneStep extends TimeStep {
  readonly aheadMs: number;
}

/** What a reset does to license time, and to the dates that were derived from it. */
export class ResetPlan {
  /** License time before the reset. */
  readonly fromMs: number;
  /** License time after the reset. */
  readonly toMs: number;
  /** The earliest step that is undone, wholly or in part. */
  readonly step: UndoneStep;
  /** The steps that remain, including the part of `step` that really passed. */
  readonly remaining: readonly TimeStep[];
  readonly #undone: readonly UndoneStep[];

  /** @param undone The newest steps of the state. */
  constructor({ steps, timeMs }: LedgerState, undone: readonly TimeStep[], toMs: number) {
    const backMs = timeMs - toMs;
    this.fromMs = timeMs;
    this.toMs = toMs;
    this.#undone = undone.map((step, at) => {
      const aheadMs = steps.timeWithout(step) + step.toMs - step.fromMs - toMs;
      return { ...step, aheadMs: at === undone.length - 1 ? backMs : Math.min(backMs, Math.max(0, aheadMs)) };
    });
    this.step = this.#undone[0]!;
    const first = undone[0]!;
    const rest = { ...first, toMs: first.fromMs + toMs - steps.timeWithout(first) };
    const earlier = steps.all.slice(0, -undone.length);
    const remaining = rest.toMs > rest.fromMs || earlier.length === 0 ? [...earlier, rest] : earlier;
    this.remaining = remaining.map((step) => ({
      ...step,
      provisionalUntilMs: step.provisionalUntilMs && Math.max(toMs + 1, step.provisionalUntilMs - backMs),
    }));
  }

  /** The real time of something that happened at this license time. */
  past(atMs: number): number {
    // The record of steps begins with ledger version 16, so a later time may also precede all of them.
    const step = this.#undone.findLast(({ toMs }) => toMs <= atMs) ?? (atMs > this.toMs ? this.step : undefined);
    return step === undefined ? atMs : Math.min(this.toMs, Math.max(this.step.fromMs, atMs - step.aheadMs));
  }

  /** The real time of an expiry that was set at the license time `sinceMs`. It keeps its duration. */
  expiry(untilMs: number, sinceMs: number): number {
    return Math.max(1, untilMs - (sinceMs - this.past(sinceMs)));
  }

  /** The real time of a deadline that was set when the record with this serial was made. */
  deadline(untilMs: number, serial: number): number {
    return Math.max(0, untilMs - (this.#undone.findLast((step) => step.serial < serial)?.aheadMs ?? 0));
  }

  /**
   * The real expiry of a borrow. Its token has the old date, and a machine with a correct clock honors that, so the
   * seat stays taken until then unless that is absurdly long.
   */
  borrowExpiry({ sinceMs, untilMs }: Pick<Borrow, 'sinceMs' | 'untilMs'>): number {
    const correctedMs = this.expiry(untilMs, sinceMs);
    return untilMs - correctedMs > ledgerLimits.followedStepMsMax ? correctedMs : untilMs;
  }
}

/**
 * Chooses the fewest steps that explain how far license time is ahead. The time for which servers have run since then
 * is never taken back. Undefined if license time can't go back.
 */
export function planReset(state: LedgerState, request: ResetRequest): ResetPlan | undefined {
  const { steps, timeMs } = state;
  const wantedMs = Math.floor(request.toMs);
  const undone = stepsToUndo(state, request);
  const toMs = undone[0] === undefined ? timeMs : Math.max(wantedMs, steps.timeWithout(undone[0]));
  return toMs < timeMs ? new ResetPlan(state, undone, toMs) : undefined;
}

function stepsToUndo({ steps, timeMs }: LedgerState, { toMs, isUndo, isHosted }: ResetRequest): readonly TimeStep[] {
  const undoable = (isUndo ? steps.provisional : steps.all).filter((one) => steps.timeWithout(one) < timeMs);
  const sufficient = undoable.findLast((one) => steps.timeWithout(one) <= toMs + ledgerLimits.clockToleranceMs);
  const [first, ...later] = steps.all;
  if (sufficient === undefined && isHosted && !isUndo && first !== undefined)
    return [{ ...first, fromMs: Math.max(0, Math.min(first.fromMs, Math.floor(toMs) - steps.ranMs)) }, ...later];
  const step = sufficient ?? undoable.toSorted((a, b) => steps.timeWithout(b) - steps.timeWithout(a)).at(-1);
  return step === undefined ? [] : steps.all.slice(steps.all.indexOf(step));
}
