import { ledgerLimits } from '@lic/core/internal';
import type { UnchainedRecord } from '../records/mask.ts';
import type { TimeSpan } from '../records/selection.ts';
import { gapMsOf, type Shift } from './shifts.ts';

/** What a {@link Timeline} adds to a record. */
export interface Placement {
  /**
   * Positive: no server ran for this long just before `at`. Negative: since the previous record, servers ran for that
   * much longer than the dates say.
   */
  readonly lostMs?: number;
  /** The license time of the record, if a reset has shown it to be wrong. */
  readonly writtenMs?: number;
}

/** A record whose dates are in real time. */
export type PlacedRecord = UnchainedRecord & Placement;

/** A time in which no server ran. */
export interface Gap extends TimeSpan {
  /** Otherwise it is a step, and counts for nobody. */
  readonly isOutage: boolean;
}

/** The last record before a {@link Timeline} begins. */
interface Last {
  readonly atMs: number;
  readonly writtenMs?: number | undefined;
}

/** Whether borrowed seats count through the lost time of a record. They don't if running servers saw their clocks step. */
export const isOutage = (record: PlacedRecord): boolean =>
  (record.lostMs ?? 0) > 0 && !(record.kind === 'clock' && record.step === 'agreed');

const instant = (ms: number): string => new Date(ms).toISOString();

/** Places consecutive records in real time. Most are returned unchanged. */
export class Timeline {
  #shifts: readonly Shift[];
  #next = 0;
  #offsetMs = 0;
  /** Parsing every date would slow all reports, so an unchanged record is kept as it is. */
  #last: Last | UnchainedRecord | undefined;
  /** The real starts of the grants and borrows that began in a wrong time, and have not ended yet. */
  readonly #starts = new Map<string, string>();

  constructor(shifts: readonly Shift[], last?: Last) {
    this.#shifts = shifts;
    this.#last = last;
  }

  /** Whether the last record was moved. */
  get isShifted(): boolean {
    return this.#offsetMs !== 0;
  }

  /** Goes on with shifts that were found since. */
  follow(shifts: readonly Shift[]): void {
    this.#shifts = shifts;
    this.#next = 0;
  }

  place(record: UnchainedRecord): PlacedRecord {
    const placed = this.#dated(record);
    if (placed.writtenMs !== undefined && (placed.kind === 'granted' || placed.kind === 'borrowed'))
      this.#starts.set(placed.grant, placed.at);
    if (this.#starts.size === 0 || (placed.kind !== 'ended' && placed.kind !== 'borrowEnded')) return placed;
    const since = this.#starts.get(placed.grant);
    this.#starts.delete(placed.grant);
    return since === undefined ? placed : { ...placed, since };
  }

  #dated(record: UnchainedRecord): PlacedRecord {
    let isJump = false;
    for (let shift = this.#shifts[this.#next]; shift && shift[0] <= record.n; shift = this.#shifts[++this.#next]) {
      this.#offsetMs = shift[1];
      isJump = shift[0] === record.n;
    }
    if (this.isShifted || isJump) return this.#move(record, isJump);
    this.#last = record;
    const lostMs = record.kind === 'clock' ? gapMsOf(record) : 0;
    return lostMs === 0 ? record : { ...record, lostMs };
  }

  #move(record: UnchainedRecord, isJump: boolean): PlacedRecord {
    const writtenMs = Date.parse(record.at);
    if (Number.isNaN(writtenMs)) return record;
    const last = this.#last && 'at' in this.#last ? { atMs: Date.parse(this.#last.at) } : this.#last;
    // Time never goes back. If servers ran for longer than the reset leaves room for, the rest counts at one moment.
    const atMs = Math.max(writtenMs + this.#offsetMs, last?.atMs || Number.NEGATIVE_INFINITY);
    this.#last = { atMs, writtenMs };
    const lostMs = last === undefined ? 0 : atMs - last.atMs - ranMsOf(record, last, isJump);
    const moved = (date: string): number => Date.parse(date) + atMs - writtenMs || atMs;
    // The ledger keeps the expiry that a borrow's token names, unless that is far too late.
    const keepsExpiry = record.kind === 'borrowed' && writtenMs - atMs <= ledgerLimits.followedStepMsMax;
    return {
      ...record,
      at: instant(atMs),
      ...('since' in record &&
        record.since !== undefined &&
        Date.parse(record.since) > atMs && { since: instant(moved(record.since)) }),
      ...('until' in record && record.until !== undefined && !keepsExpiry && { until: instant(moved(record.until)) }),
      ...(lostMs ? { lostMs } : {}),
      ...(atMs !== writtenMs && { writtenMs }),
    };
  }
}

/** For how long servers ran between two records. */
function ranMsOf(record: UnchainedRecord, last: Last, isJump: boolean): number {
  const gapMs = gapMsOf(record);
  return isJump && gapMs === 0 ? 0 : Date.parse(record.at) - (last.writtenMs ?? last.atMs) - gapMs;
}
