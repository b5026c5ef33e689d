import type { Runtime } from '@lic/interfaces';
import { clockRules } from '../cluster/clock/license-time.ts';
import type { TriadClock, TriadClockOptions } from '../cluster/clock/triad-clock.ts';
import type { ServerHost } from '../options/server-host.ts';

/**
 * The clock of a hosted server. Its host has applied guarantee T2 No leaps to the runtime's time, so the time since the
 * last command is sleep, and no leap. Stamps stay at the time of the last command until `holdAt` lets them advance.
 */
export function createHostedClock(
  host: Pick<ServerHost, 'timeGaps'>,
  { runtime, applied }: { readonly runtime: Pick<Runtime, 'now'> } & Pick<TriadClockOptions, 'applied'>,
): TriadClock {
  let heldAtMs = 0;
  let proposedResetMs: number | undefined;
  const stampMs = (): number => {
    const appliedMs = proposedResetMs ?? applied().licenseTimeMs;
    const nowMs = Math.floor(runtime.now());
    return appliedMs === 0 ? nowMs : Math.max(appliedMs, Math.min(nowMs, heldAtMs));
  };
  return {
    stampMs,
    holdAt(atMs) {
      heldAtMs = atMs;
    },
    stamped: () => host.timeGaps?.().at(-1)?.step ?? 'agreed',
    resetFields: { isHosted: true },
    resetting(toMs) {
      proposedResetMs = toMs;
    },
    agreedMs: () => runtime.now(),
    behindMs() {
      const behindMs = stampMs() - runtime.now();
      return behindMs > clockRules.toleranceMs ? behindMs : null;
    },
    // There is no other clock to exchange with, or to differ from.
    isAgreed: true,
    alarm: false,
    start: () => {},
    stop: () => {},
    alarmOf: () => false,
    reports: () => [],
    pendingLeapMs: () => null,
    isLeapRefused: false,
    acceptLeap: () => {},
    acceptStart: () => {},
    onChange: () => {},
  };
}
