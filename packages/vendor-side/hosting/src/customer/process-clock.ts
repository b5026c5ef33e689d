import { errorMessage, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { dayMs } from '@lic/interfaces/internal';
import { SerialQueue } from '@lic/runtime/internal/async';
import { acceptClock, type ClockDecision, clockAtStart, decideClock } from '@lic/server-app/internal';
import * as z from 'zod';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { readDocument, writeDocument } from './json-document.ts';

type MarkStorage = Pick<HostingStorage, 'read' | 'write' | 'lossNoticedAtMs' | 'sharing'>;

interface ProcessClockOptions {
  /** The machine's own clocks. */
  readonly runtime: Runtime;
  readonly logger: Logger;
}

const markDocument = 'time';
const markSchema = z.object({
  licenseTimeMs: z.number().min(0),
  /** The storage's last loss, and the mark that the process found when it noticed that loss. */
  loss: z.object({ noticedAtMs: z.number(), markMs: z.number() }).optional(),
});
type Mark = z.infer<typeof markSchema>;
/** How often the mark is stored, ms. This is far below the step that rule T2 takes for a leap. */
const markEveryMs = 60_000;
/** A restore explains a step of the clock up to this size. A larger one is more likely a new machine's wrong clock. */
const backupAgeMsMax = 31 * dayMs;

/**
 * The license time of a hosting process. It applies guarantee T2 No leaps once for all customers, against a mark in the
 * storage: the log of a customer that has slept for days can't tell those days from a leap of the clock.
 */
export class ProcessClock {
  /** The machine's runtime, but its `now` is license time, which never runs back. */
  readonly runtime: Runtime;
  /**
   * The mark at the start that noticed the storage's last loss; 0 if there was none. The storage dates a loss by the
   * machine's clock, which may be behind license time.
   */
  readonly markAtLossMs: number;
  readonly #storage: MarkStorage;
  readonly #options: ProcessClockOptions;
  /** The license time at the start. */
  #markMs: number;
  #state = clockAtStart;
  #isLeapLogged = false;
  #timer: Timer | undefined;
  readonly #writes = new SerialQueue();

  private constructor(storage: MarkStorage, options: ProcessClockOptions, mark: Mark | undefined) {
    const { runtime } = options;
    this.#storage = storage;
    this.#options = options;
    this.#markMs = startTimeMs(mark, storage.lossNoticedAtMs, runtime.now());
    this.markAtLossMs =
      mark?.loss?.noticedAtMs === storage.lossNoticedAtMs ? mark.loss.markMs : (mark?.licenseTimeMs ?? 0);
    this.runtime = withNow(runtime, () => this.#decide().stampMs);
  }

  /** Reads the mark, and stores it from now on. Without a readable mark, the machine's clock counts. */
  static async open(storage: MarkStorage, options: ProcessClockOptions): Promise<ProcessClock> {
    const mark = await readDocument(storage, markDocument, markSchema);
    const clock = new ProcessClock(storage, options, mark);
    await clock.#keepMark();
    return clock;
  }

  /** How far the machine's clock is ahead of license time, while that step is too large to be applied; else null. */
  get pendingLeapMs(): number | null {
    return this.#decide().pendingLeapMs;
  }

  /** An operator accepts the leap. Resolves once that is stored. */
  accept(): Promise<void> {
    this.#decide();
    this.#state = acceptClock(this.#state, this.#options.runtime.monotonic());
    return this.#store();
  }

  /**
   * An operator states that the machine's clock is right, even if it is behind license time. A customer whose log has
   * a later time keeps that time until it is corrected too. Resolves once the mark is stored.
   */
  reset(): Promise<void> {
    this.#markMs = this.#options.runtime.now();
    this.#state = clockAtStart;
    return this.#store();
  }

  /** Stores the mark for the last time. Never rejects. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#storeOrWarn();
  }

  #decide(): ClockDecision {
    const { runtime } = this.#options;
    const decision = decideClock(this.#state, {
      monotonicMs: runtime.monotonic(),
      clocksMs: [runtime.now()],
      members: 1,
      licenseTimeMs: this.#markMs,
    });
    this.#state = decision.state;
    return decision;
  }

  #keepMark(): Promise<void> {
    const { runtime, logger } = this.#options;
    const leapMs = this.pendingLeapMs;
    if (leapMs !== null && !this.#isLeapLogged)
      logger.warn('license time would jump forward; waiting until the clock has been stable for ten minutes', {
        leapMs,
      });
    this.#isLeapLogged = leapMs !== null;
    this.#timer = runtime.setTimer(markEveryMs, () => void this.#keepMark(), { keepAlive: false });
    return this.#storeOrWarn();
  }

  /** An old mark only makes the next start more careful, so a full disk stops nobody. */
  async #storeOrWarn(): Promise<void> {
    // Other processes start from the mark, so one whose clock is in doubt leaves it alone.
    if (this.#storage.sharing?.isReady === false) return;
    await this.#store().catch((error: unknown) =>
      this.#options.logger.warn('could not store the license time checkpoint', { reason: errorMessage(error) }),
    );
  }

  #store(): Promise<void> {
    const loss = { noticedAtMs: this.#storage.lossNoticedAtMs, markMs: this.markAtLossMs };
    const write = () => writeDocument(this.#storage, markDocument, { licenseTimeMs: this.runtime.now(), loss });
    return this.#writes.run(write);
  }
}

/** The license time at a start. A restored mark is as old as its backup, so the time since then is no leap. */
function startTimeMs(mark: Mark | undefined, lossNoticedAtMs: number, nowMs: number): number {
  if (mark === undefined) return nowMs;
  const isRestored = mark.loss !== undefined && mark.loss.noticedAtMs !== lossNoticedAtMs;
  const isAgePlausible = nowMs - mark.licenseTimeMs <= backupAgeMsMax;
  return isRestored && isAgePlausible ? Math.max(nowMs, mark.licenseTimeMs) : mark.licenseTimeMs;
}

/** A runtime with another wall clock. */
export function withNow(runtime: Runtime, now: () => number): Runtime {
  return {
    now,
    monotonic: () => runtime.monotonic(),
    setTimer: (delayMs, callback, timerOptions) => runtime.setTimer(delayMs, callback, timerOptions),
    random: (byteCount) => runtime.random(byteCount),
    hasRealTimers: runtime.hasRealTimers,
  };
}
