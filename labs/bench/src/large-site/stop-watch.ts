/**
 * Preloaded into a server (`node --import`). Appends each stop of its event loop to the file `LIC_BENCH_STOPS`, as a
 * line of milliseconds. It counts CPU time, so other load on the machine does not count.
 */
import { appendFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const tickMs = 10;
const file = process.env.LIC_BENCH_STOPS;
// The server's child processes inherit its environment.
delete process.env.LIC_BENCH_STOPS;

const node: NodeJS.Process & { threadCpuUsage?(): NodeJS.CpuUsage } = process;

/** Older versions of Node can't tell the main thread from those of the garbage collector and the thread pool. */
function usedMs(): number {
  const { user, system } = node.threadCpuUsage?.() ?? node.cpuUsage();
  return (user + system) / 1_000;
}

if (file !== undefined && isMainThread) {
  let beforeMs = usedMs();
  setInterval(() => {
    const nowMs = usedMs();
    if (nowMs - beforeMs > tickMs) appendFileSync(file, `${Math.round(nowMs - beforeMs)}\n`);
    beforeMs = nowMs;
  }, tickMs).unref();
}
