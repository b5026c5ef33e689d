import { readdirSync, readFileSync } from 'node:fs';

/** For how long the machine has held up the parties of a call, ms. */
export interface Stall {
  /** The longest time that one of the driver's threads has waited for a CPU. Only Linux reports it. */
  readonly driverMs: number;
  /** The time by which this process, which has the gates and the fake servers, was late. */
  readonly suiteMs: number;
}

const tickMs = 25;
/** Timers are this late even on an idle machine. */
const usualDelayMs = 5;
/** A thread's figure vanishes with the thread, so it is not enough to read it at the end. */
const sampleEveryMs = 250;

/** Measures a {@link Stall} of the driver with this process id, until the returned function is called. */
export function watchStall(pid: number | undefined): () => Stall {
  const before = cpuWaitsOf(pid);
  let driverMs = 0;
  let suiteMs = 0;
  let tickedAtMs = performance.now();
  const tick = (): void => {
    const nowMs = performance.now();
    suiteMs += Math.max(0, nowMs - tickedAtMs - tickMs - usualDelayMs);
    tickedAtMs = nowMs;
  };
  const sample = (): void => {
    for (const [thread, waitedMs] of cpuWaitsOf(pid))
      driverMs = Math.max(driverMs, waitedMs - (before.get(thread) ?? 0));
  };
  const timers = [setInterval(tick, tickMs), setInterval(sample, sampleEveryMs)];
  return () => {
    for (const timer of timers) clearInterval(timer);
    tick();
    sample();
    return { driverMs: Math.round(driverMs), suiteMs: Math.round(suiteMs) };
  };
}

/** The time that each thread of a process has spent in the kernel's run queue, ms. */
function cpuWaitsOf(pid: number | undefined): Map<string, number> {
  const waits = new Map<string, number>();
  for (const thread of ifPresent(() => readdirSync(`/proc/${pid}/task`)) ?? []) {
    const waitedNs = ifPresent(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'))?.split(' ')[1];
    if (waitedNs !== undefined) waits.set(thread, Number(waitedNs) / 1e6);
  }
  return waits;
}

/** A thread may end at any time, and other systems have no `/proc`. */
function ifPresent<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
