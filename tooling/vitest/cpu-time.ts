// Records the CPU time of each test and each file for `time-reporter.ts`. A busy machine changes it far less than it
// changes the duration.
import { readFileSync } from 'node:fs';
import { afterAll, aroundEach } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** The CPU time of a test with its hooks, or of a file with its imports. It includes child processes on Linux. */
    cpuMs?: number;
  }
}

/** Linux reports CPU time in hundredths of a second. */
const tickMs = 10;

/** The CPU time of the child processes that have exited: `cutime` and `cstime` in proc(5). */
function childrenCpuMs(): number {
  if (process.platform !== 'linux') return 0;
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(13, 15);
  return (Number(user) + Number(system)) * tickMs;
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000 + childrenCpuMs();
}

// Vitest runs this module again before each test file.
const atFileStartMs = cpuMs();

aroundEach(async (runTest, { task }) => {
  const atStartMs = cpuMs();
  await runTest();
  // Concurrent tests share the process, so each would be charged for the others.
  if (task.concurrent !== true) task.meta.cpuMs = cpuMs() - atStartMs;
});

// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the wanted fixtures from this pattern.
afterAll(({}, file) => {
  file.meta.cpuMs = cpuMs() - atFileStartMs;
});
