import type { Runtime, Timer, TimerOptions } from '@lic/interfaces';

/** How a process treats the time in which its own thread was blocked, so that it could read no answer. */
export const blockLimits = {
  /** The lateness of a timer from which the thread counts as blocked. */
  latenessMsMin: 50,
  /** The shortest time between two checks of the thread. The part of a block before the next check is not noticed. */
  checkEveryMs: 100,
  /** The most by which blocks extend a wait, besides the longest one. So an outage fails even in a busy process. */
  extensionMsMax: 60_000,
  /** How many blocks are remembered. Even the shortest ones then reach `extensionMsMax`. */
  blocksMax: 2_048,
} as const;

interface Block {
  readonly fromMs: number;
  untilMs: number;
}

/** The recent times in which a thread was blocked or its process was suspended. All times are monotonic, in ms. */
export class BlockedTime {
  /** The blocks, newest first. */
  readonly #blocks: Block[] = [];

  /**
   * Notes that a timer which was due at `dueMs` has not run before `nowMs`, and returns whether that is a block.
   * Repeated calls for the same timer describe one block.
   */
  noteLateness(dueMs: number, nowMs: number): boolean {
    if (nowMs - dueMs < blockLimits.latenessMsMin) return false;
    const [newest] = this.#blocks;
    if (newest !== undefined && dueMs < newest.untilMs) newest.untilMs = nowMs;
    else this.#blocks.unshift({ fromMs: dueMs, untilMs: nowMs });
    if (this.#blocks.length > blockLimits.blocksMax) this.#blocks.pop();
    return true;
  }

  /** How long the thread has been blocked since `sinceMs`, in total and at a stretch. */
  since(sinceMs: number): { readonly totalMs: number; readonly longestMs: number } {
    let totalMs = 0;
    let longestMs = 0;
    for (const { fromMs, untilMs } of this.#blocks) {
      if (untilMs <= sinceMs) break;
      const lengthMs = untilMs - Math.max(fromMs, sinceMs);
      totalMs += lengthMs;
      longestMs = Math.max(longestMs, lengthMs);
    }
    return { totalMs, longestMs };
  }

  /** The start of a wait, moved forward by the blocks since then. A timeout that counts from there leaves them out. */
  shift(startMs: number): number {
    if (!Number.isFinite(startMs)) return startMs;
    const { totalMs, longestMs } = this.since(startMs);
    return startMs + Math.min(totalMs, longestMs + blockLimits.extensionMsMax);
  }

  /** The sentences of {@link blockAdvice} for a wait that has failed. */
  advice(startMs: number, nowMs: number): string {
    return blockAdvice(this.since(startMs).totalMs, nowMs - startMs);
  }
}

/** A long timeout checks its thread only this many times, because thousands of connections may wait simultaneously. */
const checksMax = 20;

/** A timeout for an answer, which leaves out the time in which this thread was blocked. */
export interface AnswerTimeout extends Timer {
  /** How long it has waited so far without that time, ms. */
  waitedMs(): number;
}

/** Starts an {@link AnswerTimeout}. Its callback gets the sentences of {@link blockAdvice}. */
export function setAnswerTimeout(
  runtime: Pick<Runtime, 'setTimer' | 'monotonic'>,
  timeoutMs: number,
  onTimeout: (advice: string) => void,
  options?: TimerOptions,
): AnswerTimeout {
  const blocked = new BlockedTime();
  const startMs = runtime.monotonic();
  const checkEveryMs = Math.max(blockLimits.checkEveryMs, timeoutMs / checksMax);
  let dueMs: number;
  let timer: Timer;
  const waitedMs = (): number => {
    const nowMs = runtime.monotonic();
    blocked.noteLateness(dueMs, nowMs);
    return nowMs - blocked.shift(startMs);
  };
  const checkAfter = (delayMs: number): void => {
    dueMs = runtime.monotonic() + delayMs;
    timer = runtime.setTimer(delayMs, check, options);
  };
  const expire = (): void => onTimeout(blocked.advice(startMs, runtime.monotonic()));
  const check = (): void => {
    const isLate = blocked.noteLateness(dueMs, runtime.monotonic());
    const leftMs = timeoutMs - waitedMs();
    if (leftMs >= 1) checkAfter(Math.min(leftMs, checkEveryMs));
    // After a block, the answer may already be in the socket.
    else if (isLate) timer = runtime.setTimer(1, expire, options);
    else expire();
  };
  checkAfter(Math.min(timeoutMs, checkEveryMs));
  return { waitedMs, cancel: () => timer.cancel() };
}

/** The sentences that begin the message of a timeout if the thread was blocked for most of the wait, or else nothing. */
export function blockAdvice(blockedMs: number, waitedMs: number): string {
  if (blockedMs < Math.max(1_000, waitedMs / 2)) return '';
  return (
    `This program's thread was blocked or suspended for ${Math.round(blockedMs / 1000)} s of ` +
    `${Math.round(waitedMs / 1000)} s, and could not read responses. Use a worker thread for long tasks. `
  );
}
