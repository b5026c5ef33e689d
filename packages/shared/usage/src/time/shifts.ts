import { dayMs } from '@lic/runtime/internal/durations';
import type { UnchainedRecord } from '../records/mask.ts';

/** From record `n` on, real time is license time plus `offsetMs`. A list of shifts is sorted by `n`. */
export type Shift = readonly [n: number, offsetMs: number];

/** License time and running time come from two clocks, which are read a moment apart. */
const jitterMs = 500;
/** If the record of a wrong step is gone, only gaps up to this length can be outages. */
const outageMsMax = 35 * dayMs;

/** By how much license time ran ahead of running time at a record: negative if it was stalled or was reset. */
export function gapMsOf(record: UnchainedRecord): number {
  if (record.kind !== 'clock' && record.kind !== 'timeReset') return 0;
  const gapMs = Date.parse(record.at) - Date.parse(record.from) - (record.kind === 'clock' ? record.ranMs : 0) || 0;
  return record.kind === 'clock' && record.step === undefined && Math.abs(gapMs) < jitterMs ? 0 : gapMs;
}

/** A record at which license time jumped. */
interface Jump {
  readonly n: number;
  readonly fromMs: number;
  readonly atMs: number;
  readonly gapMs: number;
  /** The time that really passed in the gap, as far as resets have shown. */
  realMs: number;
}

/**
 * Finds the real times of the records whose license time a reset has undone. It goes back from the reset through the
 * time that servers ran, and through the outages that fit.
 */
export class ShiftFinder {
  #jumps: Jump[] = [];
  /** The intervals between other records in which the day changes. Before ledger version 16, a step had no record. */
  readonly #dayChanges: Jump[] = [];
  #firstMs: number | undefined;
  #lastMs: number | undefined;

  /** None unless a reset was passed. */
  get shifts(): readonly Shift[] {
    let offsetMs = 0;
    return this.#jumps
      .filter(({ gapMs, realMs }) => gapMs !== realMs)
      .map(({ n, gapMs, realMs }) => {
        offsetMs += realMs - gapMs;
        return [n, offsetMs];
      });
  }

  /** Needs the records of the clock, and the first and the last record of each file. */
  take(record: UnchainedRecord): void {
    const { n } = record;
    const atMs = Date.parse(record.at);
    if (Number.isNaN(atMs)) return;
    const lastMs = this.#lastMs ?? atMs;
    const gapMs = gapMsOf(record);
    this.#firstMs ??= atMs;
    this.#lastMs = atMs;
    if (record.kind !== 'clock' && record.kind !== 'timeReset') {
      if (Math.floor(atMs / dayMs) > Math.floor(lastMs / dayMs))
        this.#dayChanges.push({ n, fromMs: lastMs, atMs, gapMs: atMs - lastMs, realMs: atMs - lastMs });
    } else if (gapMs !== 0) {
      this.#jumps.push({ n, fromMs: Date.parse(record.from), atMs, gapMs, realMs: gapMs });
      if (record.kind === 'timeReset') this.#undo(record.step, atMs);
    }
  }

  #undo(step: number, toMs: number): void {
    const first = this.#firstUndone(step, toMs);
    if (!this.#jumps.includes(first)) this.#jumps = [...this.#jumps, first].sort((a, b) => a.n - b.n);
    const undone = this.#jumps.filter(({ n }) => n >= first.n);
    // The time between the step and the reset in which no server ran.
    let idleMs = undone.reduce((sum, { realMs }) => sum + realMs, 0);
    // If the clock was wrong from the start, or the record of its step is gone, nothing limits the outages.
    const isUnbounded = !Number.isFinite(first.fromMs) && idleMs < -dayMs;
    // The longest jump is most likely the wrong one, so it gets only what the others leave.
    for (const jump of undone.toSorted((a, b) => a.realMs - b.realMs)) {
      const roomMs = isUnbounded && jump.realMs <= outageMsMax ? jump.realMs : idleMs;
      jump.realMs = Math.max(0, Math.min(jump.realMs, roomMs));
      idleMs -= jump.realMs;
    }
    first.realMs += idleMs;
  }

  #firstUndone(step: number, toMs: number): Jump {
    const recorded = this.#jumps.find(({ n, fromMs }) => n === step && fromMs <= toMs);
    // Records that are later than the reset are wrong too, and would hide the use after it.
    const silent = this.#dayChanges.findLast(({ n, fromMs }) => n <= step && fromMs <= toMs);
    const n = (this.#firstMs ?? toMs) > toMs ? 0 : step;
    return recorded ?? silent ?? { n, fromMs: Number.NEGATIVE_INFINITY, atMs: toMs, gapMs: 0, realMs: 0 };
  }
}
