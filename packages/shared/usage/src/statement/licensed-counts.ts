import { type License, parseLicense, type SeatStep, type SeatTimeline, seatTimelines } from '@lic/core';
import { stepCount } from '@lic/core/internal';
import { poolKey } from '../records/seat-records.ts';

/** The counts that a set of licenses gives each pool over time. */
export class LicensedCounts {
  readonly licenses: readonly License[];
  readonly #timelines: ReadonlyMap<string, SeatTimeline>;

  /** @param files The signed files of a `license` record. */
  constructor(files: readonly string[], fromMs: number) {
    this.licenses = files.map((file) => parseLicense(file));
    this.#timelines = new Map(seatTimelines(this.licenses, fromMs).map((one) => [poolKey(one), one]));
  }

  timeline(pool: string): SeatTimeline | undefined {
    return this.#timelines.get(pool);
  }

  /** `Infinity` if uncounted; undefined if the licenses lack the pool. */
  countAt(pool: string, atMs: number): number | undefined {
    const step = this.timeline(pool)?.steps.findLast(({ fromMs }) => fromMs <= atMs);
    return step && stepCount(step);
  }

  /** The steps that begin after `afterMs`, up to and including `toMs`. */
  stepsBetween(pool: string, afterMs: number, toMs: number): readonly SeatStep[] {
    return this.timeline(pool)?.steps.filter(({ fromMs }) => fromMs > afterMs && fromMs <= toMs) ?? [];
  }
}
