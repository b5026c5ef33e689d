import type { Cases } from '../suite/promise.ts';
import type { TransportCapabilities } from './transport-world.ts';

/** Declares cases that need an optional capability. Without it they run nothing, and their names say so. */
export function itIf(
  cases: Cases,
  capabilities: TransportCapabilities,
  needed: 'canInjectFaults' | 'keepsProcessAlive',
): Cases['it'] {
  if (capabilities[needed]) return cases.it;
  return (name, promise) => cases.it(`[skipped without ${needed}, so unproved] ${name}`, promise, async () => {});
}
