import type { Entropy } from '../entropy.ts';

/** How often the backoff may double. Each consecutive refusal doubles it once. */
const doublingsMax = 3;

/**
 * The backoff before a request to a busy server is retried, ms. It grows with each consecutive refusal, and is random
 * so that refused clients don't retry together.
 */
export function busyBackoffMs(refusals: number, repeatAfterMs: number, entropy: Entropy): number {
  const doublings = Math.min(Math.max(refusals - 1, 0), doublingsMax);
  return repeatAfterMs * 2 ** doublings * (0.5 + entropy.fraction());
}
