import { type Notice, notice } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import { clockRules } from '../../cluster/clock/license-time.ts';
import type { TriadClock } from '../../cluster/clock/triad-clock.ts';

/** The notices about a difference between the agreed clock and license time. */
export function clockNotices(clock: Pick<TriadClock, 'pendingLeapMs' | 'isLeapRefused' | 'behindMs'>): Notice[] {
  const leapMs = clock.pendingLeapMs();
  if (leapMs !== null && clock.isLeapRefused) return [notice('TIME_STEP_REFUSED', refusedLeapText(leapMs))];
  if (leapMs !== null)
    return [notice('TIME_LEAP', `The clocks are ${Math.round(leapMs / 60_000)} min ahead of license time.`)];
  const behindMs = clock.behindMs();
  if (behindMs === null) return [];
  const text = `The clocks are ${differenceText(behindMs)} behind license time, which is stalled until they catch up.`;
  return [notice('TIME_BEHIND', text, behindMs > clockRules.leapMs ? { severity: 'critical' } : {})];
}

export function refusedLeapText(leapMs: number): string {
  return `The clocks are ${differenceText(leapMs)} ahead of license time, which does not follow them.`;
}

/** A difference between two times, in minutes or, if it is long, in days. */
export function differenceText(ms: number): string {
  return ms < 2 * dayMs ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / dayMs)} days`;
}
