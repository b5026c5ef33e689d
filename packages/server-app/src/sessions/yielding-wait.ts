// What users and administrators are told while an instance that has yielded waits to grant again (guarantee M9 One
// instance grants).
import type { Denial } from '@lic/core';
import { durationText, storedExplanation } from '@lic/core/internal';
import { type Notice, notice } from '@lic/protocol';

/** The notice of the wait. The next steps replace its advice, except on a shared log. */
export function yieldingNotice(leftMs: number): Notice {
  const text = `Checkouts of all features are suspended, because seats that another instance granted may still be in use. They will be allowed in ${durationText(leftMs)}.`;
  const advice = 'A new leader restarts this wait, so avoid restarting the leader or transferring leadership.';
  return notice('CHECKOUTS_CLOSED', text, { severity: 'warning', advice });
}

/** Says in the denial `OTHER_INSTANCE` when the wait ends. `nowMs` is the license time. */
export function yieldingDenial(denial: Denial, leftMs: number, nowMs: number): Denial {
  const hint = `Seats that another set of servers granted may still be in use. Checkouts open in about ${durationText(leftMs)}, unless a new leader restarts this wait.`;
  return {
    ...denial,
    earliestMs: Math.ceil(nowMs + leftMs),
    message: `${denial.message.replace(storedExplanation(denial.code), '').trimEnd()} ${hint}`,
  };
}
