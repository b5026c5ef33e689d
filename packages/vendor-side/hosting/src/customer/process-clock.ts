import { errorMessage, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import {
  acceptClock,
  afterReset,
  afterStamp,
  type ClockDecision,
  clockAtStart,
  decideClock,
  type TimeGap,
} from '@lic/server-app/internal';
import * as z from 'zod';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { readDocument, writeDocument } from './json-document.ts';
import { asFinal, gapsSchema, gapsUntil, lengthOf, provisionalGaps, withGap } from './time-gaps.ts';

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
  gaps: gapsSchema.optional(),
});
type Mark = z.infer<typeof markSchema>;
/** How often the mark is stored, ms. This is far below the step that rule T2 takes for a leap. */
const markEveryMs = 60_000;

/**
 * The license time of a hosting process. It applies guarantee T2 No leaps once for all customers, against a mark in the
 * storage: the log of a customer that has slept for days can't tell those days from a leap of the clock.
 */
export class ProcessClock {
  /** The machine's runtime, but its `now` is license time, which runs back only to undo a step. */
  readonly runtime: Runtime;
  /**
   * The mark at the start that noticed the storage's last loss; 0 if there was none. The storage dates a loss by the
   * machine's clock, which may be behind license time.
   */
  readonly markAtLossMs: number;
  readonly #storage: MarkStorage;
  readonly #options: ProcessClockOptions;
  /** The license time at the start, or after it was last set back. */
  #markMs: number;
  #gaps: readonly TimeGap[];
  /** License time at the last decision. */
  #last: { readonly ms: number; readonly monotonicMs: number };
  #state = clockAtStart;
  #warning: string | undefined;
  #timer: Timer | undefined;
  readonly #writes = new SerialQueue();

  private constructor(storage: MarkStorage, options: ProcessClockOptions, mark: Mark | undefined) {
    const { runtime } = options;
    this.#storage = storage;
    this.#options = options;
    this.#markMs = mark?.licenseTimeMs ?? runtime.now();
    this.#gaps = mark?.gaps ?? [];
    this.#last = { ms: this.#markMs, monotonicMs: runtime.monotonic() };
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

  /** How far the machine's clock is behind license time, if that is more than 60 s; else null. */
  get behindMs(): number | null {
    return this.#decide().behindMs;
  }

  /** The process's downtimes and the steps of its clock, for the customers that have slept through them. */
  gaps(): readonly TimeGap[] {
    const { stampMs } = this.#decide();
    const provisional = provisionalGaps(this.#gaps, stampMs);
    return this.#gaps.map((gap) => (provisional.includes(gap) ? gap : asFinal(gap)));
  }

  /** An operator accepts the leap. Resolves once that is stored. */
  accept(): Promise<void> {
    this.#decide();
    this.#state = acceptClock(this.#state, this.#options.runtime.monotonic());
    this.#gaps = this.#gaps.map(asFinal);
    this.#decide('accepted');
    return this.#store();
  }

  /**
   * An operator states that the machine's clock is right, even if it is behind license time. A customer whose log has
   * a later time keeps that time until it is corrected too. Resolves once the mark is stored.
   */
  reset(): Promise<void> {
    this.#setBack(this.#options.runtime.now());
    return this.#store();
  }

  /** Stores the mark for the last time. Never rejects. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#storeOrWarn();
  }

  #decide(reason?: 'accepted'): ClockDecision {
    const { runtime, logger } = this.#options;
    const monotonicMs = runtime.monotonic();
    const nowMs = runtime.now();
    const step = reason ?? (this.#state.start === 'over' ? 'agreed' : 'start');
    const readings = { monotonicMs, clocksMs: [nowMs], members: 1, licenseTimeMs: this.#markMs, canUndo: true };
    const decision = decideClock(this.#state, readings);
    const { stampMs, behindMs } = decision;
    this.#state = afterStamp(decision, monotonicMs);
    const fromMs = this.#last.ms + monotonicMs - this.#last.monotonicMs;
    this.#gaps = withGap(this.#gaps, { fromMs, toMs: stampMs, step });
    this.#last = { ms: stampMs, monotonicMs };
    if (behindMs === null) return decision;

    const undoableMs = provisionalGaps(this.#gaps, stampMs).reduce((sum, gap) => sum + lengthOf(gap), 0);
    if (undoableMs === 0) return decision;
    logger.warn('the clock has returned, so the step of license time is undone', { behindMs });
    this.#setBack(Math.max(nowMs, stampMs - undoableMs));
    void this.#storeOrWarn();
    return this.#decide();
  }

  #setBack(toMs: number): void {
    this.#markMs = toMs;
    this.#state = afterReset(this.#state);
    this.#gaps = gapsUntil(this.#gaps, Math.floor(toMs));
    this.#last = { ms: toMs, monotonicMs: this.#options.runtime.monotonic() };
  }

  #keepMark(): Promise<void> {
    const { runtime, logger } = this.#options;
    const decision = this.#decide();
    const { pendingLeapMs: leapMs, behindMs } = decision;
    const warning = warningOf(decision);
    if (warning !== undefined && warning !== this.#warning) logger.warn(warning, { leapMs, behindMs });
    this.#warning = warning;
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
    const write = () =>
      writeDocument(this.#storage, markDocument, { licenseTimeMs: this.runtime.now(), loss, gaps: this.#gaps });
    return this.#writes.run(write);
  }
}

function warningOf({ pendingLeapMs, isRefused, behindMs }: ClockDecision): string | undefined {
  if (isRefused) return 'the clock is more than 35 days ahead of license time; waiting for `lic hosting time accept`';
  if (pendingLeapMs !== null)
    return 'license time would jump forward; waiting until the clock has been stable for ten minutes';
  return behindMs === null ? undefined : 'the clock is behind license time; see `lic hosting time`';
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
