import { runtime } from '@lic/runtime';

/** Resolves after this time. */
export function pause(forMs: number): Promise<void> {
  return new Promise((resolve) => runtime.setTimer(forMs, resolve));
}
