import type { Runtime } from '@lic/interfaces';

/** Waits on a process's own clock. Never resolves if that process is killed. */
export function sleep(runtime: Runtime, forMs: number): Promise<void> {
  return new Promise((resolve) => {
    runtime.setTimer(forMs, resolve);
  });
}
