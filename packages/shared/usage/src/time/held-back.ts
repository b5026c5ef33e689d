import { LicError } from '@lic/interfaces';
import type { UnchainedRecord } from '../records/mask.ts';
import { gapMsOf, type Shift, ShiftFinder } from './shifts.ts';
import { type PlacedRecord, Timeline } from './timeline.ts';

/** The most records that are held back, some tens of megabytes. */
export const heldBackMax = 100_000;

/** A reset has undone records that were no longer held back. With `shifts`, a second pass places them. */
export class SecondPassNeeded extends LicError {
  readonly shifts: readonly Shift[];

  constructor(shifts: readonly Shift[]) {
    super(
      'USAGE_RECORD_UNREADABLE',
      `A reset of license time has changed the dates of more than ${heldBackMax} records, which is too many for a single pass. Read the record from a directory, and write an export to a file.`,
    );
    this.shifts = shifts;
  }
}

const isStep = (record: UnchainedRecord): boolean => record.kind === 'clock' && gapMsOf(record) > 0;

/**
 * Places records in real time in a single pass. Only a later reset shows that a step was wrong, so the first records and
 * those after a step are passed on late.
 */
export class HeldBack<Extra = undefined> {
  readonly #visit: (record: PlacedRecord, extra: Extra) => void;
  /** Undefined if the shifts are known. */
  readonly #finder: ShiftFinder | undefined;
  readonly #timeline: Timeline;
  readonly #held: (readonly [UnchainedRecord, Extra])[] = [];
  /** The shifts of the records that were passed on, and the number of the last of those. */
  #applied: readonly Shift[] = [];
  #passed: number | undefined;
  #isWrong = false;

  /** @param shifts Those of an earlier pass. With them, nothing is held back. */
  constructor(visit: (record: PlacedRecord, extra: Extra) => void, shifts?: readonly Shift[]) {
    this.#visit = visit;
    this.#finder = shifts === undefined ? new ShiftFinder() : undefined;
    this.#timeline = new Timeline(shifts ?? []);
  }

  take(record: UnchainedRecord, extra: Extra): void {
    this.#finder?.take(record);
    const mayBeUndone = this.#held.length > 0 || this.#passed === undefined || isStep(record);
    if (this.#finder === undefined || !mayBeUndone) this.#pass(record, extra);
    else if (this.#held.push([record, extra]) > heldBackMax) {
      const next = this.#held.findIndex(([one], at) => at > 0 && isStep(one));
      this.#release(next < 0 ? this.#held.length : next);
    }
  }

  /** Passes on the rest. Throws {@link SecondPassNeeded}. */
  end(): void {
    this.#release(this.#held.length);
    if (this.#isWrong) throw new SecondPassNeeded(this.#applied);
  }

  #release(count: number): void {
    if (this.#finder === undefined) return;
    const { shifts } = this.#finder;
    const ofPassed = (all: readonly Shift[]) => all.filter(([n]) => n <= (this.#passed ?? -1)).join();
    this.#isWrong ||= ofPassed(shifts) !== ofPassed(this.#applied);
    this.#applied = shifts;
    this.#timeline.follow(shifts);
    for (const [record, extra] of this.#held.splice(0, count)) this.#pass(record, extra);
  }

  #pass(record: UnchainedRecord, extra: Extra): void {
    this.#passed = record.n;
    this.#visit(this.#timeline.place(record), extra);
  }
}
