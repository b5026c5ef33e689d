import type { FieldStream } from './field-stream.ts';

/** A span of license time that no server saw pass, so a reset may take it back. */
export interface TimeStep {
  readonly fromMs: number;
  readonly toMs: number;
  /** {@link TimeSteps.ranMs} at the step. */
  readonly ranMs: number;
  /** The last serial before the step. */
  readonly serial: number;
  /** The number of the first usage record with the time after the step. */
  readonly record: number;
  /** The license time at which the step stops being provisional. Undefined if it is final. */
  readonly provisionalUntilMs: number | undefined;
}

/** The license time at which a record ends, and its serial. */
interface Deadline {
  readonly untilMs: number;
  readonly serial: number;
}

/** What the ledger knows about the course of license time, from ledger version 16 on. */
export class TimeSteps {
  /** The total time for which servers are known to have run. */
  ranMs = 0;
  /** The number of resets, including the undoing of provisional steps. */
  resets = 0;
  /** The meters of periods that ended up to this license time may have been deleted. */
  metersFromMs = 0;
  /** How far resets have moved the date of the newest recovery. */
  recoveryShiftMs = 0;
  #all: readonly TimeStep[] = [];
  #provisional: readonly TimeStep[] = [];
  /** `floorMs` when `ranMs` was 0. */
  #originMs = Number.POSITIVE_INFINITY;

  /** The steps that a reset may undo, the oldest first. */
  get all(): readonly TimeStep[] {
    return this.#all;
  }

  set all(steps: readonly TimeStep[]) {
    this.#all = steps;
    this.#provisional = steps.filter(({ provisionalUntilMs }) => provisionalUntilMs !== undefined);
    this.#originMs = Math.min(...steps.map(({ fromMs, ranMs }) => fromMs - ranMs));
  }

  get provisional(): readonly TimeStep[] {
    return this.#provisional;
  }

  /** The license time that it would be now without this step and all later ones. */
  timeWithout({ fromMs, ranMs }: TimeStep): number {
    return fromMs + this.ranMs - ranMs;
  }

  /** The earliest time to which a reset may go; Infinity if there is no step. */
  get floorMs(): number {
    return this.#originMs + this.ranMs;
  }

  /** The total length of the provisional steps since the record with this serial was made. Default: of all of them. */
  provisionalMs(serial = 0): number {
    let sumMs = 0;
    for (const step of this.#provisional) if (serial <= step.serial) sumMs += step.toMs - step.fromMs;
    return sumMs;
  }

  /** The license time at which a record ends. A provisional step does not bring that closer. */
  dueMs({ untilMs, serial }: Deadline): number {
    return untilMs + this.provisionalMs(serial);
  }

  /** The order of deadlines. It changes with the provisional steps. */
  readonly isDueEarlier = (a: Deadline, b: Deadline): boolean => {
    const byMs = this.dueMs(a) - this.dueMs(b);
    return byMs < 0 || (byMs === 0 && a.serial < b.serial);
  };

  stream(stream: FieldStream): void {
    this.ranMs = stream.uint(this.ranMs);
    this.resets = stream.uint(this.resets);
    if (this.resets > 0) this.recoveryShiftMs = stream.uint(this.recoveryShiftMs);
    this.metersFromMs = stream.uint(this.metersFromMs);
    const steps: TimeStep[] = [];
    for (let at = 0, count = stream.uint(this.#all.length); at < count; at++) {
      const step = this.#all[at];
      steps.push({
        fromMs: stream.uint(step?.fromMs ?? 0),
        toMs: stream.uint(step?.toMs ?? 0),
        ranMs: stream.uint(step?.ranMs ?? 0),
        serial: stream.uint(step?.serial ?? 0),
        record: stream.uint(step?.record ?? 0),
        provisionalUntilMs: stream.uint(step?.provisionalUntilMs ?? 0) || undefined,
      });
    }
    this.all = steps;
  }
}
