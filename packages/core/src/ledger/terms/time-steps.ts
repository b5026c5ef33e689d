import type { IndexedHeap } from '@lic/runtime/internal/collections';
import type { ClockCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { KnownEnd } from '../state/records.ts';
import type { TimeStep } from '../state/time-steps.ts';
import { recountPools } from './fit-pools.ts';

/** Moves license time for a `clock` command, and notes the part that no server saw pass as a step. */
export function followClock(state: LedgerState, { at, ranMs: exactMs, step }: ClockCommand): void {
  const { steps, timeMs: beforeMs } = state;
  const ranMs = Math.floor(exactMs);
  state.events.push({ kind: 'clock', fromMs: beforeMs, ranMs, ...(step && { step }) });
  state.timeMs = Math.max(beforeMs, Math.floor(at));
  steps.ranMs += ranMs;
  if (step === 'accepted') finalizeSteps(state);
  const fromMs = beforeMs + ranMs;
  if (state.timeMs - fromMs > (step === undefined ? ledgerLimits.clockToleranceMs : 0))
    addStep(state, fromMs, step === 'start');
}

/** Notes that time has passed normally since `beforeMs`, which may make provisional steps final. */
export function notePassedTime(state: LedgerState, beforeMs: number): void {
  const { steps } = state;
  // If so long a time did not really pass, nothing else could take it back.
  if (state.timeMs - beforeMs > ledgerLimits.followedStepMsMax) addStep(state, beforeMs, false);
  else steps.ranMs += state.timeMs - beforeMs;
  const isOver = ({ provisionalUntilMs = 0 }: TimeStep): boolean => provisionalUntilMs <= state.timeMs;
  if (steps.provisional.some(isOver))
    setSteps(
      state,
      steps.all.map((step) => (isOver(step) ? asFinal(step) : step)),
    );
}

/**
 * Notes the time before the first known step as a step itself, since the clock may have been wrong at forming or under
 * an earlier ledger version. All that is certain is that the licenses have been issued.
 */
export function beginSteps(state: LedgerState): void {
  const { timeMs: toMs, usage } = state;
  const issuedMs = Math.max(0, ...state.licenses.map(({ issuedAt }) => Date.parse(issuedAt)));
  const fromMs = Math.min(toMs, issuedMs);
  state.steps.all = [{ fromMs, toMs, ranMs: 0, serial: 0, record: usage.records + 1, provisionalUntilMs: undefined }];
}

/** Makes all provisional steps final, because an administrator has accepted the time. */
export function finalizeSteps(state: LedgerState): void {
  setSteps(state, state.steps.all.map(asFinal));
}

/** Replaces the steps, and updates what depends on the provisional ones. */
export function setSteps(state: LedgerState, all: readonly TimeStep[]): void {
  const { steps, deadlines, keyExpiries, lingerEnds } = state;
  if ([...steps.all, ...all].every(({ provisionalUntilMs }) => provisionalUntilMs === undefined)) {
    steps.all = all;
    return;
  }
  const refills = [emptied(deadlines), emptied(keyExpiries), emptied(lingerEnds)];
  steps.all = all;
  for (const refill of refills) refill();
  recountPools(state);
}

/** Empties a heap whose order is about to change, and returns the function that fills it again. */
function emptied<R extends KnownEnd>(heap: IndexedHeap<R>): () => void {
  const items: R[] = [];
  for (let item = heap.first(); item !== undefined; item = heap.first()) {
    heap.delete(item);
    items.push(item);
  }
  return () => {
    for (const item of items) heap.add(item);
  };
}

function addStep(state: LedgerState, fromMs: number, isProvisional: boolean): void {
  const { steps, timeMs: toMs, serial, usage } = state;
  // Time in which no server ran does not confirm an earlier step.
  const earlier = steps.all.map((step) =>
    isProvisional && step.provisionalUntilMs !== undefined
      ? { ...step, provisionalUntilMs: step.provisionalUntilMs + toMs - fromMs }
      : step,
  );
  const provisionalUntilMs = isProvisional ? toMs + ledgerLimits.provisionalStepMs : undefined;
  const added = { fromMs, toMs, ranMs: steps.ranMs, serial, record: usage.records + 1, provisionalUntilMs };
  setSteps(state, [...withRoom(earlier), added]);
}

/** Forgets the shortest step if there are too many. A reset can still take it back together with an earlier one. */
function withRoom(steps: readonly TimeStep[]): readonly TimeStep[] {
  if (steps.length < ledgerLimits.timeStepsMax) return steps;
  const oldestProvisional = steps.find(({ provisionalUntilMs }) => provisionalUntilMs !== undefined);
  const dispensable = steps.slice(1).filter((step) => step !== oldestProvisional);
  const shortest = dispensable.reduce((a, b) => (b.toMs - b.fromMs < a.toMs - a.fromMs ? b : a));
  return steps.filter((step) => step !== shortest);
}

function asFinal(step: TimeStep): TimeStep {
  return { ...step, provisionalUntilMs: undefined };
}
