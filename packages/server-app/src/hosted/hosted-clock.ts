import type { Runtime } from '@lic/interfaces';
import type { TriadClock } from '../cluster/clock/triad-clock.ts';

/**
 * The clock of a hosted server. Its host has applied guarantee T2 No leaps to the runtime's time, so the time since the
 * last command is sleep, and no leap. Stamps stay at the time of the last command until `holdAt` lets them advance.
 */
export function createHostedClock(runtime: Pick<Runtime, 'now'>, licenseTimeMs: () => number): TriadClock {
  let heldAtMs = 0;
  return {
    stampMs() {
      const appliedMs = licenseTimeMs();
      const nowMs = Math.floor(runtime.now());
      return appliedMs === 0 ? nowMs : Math.max(appliedMs, Math.min(nowMs, heldAtMs));
    },
    holdAt(atMs) {
      heldAtMs = atMs;
    },
    // There is no other clock to exchange with, or to differ from.
    isAgreed: true,
    alarm: false,
    start: () => {},
    stop: () => {},
    alarmOf: () => false,
    reports: () => [],
    pendingLeapMs: () => null,
    acceptLeap: () => {},
    onChange: () => {},
  };
}
