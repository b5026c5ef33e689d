import { errorMessage, type LicError, type Runtime, type Timer } from '@lic/interfaces';
import { DenialError, isDenialError } from '../../errors.ts';
import type { CheckedRecord, RecordStore, StoredRecord } from './record-store.ts';
import { unavailable } from './vendor-request.ts';

/** The intervals and timeouts of docs/reference/activation.md, Refreshing. */
const refreshTiming = { checkMs: 600_000, waitMs: 5000, retryMs: 10_000, pauseMs: 3_600_000 } as const;

/** Whether an activation's license file is unusable or has expired. */
const isSpent = ({ error, fileEndsAtMs = Infinity }: CheckedRecord, nowMs: number): boolean =>
  error !== undefined || nowMs >= fileEndsAtMs;
export const isUrgent = (record: CheckedRecord, nowMs: number): boolean =>
  nowMs >= record.urgentAtMs || isSpent(record, nowMs);
export const isDue = (record: CheckedRecord, nowMs: number): boolean =>
  nowMs >= record.refreshAtMs || isUrgent(record, nowMs);

interface ScheduleParts {
  readonly url: string;
  readonly runtime: Runtime;
  readonly store: RecordStore;
  /** The error of each activation's last refresh. */
  readonly problems: Map<string, unknown>;
  /** The signal aborts when the client closes. */
  readonly closed: AbortSignal;
  readonly refresh: (record: StoredRecord) => Promise<void>;
  readonly rescan?: () => Promise<unknown>;
}

/** An automatic refresh. */
interface Flight {
  readonly beganMs: number;
  /** The license ids that have no result yet. */
  readonly pending: Set<string>;
  readonly done: Promise<unknown>;
}

/** Decides when a client refreshes by itself, and which calls wait for that. */
export class RefreshSchedule {
  readonly #parts: ScheduleParts;
  #flight: Flight | undefined;
  #timer: Timer | undefined;

  constructor(parts: ScheduleParts) {
    this.#parts = parts;
    parts.closed.addEventListener('abort', () => this.#timer?.cancel());
  }

  /** Waits for an urgent refresh. Returns the license ids that are spent after it. */
  async beforeCall(signal?: AbortSignal): Promise<readonly string[]> {
    const { store, runtime } = this.#parts;
    const isFirst = this.#timer === undefined;
    if (isFirst) this.#checkLater();
    const before = this.#flight?.pending.size ? undefined : this.#flight;
    const records = await store.read();
    const due = await this.#due(records);
    const mustWait = due.some((one) => isUrgent(one, runtime.now()));
    // A refresh during the reading has outdated the records.
    if ((isFirst || mustWait) && this.#flight === before) this.#begin(due);
    if (!mustWait) return this.#spent(records);
    await this.#wait(signal);
    return this.#spent(await store.read());
  }

  async beforeList(): Promise<void> {
    const spent = await this.beforeCall();
    if (spent.length > 0) await this.revive(spent);
  }

  /** Refreshes expired or unusable activations even if retries are paused. Returns whether one is usable again. */
  async revive(spent: readonly string[], signal?: AbortSignal): Promise<boolean> {
    const { store, runtime } = this.#parts;
    const due = await this.#due(await store.read(), spent);
    if (runtime.monotonic() - (this.#flight?.beganMs ?? -Infinity) >= refreshTiming.retryMs) this.#begin(due);
    await this.#wait(signal);
    const still = this.#spent(await store.read());
    return spent.some((id) => !still.includes(id));
  }

  /** Extends an `EXPIRED` denial with the reason why an expired activation could not be refreshed. */
  explained(error: LicError, spent: readonly string[]): LicError {
    const problem = spent.map((id) => this.#parts.problems.get(id)).find(Boolean);
    if (!problem || !isDenialError(error) || error.code !== 'EXPIRED') return error;
    const why = ` The license could not be refreshed. ${errorMessage(problem)}`;
    return new DenialError({ ...error.denial, message: error.message.replace(/(?= Tried: )|$/, () => why) });
  }

  #spent(records: readonly StoredRecord[]): readonly string[] {
    return records.filter((one) => isSpent(one, this.#parts.runtime.now())).map(({ licenseId }) => licenseId);
  }

  async #due(records: readonly StoredRecord[], despitePause: readonly string[] = []): Promise<readonly StoredRecord[]> {
    const { store, runtime } = this.#parts;
    const lasts = (sinceMs: number): boolean =>
      sinceMs <= runtime.now() && runtime.now() < sinceMs + refreshTiming.pauseMs;
    const due: StoredRecord[] = [];
    for (const record of records.filter((one) => isDue(one, runtime.now())))
      if (despitePause.includes(record.licenseId) || !(await store.pauseTimesMs(record.licenseId)).some(lasts))
        due.push(record);
    return due;
  }

  #checkLater(): void {
    const { runtime, store, rescan, closed } = this.#parts;
    const check = async (): Promise<void> => {
      this.#checkLater();
      this.#begin(await this.#due(await store.read()));
      // Held seats need a file that another process has fetched.
      await rescan?.();
    };
    if (!closed.aborted)
      this.#timer = runtime.setTimer(refreshTiming.checkMs, () => void check().catch(() => {}), { keepAlive: false });
  }

  #begin(due: readonly StoredRecord[]): void {
    if (due.length === 0 || this.#flight?.pending.size) return;
    const pending = new Set(due.map(({ licenseId }) => licenseId));
    const results = due.map((one) => this.#parts.refresh(one).finally(() => pending.delete(one.licenseId)));
    this.#flight = { beganMs: this.#parts.runtime.monotonic(), pending, done: Promise.allSettled(results) };
  }

  async #wait(signal: AbortSignal | undefined): Promise<void> {
    if (!this.#flight?.pending.size) return;
    const { beganMs, pending, done } = this.#flight;
    const { runtime, store, problems, url } = this.#parts;
    // A source reports a signal of the wrong type.
    const abort = signal instanceof AbortSignal ? signal : undefined;
    abort?.throwIfAborted();
    await new Promise<void>((resolve) => {
      const end = (): void => {
        timer.cancel();
        abort?.removeEventListener('abort', end);
        resolve();
      };
      const timer = runtime.setTimer(beganMs + refreshTiming.waitMs - runtime.monotonic(), end);
      abort?.addEventListener('abort', end);
      void done.then(end);
    });
    abort?.throwIfAborted();
    for (const id of pending) {
      problems.set(id, unavailable(url, `it has not answered within ${refreshTiming.waitMs / 1000} s`));
      await store.pause(id);
    }
  }
}
