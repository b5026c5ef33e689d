/** Measures the longest time for which the event loop is blocked. */
export class BlockingTime {
  longestMs = 0;
  #sinceMs = performance.now();

  async pause(): Promise<void> {
    this.end();
    await new Promise((resolve) => setImmediate(resolve));
    this.#sinceMs = performance.now();
  }

  /** Ends the last interval, and returns the longest one. */
  end(): number {
    this.longestMs = Math.max(this.longestMs, performance.now() - this.#sinceMs);
    return this.longestMs;
  }
}

/** The duration of `run` in milliseconds. */
export function durationOf(run: () => void): number {
  const beganMs = performance.now();
  run();
  return performance.now() - beganMs;
}

/** The longest time for which the event loop is blocked until `work` has ended, in milliseconds. */
export async function longestBlockOf(work: () => Promise<void>): Promise<number> {
  let longestMs = 0;
  let lastMs = performance.now();
  const look = (): void => {
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  };
  const timer = setInterval(look, 1);
  await work().finally(() => clearInterval(timer));
  look();
  return longestMs;
}
