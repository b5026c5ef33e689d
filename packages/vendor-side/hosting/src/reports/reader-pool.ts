import { LicError, type Runtime, type Timer } from '@lic/interfaces';
import type { UsageReader } from '@lic/usage';
import type { ReportLimits } from './report-limits.ts';

/** A process that sums up usage records. */
export interface ReportProcess {
  /** Whether it has ended, or was told to. */
  readonly isOver: boolean;
  /** The reader of the record in a directory. */
  readerOf(directory: string): Required<UsageReader>;
  /** Fails its requests, and resolves once it can write no more files. */
  end(): Promise<void>;
}

/** The place of one process. */
interface Slot {
  /** The customer whose turn it is. */
  user?: object | undefined;
  lastUser?: object;
  process?: ReportProcess;
  idle?: Timer;
}

interface Waiter {
  readonly user: object;
  readonly begin: (slot: Slot) => void;
}

/** Work in one turn. It calls `processOf` when it needs the process, which starts then unless it runs. */
type Work<Result> = (processOf: () => ReportProcess) => Promise<Result>;

/** Lends a few processes to all customers in turns. A customer has one turn at a time, and then waits behind the others. */
export class ReaderPool {
  readonly #runtime: Runtime;
  readonly #start: () => ReportProcess;
  readonly #limits: ReportLimits;
  readonly #slots: readonly Slot[];
  #waiting: Waiter[] = [];

  constructor(runtime: Runtime, start: () => ReportProcess, limits: ReportLimits) {
    this.#runtime = runtime;
    this.#start = start;
    this.#limits = limits;
    this.#slots = Array.from({ length: limits.processesMax }, () => ({}));
  }

  hasTurn(user: object): boolean {
    return this.#slots.some((slot) => slot.user === user);
  }

  /** Runs `work` in a turn of `user`. The signal ends the wait, or the process during the turn. Throws `BUSY`. */
  async run<Result>(user: object, signal: AbortSignal, work: Work<Result>): Promise<Result> {
    const slot = await this.#turn(user, signal);
    let ending: Promise<void> | undefined;
    const interrupt = (): void => {
      ending = slot.process?.end();
    };
    signal.addEventListener('abort', interrupt);
    try {
      return await work(() => {
        signal.throwIfAborted();
        if (slot.process === undefined || slot.process.isOver) slot.process = this.#start();
        return slot.process;
      });
    } catch (error) {
      // The failure of a process that was ended is only a consequence.
      signal.throwIfAborted();
      throw error;
    } finally {
      signal.removeEventListener('abort', interrupt);
      await ending;
      this.#release(slot, user);
    }
  }

  /** Ends the processes. All turns must be over. */
  async close(): Promise<void> {
    for (const { idle } of this.#slots) idle?.cancel();
    await Promise.all(this.#slots.map(async ({ process }) => process?.end()));
  }

  #turn(user: object, signal: AbortSignal): Promise<Slot> {
    signal.throwIfAborted();
    const { pendingMax, waitMsMax } = this.#limits;
    const pending = [...this.#slots, ...this.#waiting].filter((one) => one.user === user).length;
    if (pending >= pendingMax) throw busy(`${pendingMax} reports are already running or queued.`);
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        this.#waiting = this.#waiting.filter((other) => other !== waiter);
        overdue.cancel();
        signal.removeEventListener('abort', onAbort);
      };
      const fail = (error: Error): void => {
        leave();
        reject(error);
      };
      const begin = (slot: Slot): void => {
        leave();
        resolve(slot);
      };
      const waiter = { user, begin };
      const onAbort = (): void =>
        fail(new LicError('NOT_READY', 'The report was cancelled. Try again.', { retryable: true }));
      const overdue = this.#runtime.setTimer(waitMsMax, () =>
        fail(busy(`The report timed out after waiting ${waitMsMax / 1_000} s for other reports.`)),
      );
      signal.addEventListener('abort', onAbort);
      this.#waiting.push(waiter);
      this.#beginTurns();
    });
  }

  #release(slot: Slot, user: object): void {
    slot.user = undefined;
    slot.lastUser = user;
    slot.idle = this.#runtime.setTimer(this.#limits.idleMs, () => void slot.process?.end(), { keepAlive: false });
    const own = this.#waiting.filter((waiter) => waiter.user === user);
    this.#waiting = [...this.#waiting.filter((waiter) => waiter.user !== user), ...own];
    this.#beginTurns();
  }

  #beginTurns(): void {
    for (const { user, begin } of this.#waiting) {
      const free = this.#slots.filter((slot) => slot.user === undefined);
      // The customer's last process may still have the table whose next page is wanted.
      const slot = free.find(({ lastUser }) => lastUser === user) ?? free[0];
      if (slot === undefined) return;
      if (this.hasTurn(user)) continue;
      slot.user = user;
      slot.idle?.cancel();
      begin(slot);
    }
  }
}

function busy(why: string): LicError {
  return new LicError('BUSY', `${why} Try again later.`, { retryable: true });
}
