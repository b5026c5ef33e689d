import type { TriadClock } from '../cluster/clock/triad-clock.ts';
import type { SigningSchedule } from '../usage/usage-signer.ts';

/** A hosted server counts from the first unsigned line, so that its signatures don't depend on when it woke. */
export function hostedSigning(clock: Pick<TriadClock, 'stampMs'>): SigningSchedule {
  return {
    // That line is in the future if the host has set license time back.
    waitMs: (longestMs, dueAtMs) => Math.min(longestMs, dueAtMs - clock.stampMs()),
    // The signature's own command may have added lines, which a waking server would sign as well.
    signed: (signer) => signer.schedule(),
  };
}
