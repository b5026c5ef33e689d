import type { AdminRequest } from './client-messages.ts';

/** Far fewer than a busy server parses, checks and commits. */
const policyCharsPerSecond = 100_000;

/** How much longer than usual the answer to a request may take, because it contains a long policy. */
export function policyTimeMs(request: AdminRequest): number {
  const hasPolicy = request.verb === 'policyCheck' || request.verb === 'policyApply';
  return hasPolicy ? 1000 * Math.floor(request.text.length / policyCharsPerSecond) : 0;
}
