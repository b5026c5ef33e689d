// A job's SIGCONT wakes `lic book` and the `lic run` inside it simultaneously. If `lic run` asked first, it would take
// other seats than those booked for it. So `lic book` leaves a mark until the servers have its new request.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';

/** How long `lic run` waits for a mark to go. A `lic book` that was killed never removes its mark. */
export const rebookingMsMax = 10_000;
const pollMs = 50;

/** Tells the programs of a job that its booking has been returned, and not yet requested again. */
export interface RebookingMark {
  set(): void;
  clear(): void;
}

/** Not in `TMPDIR`, which a job's script may change. */
function marksOf(key: string): string {
  return join('/tmp', `lic-rebooking-${createHash('sha256').update(`rebooking ${key}`).digest('hex').slice(0, 32)}`);
}

/** Nested commands book under one key, so each process has its own mark. */
export function rebookingMark(key: string, pid: number): RebookingMark {
  const marks = marksOf(key);
  const own = join(marks, String(pid));
  return {
    set() {
      try {
        mkdirSync(own, { recursive: true, mode: 0o700 });
      } catch {
        // The job is resumed without a mark too, only the order of its requests is then open.
      }
    },
    clear() {
      try {
        rmdirSync(own);
        rmdirSync(marks);
      } catch {
        // The mark was not set, or another command still has one.
      }
    },
  };
}

/** Waits until no booking under the key has a mark. Rejects with the signal's reason. */
export async function untilRebooked(key: string, runtime: Runtime, signal: AbortSignal): Promise<void> {
  const marks = marksOf(key);
  for (let waitedMs = 0; waitedMs < rebookingMsMax && existsSync(marks); waitedMs += pollMs) {
    await sleep(runtime, pollMs, { signal });
    signal.throwIfAborted();
  }
}
