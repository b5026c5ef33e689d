import type { Runtime, Timer } from '@lic/interfaces';
import { backoffAfter, sleep } from '@lic/runtime/internal/async';
import type { Attempt, Attempts } from './attempts.ts';
import type { CheckedRecord, RecordStore, StoredRecord } from './record-store.ts';
import { waitAtMost, waitWhileClosing } from './wait-at-most.ts';

/** The intervals and timeouts of clients/README.md, When a client refreshes. */
export const refreshTiming = {
  hourMs: 3_600_000,
  waitMs: 5000,
  checkMs: 600_000,
  retryMs: 10_000,
  pollMs: 100,
  purchaseWaitMs: 1000,
  pauseMsMin: 60_000,
} as const;
/** The longest wait of a denied call, for another process's request and then its own, and that of closing, ms. */
const waitMsMax = { denied: 90_000, closing: 2000 } as const;

/** Whether an activation's license file is unusable or has ended. */
export const isExpired = ({ error, fileEndsAtMs = Infinity }: CheckedRecord, nowMs: number): boolean =>
  error !== undefined || nowMs >= fileEndsAtMs;

interface ScheduleParts {
  readonly runtime: Runtime;
  readonly store: RecordStore;
  readonly attempts: Attempts;
  /** The signal aborts when the client closes. */
  readonly closed: AbortSignal;
  /** Makes the request that this process has claimed at `atMs`, and records how it ends. */
  readonly refresh: (record: StoredRecord, atMs: number) => Promise<void>;
  readonly rescan?: () => Promise<unknown>;
}

interface Records {
  readonly expired: readonly StoredRecord[];
  readonly usable: readonly StoredRecord[];
}

/** The pause that a request after a denial begins. */
const nextPauseMs = ({ pauseMs = 0 }: Attempt): number =>
  backoffAfter(pauseMs, { min: refreshTiming.pauseMsMin, max: refreshTiming.hourMs });

/** This client's automatic refresh of one activation. */
interface Flight {
  /** Until when calls wait for it unless they are denied, monotonic ms. */
  readonly waitUntilMs: number;
  readonly done: Promise<void>;
}

/** Decides when a client refreshes automatically, and which calls wait for that. */
export class RefreshSchedule {
  readonly #parts: ScheduleParts;
  readonly #flights = new Map<string, Flight>();
  /** When this client has last seen a request for each activation end, monotonic ms. */
  readonly #endedMs = new Map<string, number>();
  /** When a denied call has last seen that, by the wall clock, which also runs during a sleep. */
  readonly #seenAtMs = new Map<string, number>();
  #timer: Timer | undefined;

  constructor(parts: ScheduleParts) {
    this.#parts = parts;
  }

  /** Refreshes what is due, and waits a short time for that. Returns the activations as they are afterwards. */
  async beforeCall(signal?: AbortSignal): Promise<Records> {
    const { store, runtime } = this.#parts;
    if (this.#timer === undefined) this.#checkLater();
    const records = await this.#beginDue();
    const flights = [...this.#flights.values()].filter(({ waitUntilMs }) => waitUntilMs > runtime.monotonic());
    if (flights.length === 0) return this.#split(records);
    const waitMs = Math.max(...flights.map(({ waitUntilMs }) => waitUntilMs)) - runtime.monotonic();
    await waitAtMost(runtime, Promise.all(flights.map(({ done }) => done)), waitMs, signal);
    return this.#split(await store.read());
  }

  /**
   * Refreshes expired activations that have denied a call, despite the hour. Returns whether one is usable again.
   * `beganMs` is the call's monotonic start: one request is enough for a call.
   */
  async revive(denying: readonly StoredRecord[], beganMs: number, signal?: AbortSignal): Promise<boolean> {
    const { store, runtime, attempts } = this.#parts;
    const reviveOne = async (record: StoredRecord): Promise<void> => {
      const { licenseId } = record;
      while (this.#flights.has(licenseId)) await this.#flights.get(licenseId)?.done;
      if (attempts.isWithin({ atMs: this.#seenAtMs.get(licenseId) }, refreshTiming.retryMs)) return;
      if ((this.#endedMs.get(licenseId) ?? -Infinity) < beganMs)
        await this.#begin(record, 0, () => this.#despiteHour(record));
      this.#seenAtMs.set(licenseId, runtime.now());
    };
    await waitAtMost(runtime, Promise.all(denying.map(reviveOne)), waitMsMax.denied, signal);
    const still = this.#expired(await store.read());
    return denying.some(({ licenseId }) => !still.some((one) => one.licenseId === licenseId));
  }

  /**
   * Refreshes activations that lack what a call has asked for, despite the hour, and waits a short time for that. Returns
   * whether one of their records has changed. `beganMs` is as for {@link revive}.
   */
  async lookForPurchase(lacking: readonly StoredRecord[], beganMs: number, signal?: AbortSignal): Promise<boolean> {
    const { store, runtime, attempts } = this.#parts;
    const nowMs = Math.floor(runtime.now());
    const isFree = (last: Attempt): boolean => !attempts.isPaused(last) && !attempts.isRunning(last);
    const refreshOne = async (record: StoredRecord): Promise<void> => {
      const { licenseId } = record;
      if (!isFree(await attempts.read(record)) || this.#flights.has(licenseId)) return;
      if ((this.#endedMs.get(licenseId) ?? -Infinity) < beganMs)
        await this.#begin(record, 0, () => this.#request(record, nowMs, isFree, nextPauseMs));
    };
    await waitAtMost(runtime, Promise.all(lacking.map(refreshOne)), refreshTiming.purchaseWaitMs, signal);
    const present = await store.read();
    return lacking.some((old) =>
      present.some(({ licenseId, text }) => licenseId === old.licenseId && text !== old.text),
    );
  }

  /** Stops the timer, and waits until the requests that closing has cut short are recorded. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    await waitWhileClosing(
      this.#parts.runtime,
      Promise.all([...this.#flights.values()].map(({ done }) => done)),
      waitMsMax.closing,
    );
  }

  #split(records: readonly StoredRecord[]): Records {
    const expired = this.#expired(records);
    return { expired, usable: records.filter((one) => !expired.includes(one)) };
  }

  #expired(records: readonly StoredRecord[]): readonly StoredRecord[] {
    return records.filter((one) => isExpired(one, this.#parts.runtime.now()));
  }

  /** Begins to refresh each activation that is due, if no process has done so within the hour. Returns all records. */
  async #beginDue(): Promise<readonly StoredRecord[]> {
    const { store, runtime, attempts } = this.#parts;
    const records = await store.read();
    const nowMs = Math.floor(runtime.now());
    const isFree = (last: Attempt): boolean => !attempts.isWithin(last, refreshTiming.hourMs);
    for (const record of records.filter((one) => nowMs >= one.refreshAtMs || isExpired(one, nowMs)))
      if (isFree(await attempts.read(record)) && !this.#flights.has(record.licenseId))
        void this.#begin(record, refreshTiming.waitMs, () => this.#request(record, nowMs, isFree));
    return records;
  }

  /** Waits for another process's request, or else makes one. */
  async #despiteHour(record: StoredRecord): Promise<void> {
    const { store, runtime, attempts, closed } = this.#parts;
    for (let hasWaited = false; !closed.aborted; hasWaited = true) {
      const seen = await attempts.read(record);
      if (!attempts.isRunning(seen)) {
        if (hasWaited && seen.code !== undefined) return void this.#endedMs.set(record.licenseId, runtime.monotonic());
        // The record is read after the attempt, because a process saves it before it ends its attempt.
        const expired = this.#expired(await store.read()).find(({ licenseId }) => licenseId === record.licenseId);
        const isFree = (last: Attempt): boolean =>
          !attempts.isRunning(last) && (last.atMs ?? -Infinity) <= (seen.atMs ?? -Infinity);
        if (expired === undefined || (await this.#request(expired, Math.floor(runtime.now()), isFree))) return;
      }
      await sleep(runtime, refreshTiming.pollMs, { keepAlive: false });
    }
  }

  /** Makes the request, unless another process claims it first. Returns whether it was made. */
  async #request(
    record: StoredRecord,
    atMs: number,
    isFree: (last: Attempt) => boolean,
    pauseAfter?: (last: Attempt) => number,
  ): Promise<boolean> {
    const { attempts, refresh, runtime } = this.#parts;
    if (!(await attempts.claim(record, atMs, isFree, pauseAfter))) return false;
    // The attempt has the error.
    await refresh(record, atMs).catch(() => {});
    this.#endedMs.set(record.licenseId, runtime.monotonic());
    return true;
  }

  #begin({ licenseId }: StoredRecord, waitMs: number, run: () => Promise<unknown>): Promise<void> {
    const end = (): void => void this.#flights.delete(licenseId);
    const done = run().then(end, end);
    this.#flights.set(licenseId, { waitUntilMs: this.#parts.runtime.monotonic() + waitMs, done });
    return done;
  }

  #checkLater(): void {
    const { runtime, rescan, closed } = this.#parts;
    const check = async (): Promise<void> => {
      this.#checkLater();
      await this.#beginDue();
      // Held seats need a file that another process has fetched.
      await rescan?.();
    };
    if (!closed.aborted)
      this.#timer = runtime.setTimer(refreshTiming.checkMs, () => void check().catch(() => {}), { keepAlive: false });
  }
}
