import { type License, type SeatTimeline, seatTimelines } from '@lic/core';
import { errorCode, errorMessage, type Logger, type Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { isNearExpiry, keepsFailing, type PullState, pullWaitMs } from './pull-schedule.ts';

/** How often the switch, the license and the clocks are read. */
const pollMs = 5_000;

/** `on`: the server pulls automatically. `manual`: it only knows the way to its vendor. `none`: it does not. */
export type PullMode = 'on' | 'manual' | 'none';

/** The files and the command that a {@link PullLoop} uses. */
export interface Puller {
  mode(): Promise<PullMode>;
  /** Resolves to the message of a pull that has loaded a file. */
  pull(): Promise<string | undefined>;
  /** The count outlasts a restart, and a successful pull by any process resets it. */
  readFailures(): Promise<number>;
  writeFailures(count: number): Promise<void>;
}

/** The parts of a {@link PullLoop}. */
export interface PullLoopParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly puller: Puller;
  /** The active license, and the license time of the last command. */
  readonly inForce: () => { readonly license: Pick<License, 'features'> | null; readonly timeMs: number };
}

/** Pulls a server's license by the schedule, one try at a time, and raises a notice while the tries keep failing. */
export class PullLoop {
  mode: PullMode = 'none';
  readonly #parts: PullLoopParts;
  #state: PullState = { hasTried: false, failures: 0, isNearExpiry: false };
  #wait = { monotonicMs: 0, wallMs: 0, jitter: 0 };
  #isCountSaved = true;
  #lastReason: string | undefined;
  #known: { readonly license: unknown; readonly timelines: readonly SeatTimeline[] } = { license: null, timelines: [] };

  constructor(parts: PullLoopParts) {
    this.#parts = parts;
  }

  notices(): readonly Notice[] {
    const isFailing = this.mode === 'on' && keepsFailing(this.#state);
    return isFailing
      ? [notice('LICENSE_PULL_FAILING', 'The server has repeatedly failed to pull licenses from the vendor.')]
      : [];
  }

  /** Looks now and then periodically. Never rejects. */
  async watch(): Promise<void> {
    const { runtime, logger } = this.#parts;
    const leftMs = await this.#step().catch((error: unknown) => {
      logger.debug('could not read the pull schedule', { reason: errorMessage(error) });
      return pollMs;
    });
    runtime.setTimer(Math.min(leftMs, pollMs), () => void this.watch(), { keepAlive: false });
  }

  /** Returns the time until the next try. It is computed anew each time, since the license and the clock may change. */
  async #step(): Promise<number> {
    const { runtime, logger, puller } = this.#parts;
    const wasOn = this.mode === 'on';
    // While the record is damaged or can't be read, a server that was pulling goes on, and its failures are reported.
    this.mode = await puller.mode().catch((error: unknown) => {
      const reason = errorMessage(error);
      if (reason !== this.#lastReason) logger.warn('could not read the automatic pull setting', { reason });
      this.#lastReason = reason;
      return this.mode;
    });
    if (this.mode !== 'on') return Infinity;
    if (!wasOn) this.#beginWait({ hasTried: false });
    const { failures } = this.#state;
    const saved = this.#isCountSaved ? await puller.readFailures().catch(() => failures) : failures;
    this.#state = { ...this.#state, failures: saved, isNearExpiry: this.#isNearExpiry() };
    const { monotonicMs, wallMs, jitter } = this.#wait;
    // The wall clock may jump back, and the monotonic one stands still while a machine is suspended.
    const leftMs =
      pullWaitMs(this.#state, jitter) - Math.max(runtime.monotonic() - monotonicMs, runtime.now() - wallMs);
    if (leftMs > 0) return Math.ceil(leftMs);
    this.#beginWait({ hasTried: true, failures: await this.#try(saved) });
    return pollMs;
  }

  /** Returns the new count of failures. */
  async #try(failures: number): Promise<number> {
    const { logger, puller } = this.#parts;
    try {
      const message = await puller.pull();
      if (message !== undefined) logger.info('a license was pulled from the vendor', { outcome: message });
      this.#isCountSaved = true;
      return 0;
    } catch (error) {
      logger.warn('a pull from the vendor failed', { code: errorCode(error), reason: errorMessage(error) });
      this.#isCountSaved = await puller.writeFailures(failures + 1).then(
        () => true,
        () => false,
      );
      return failures + 1;
    }
  }

  #beginWait(change: Partial<PullState>): void {
    const { runtime } = this.#parts;
    const [byte = 0] = runtime.random(1);
    this.#state = { ...this.#state, ...change };
    this.#wait = { monotonicMs: runtime.monotonic(), wallMs: runtime.now(), jitter: byte / 255 };
  }

  #isNearExpiry(): boolean {
    const { license, timeMs } = this.#parts.inForce();
    if (license !== this.#known.license)
      this.#known = { license, timelines: seatTimelines([{ id: '', features: license?.features ?? [] }], 0) };
    return isNearExpiry(this.#known.timelines, Math.max(timeMs, this.#parts.runtime.now()));
  }
}
