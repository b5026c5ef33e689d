import type { Logger, Runtime, Timer } from '@lic/interfaces';
import { silentLogger } from '@lic/interfaces';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { createVirtualWorld, type VirtualRuntime, type VirtualWorld } from '@lic/testkit';
import { tracingLogger } from '../../cluster/tracing-logger.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;

/** Every timer that an episode has left behind is due within this time, such as the one that signs usage records. */
const aftermathMs = 15 * minuteMs;
/** The time that processes get after a skip, to handle the timers that it has made due. */
const catchUpMs = 3_000;

/** The virtual time of a month, and its trace. */
export class Timeline {
  readonly world: VirtualWorld;
  /** The logger for all processes. It writes into the trace. */
  readonly logger: Logger;
  /** The sum of all skips. */
  skippedMs = 0;
  readonly #trace: ((line: string) => void) | undefined;

  constructor(seed: number, trace: ((line: string) => void) | undefined) {
    this.world = createVirtualWorld({ seed });
    this.#trace = trace;
    this.logger = trace === undefined ? silentLogger : tracingLogger((line) => this.note(`    ${line}`));
  }

  /** The true time, UTC ms. */
  get nowMs(): number {
    return virtualEpochMs + this.world.nowMs;
  }

  /** Puts the present time before a line. */
  dated(line: string): string {
    return `${new Date(this.nowMs).toISOString().slice(5, 23)} ${line}`;
  }

  note(line: string): void {
    this.#trace?.(this.dated(line));
  }

  pass(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.schedule(ms, resolve));
  }

  /** Moves all clocks to `untilMs` together. The processes do nothing meanwhile, so none of them sends a request. */
  async skip(untilMs: number, processes: readonly VirtualRuntime[]): Promise<void> {
    // With one step, the evening's last timers would fire in the morning, and give the log a fresh entry.
    for (const endMs of [this.nowMs + aftermathMs, untilMs]) {
      const running = processes.filter(({ isPaused }) => !isPaused);
      const stepMs = Math.max(0, endMs - this.nowMs);
      for (const runtime of running) runtime.pause();
      await this.pass(stepMs);
      this.skippedMs += stepMs;
      for (const runtime of running) runtime.resume();
      await this.pass(catchUpMs);
    }
  }

  /** Runs virtual time until the story has ended. */
  async play(story: () => Promise<void>): Promise<void> {
    let hasEnded = false;
    const onEnd = (): void => {
      hasEnded = true;
    };
    const playing = story();
    playing.then(onEnd, onEnd);
    if (!(await this.world.run({ until: () => hasEnded, eventsMax: 3_000_000 }))) throw new Error('The story hangs.');
    await playing;
  }
}

/** A runtime whose monotonic clock and timers leave out `stoppedMs()`, as those of a laptop leave out its sleep. */
export function withStops(runtime: Runtime, stoppedMs: () => number): Runtime {
  const monotonic = (): number => runtime.monotonic() - stoppedMs();
  function setTimer(delayMs: number, callback: () => void): Timer {
    const dueMs = monotonic() + delayMs;
    const fire = (): void => {
      const leftMs = dueMs - monotonic();
      if (leftMs > 0) timer = runtime.setTimer(Math.max(leftMs, 0.001), fire);
      else callback();
    };
    let timer = runtime.setTimer(delayMs, fire);
    return { cancel: () => timer.cancel() };
  }
  return { ...runtime, monotonic, setTimer };
}
