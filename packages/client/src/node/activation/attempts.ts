import { join } from 'node:path';
import { errorCode, errorMessage, type Runtime } from '@lic/interfaces';
import { hourMs } from '@lic/runtime/internal/durations';
import { thisMachine } from '../this-machine.ts';
import { type ActivationRecord, fieldsIn } from './record.ts';
import { type RecordStore, textOf } from './record-store.ts';

/** How long another process's request counts as running, ms. A request takes at most 30 s. */
const runningMsMax = 40_000;

/** How long a request may be unanswered before it counts as a problem, ms. */
const unansweredMsMax = 5000;

/** The longest pause of a hosted record, ms. That of a desktop's record is an hour. */
export const hostedPauseMsMax = 300_000;

/** What identifies the record of a desktop's or a hosted activation. */
type Refreshed = Pick<ActivationRecord, 'licenseId' | 'issuedAtMs'>;

const finalRefusals = new Set(['SALE_ENDED', 'MACHINE_RELEASED', 'LICENSE_KEY_UNKNOWN']);

/** Whether an error says that going online does not help an activation. */
export const isFinalRefusal = (error: unknown): boolean => finalRefusals.has(errorCode(error));

/** A user's last attempt to refresh an activation (clients/README.md, The last attempt). */
export interface Attempt {
  readonly atMs?: number | undefined;
  readonly pauseMs?: number | undefined;
  readonly issuedAtMs?: number | undefined;
  readonly processId?: string | undefined;
  readonly code?: string | undefined;
  readonly message?: string | undefined;
  readonly refusal?: string | undefined;
}

/** Whether a client can have written this `pauseMs`. */
const isPause = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= hourMs;

/** Reads an attempt, without the fields that concern an earlier record. A damaged one counts as none. */
function parseAttempt(text: string, record: Refreshed): Attempt {
  const fields = fieldsIn(text);
  const { atMs, issuedAtMs } = fields;
  const storedMs = fields['pauseMs'] ?? 0;
  if (typeof atMs !== 'number' || !isPause(storedMs)) return {};
  const pauseMs = storedMs === 0 ? undefined : storedMs;
  if (issuedAtMs !== record.issuedAtMs) return { atMs, pauseMs };
  const texts = ['processId', 'code', 'message', 'refusal'].filter((name) => typeof fields[name] === 'string');
  return { ...Object.fromEntries(texts.map((name) => [name, fields[name]])), atMs, pauseMs, issuedAtMs };
}

/** Keeps the last attempt of each activation in the user's directory, or else in memory. */
export class Attempts {
  readonly #store: RecordStore;
  readonly #keyId: string;
  readonly #runtime: Runtime;
  readonly #unwritten = new Map<string, string>();

  /** `keyId` keeps apart the attempts of products that trust different keys, and so may ask different services. */
  constructor(store: RecordStore, keyId: string, runtime: Runtime) {
    this.#store = store;
    this.#keyId = keyId;
    this.#runtime = runtime;
  }

  async read(record: Refreshed): Promise<Attempt> {
    const path = this.#pathOf(record);
    return this.#parse(this.#unwritten.get(record.licenseId) ?? (path ? await textOf(path) : ''), record);
  }

  /** Whether an attempt has begun within the last `ms`. A time in the future does not count. */
  isWithin({ atMs = Infinity }: Attempt, ms: number): boolean {
    const nowMs = this.#runtime.now();
    return atMs <= nowMs && nowMs < atMs + ms;
  }

  /** Whether no denial, and no failure of hosted seats, may cause a request now. */
  isPaused(attempt: Attempt): boolean {
    return this.isWithin(attempt, attempt.pauseMs ?? 0);
  }

  /** The `problem` of an activation with this last attempt. */
  problemOf(attempt: Attempt): string | undefined {
    const isUnanswered = attempt.issuedAtMs !== undefined && !this.isWithin(attempt, unansweredMsMax);
    return attempt.code ?? (isUnanswered ? 'ACTIVATION_UNAVAILABLE' : attempt.refusal);
  }

  isRunning(attempt: Attempt): boolean {
    const { processId } = attempt;
    return processId !== undefined && this.isWithin(attempt, runningMsMax) && !thisMachine.hasEnded(processId);
  }

  /**
   * Makes the next request this process's own, if `isFree` holds for the last attempt under the file's lock. The pause
   * stays, unless `pauseAfter` chooses the next one.
   */
  claim(
    record: Refreshed,
    atMs: number,
    isFree: (last: Attempt) => boolean,
    pauseAfter = (last: Attempt): number | undefined => last.pauseMs,
  ): Promise<boolean> {
    const own = { atMs, issuedAtMs: record.issuedAtMs, processId: thisMachine.processId() };
    return this.#update(record, (last) =>
      isFree(last) ? { ...own, pauseMs: pauseAfter(last), refusal: last.refusal } : undefined,
    );
  }

  /** Records how a request has ended. `changed` is a success that also ends the pause. An error may set a shorter one. */
  async end(
    record: Refreshed,
    atMs: number,
    result: 'refreshed' | 'changed' | 'cutShort' | { error: unknown; pauseMsMax?: number | undefined },
  ): Promise<void> {
    await this.#update(record, ({ refusal, pauseMs }) => {
      if (result === 'changed') return { atMs };
      if (result === 'refreshed') return { atMs, pauseMs };
      const unanswered = { atMs, pauseMs, issuedAtMs: record.issuedAtMs, refusal };
      if (result === 'cutShort') return unanswered;
      const [code, message] = [errorCode(result.error), errorMessage(result.error)];
      const { pauseMsMax } = result;
      return {
        ...unanswered,
        pauseMs: pauseMsMax === undefined ? pauseMs : Math.min(pauseMs ?? Infinity, pauseMsMax),
        code,
        message,
        ...(isFinalRefusal(result.error) && { refusal: code }),
      };
    });
  }

  /** Drops a pause that does not count, or else the next request would start it again. */
  #parse(text: string, record: Refreshed): Attempt {
    const attempt = parseAttempt(text, record);
    const isHosted = 'addresses' in record;
    const isKept = isHosted
      ? this.isWithin(attempt, hourMs) && (attempt.pauseMs ?? 0) <= hostedPauseMsMax
      : this.isWithin(attempt, Infinity);
    return isKept ? attempt : { ...attempt, pauseMs: undefined };
  }

  /** Replaces the attempt, unless `change` returns none. Returns whether it did. */
  async #update(record: Refreshed, change: (last: Attempt) => Attempt | undefined): Promise<boolean> {
    const path = this.#pathOf(record);
    const declined = new Error('declined');
    const next = (text = ''): string => {
      const attempt = change(this.#parse(text, record));
      if (attempt === undefined) throw declined;
      return JSON.stringify(attempt);
    };
    try {
      if (path === undefined) throw new Error('the user has no home directory');
      await this.#store.sharedFile(path).update(async (text) => next(text));
      this.#unwritten.delete(record.licenseId);
    } catch (error) {
      if (error === declined) this.#unwritten.delete(record.licenseId);
      const attempt = error === declined ? undefined : change(await this.read(record));
      if (attempt === undefined) return false;
      this.#unwritten.set(record.licenseId, JSON.stringify(attempt));
    }
    return true;
  }

  #pathOf({ licenseId }: Refreshed): string | undefined {
    const { userDirectory } = this.#store;
    return userDirectory && join(userDirectory, `activated-${licenseId}.${this.#keyId}.attempt`);
  }
}
