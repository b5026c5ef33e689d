import { hourMs } from '@lic/runtime/internal/durations';
import { entryOf } from '../records/seat-records.ts';

/** The hold that is assumed until the record has one. */
const defaultHoldMs = hourMs;
/** Longer holds count as this long, so that no guess outlasts a week. */
export const assumedMsMax = 168 * hourMs;
/** An hour of the day with fewer holds is filled up from the hours before it. */
const holdsMin = 16;
/** At this many holds in an hour of the day, their weight is halved, so that recent ones count most. */
const holdsMax = 256;
/** Multiples of the golden ratio cover the range from 0 to 1 evenly, and are the same in every run. */
const goldenRatio = (Math.sqrt(5) - 1) / 2;

/** The number and the total duration of the holds of about 2 ** `power` milliseconds. */
type Bin = [power: number, holds: number, ms: number];

/** {@link HoldTimes} as JSON. */
export interface StoredHoldTimes {
  readonly hours: readonly (readonly [hour: number, bins: readonly Bin[]])[];
  readonly samples: number;
}

/**
 * How long the seats of a feature are held, by the UTC hour in which they are taken, since the jobs of the night differ
 * from the work of the day. It is a histogram, because one forgotten seat would decide a mean.
 */
export class HoldTimes {
  readonly #hours: Map<number, Bin[]>;
  #samples: number;

  constructor({ hours, samples }: StoredHoldTimes = { hours: [], samples: 0 }) {
    this.#hours = new Map(hours.map(([hour, bins]) => [hour, bins.map((bin) => [...bin])]));
    this.#samples = samples;
  }

  store(): StoredHoldTimes {
    return { hours: [...this.#hours], samples: this.#samples };
  }

  add(sinceMs: number, endMs: number): void {
    const bins = this.#hours.get(hourOf(sinceMs)) ?? [];
    if (holdsIn(bins) >= holdsMax) this.#hours.set(hourOf(sinceMs), bins.flatMap(halved));
    this.#count(sinceMs, endMs, 1);
  }

  /** The hold that was added last goes on until `untilMs`, because its seats linger. */
  extend(sinceMs: number, endMs: number, untilMs: number): void {
    this.#count(sinceMs, endMs, -1);
    this.#count(sinceMs, untilMs, 1);
  }

  /** A duration for a hold that begins at `atMs`. Successive samples are distributed like the recorded holds. */
  sampleMs(atMs: number): number {
    const bins: Bin[] = [];
    for (let back = 0; back < 24 && holdsIn(bins) < holdsMin; back++)
      bins.push(...(this.#hours.get(hourOf(atMs - back * hourMs)) ?? []));
    let left = ((++this.#samples * goldenRatio) % 1) * holdsIn(bins);
    for (const [, holds, ms] of bins) {
      if (left < holds) return Math.round(ms / holds);
      left -= holds;
    }
    return defaultHoldMs;
  }

  #count(sinceMs: number, endMs: number, holds: number): void {
    const ms = Math.min(Math.max(1, endMs - sinceMs), assumedMsMax);
    const [bins, power] = [entryOf(this.#hours, hourOf(sinceMs), () => []), Math.round(Math.log2(ms))];
    const bin = bins.find((one) => one[0] === power);
    if (bin === undefined) bins.push([power, holds, holds * ms]);
    else [bin[1], bin[2]] = [bin[1] + holds, bin[2] + holds * ms];
  }
}

const hourOf = (atMs: number): number => Math.floor(atMs / hourMs) % 24;
const holdsIn = (bins: readonly Bin[]): number => bins.reduce((sum, bin) => sum + bin[1], 0);

/** Weights are rounded down to eighths, which keeps summaries small, and lets old holds vanish. */
function halved([power, holds, ms]: Bin): Bin[] {
  const left = Math.floor(4 * holds) / 8;
  return left > 0 ? [[power, left, Math.round((ms * left) / holds)]] : [];
}
