import type { Purpose } from '@lic/common/src/remote/server-list.ts';
import type { Runtime, Timer } from '@lic/interfaces';
import type { HeldSeats } from '../seats/held-seats.ts';

/** Seats of a job, which may be passed on to another job with the same request. */
export interface JobSeats {
  readonly held: HeldSeats;
  readonly purpose: Purpose;
  /** The serialized request, used as the key for reuse. */
  readonly wanted: string;
  /** The monotonic time at which the seats are checked in, since other users may be waiting for them. */
  readonly keepUntilMs: number;
}

/** Seats that finished jobs have released, kept for the next job. They are checked in at `keepUntilMs`. */
export class IdleSeats {
  readonly #runtime: Runtime;
  readonly #giveBack: (seats: JobSeats) => Promise<void>;
  readonly #timers = new Map<JobSeats, Timer>();

  constructor(runtime: Runtime, giveBack: (seats: JobSeats) => Promise<void>) {
    this.#runtime = runtime;
    this.#giveBack = giveBack;
  }

  /** Keeps the seats for the next job, or gives them back if their time is over. */
  add(seats: JobSeats): void {
    const leftMs = seats.keepUntilMs - this.#runtime.monotonic();
    const giveBack = (): void => void this.#release(seats);
    this.#timers.set(seats, this.#runtime.setTimer(leftMs, giveBack));
    // Seats that have ended or may have ended are not reused.
    seats.held.listen(({ event }) => {
      if (event === 'lost' || event === 'ended') giveBack();
    });
    if (leftMs <= 0) giveBack();
  }

  /** Takes the newest seats with the same request. */
  take(wanted: string): JobSeats | undefined {
    const seats = [...this.#timers.keys()].findLast((kept) => kept.wanted === wanted);
    if (seats !== undefined) this.#remove(seats);
    return seats;
  }

  /** Checks in all idle seats of these features, so that they cause no denial of other requests. */
  async release(features: readonly string[]): Promise<void> {
    const touched = this.all().filter(({ held }) => held.grants.some(({ feature }) => features.includes(feature)));
    await Promise.all(touched.map((seats) => this.#release(seats)));
  }

  async releaseAll(): Promise<void> {
    await Promise.all(this.all().map((seats) => this.#release(seats)));
  }

  all(): readonly JobSeats[] {
    return [...this.#timers.keys()];
  }

  async #release(seats: JobSeats): Promise<void> {
    if (this.#remove(seats)) await this.#giveBack(seats);
  }

  #remove(seats: JobSeats): boolean {
    this.#timers.get(seats)?.cancel();
    return this.#timers.delete(seats);
  }
}
