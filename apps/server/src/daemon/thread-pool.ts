// Node runs file calls and name lookups in one pool of threads, which the Raft log needs too. A call that hangs keeps
// its thread and can't be cancelled. So each other user of the pool makes one call at a time: the usage record, the
// license files, a reread, the view of the site, and the metrics. libuv gives name lookups at most half of the pool.

import { exitWithoutThreads } from '@lic/common/src/output/background-output.ts';
import type { Runtime } from '@lic/interfaces';
import { runtime as systemRuntime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';

/** Enough for the log while all other users hang. Node's default is 4. */
const poolThreads = 16;
/** How long an exit waits for calls in the pool. */
const exitWaitMs = 3_000;
const pollMs = 10;

/** Works only before the first use of the pool. */
export function enlargeThreadPool(): void {
  process.env['UV_THREADPOOL_SIZE'] ??= String(poolThreads);
}

/** Exits with this code once the pool is idle, or by a signal if a call hangs. */
export async function exitSoon(code: number, runtime: Runtime): Promise<never> {
  const untilMs = runtime.monotonic() + exitWaitMs;
  while (isPoolBusy() && runtime.monotonic() < untilMs) await sleep(runtime, pollMs);
  return exitNow(code);
}

/** Exits without running the event loop again: with this code, or by a signal if a call in the pool might hang. */
export function exitNow(code: number): never {
  if (isPoolBusy()) systemRuntime.onExit?.(() => exitWithoutThreads(code));
  return process.exit(code);
}

function isPoolBusy(): boolean {
  return process.getActiveResourcesInfo().some((name) => /^(FSReq|CloseReq|GetAddrInfoReq)/.test(name));
}
