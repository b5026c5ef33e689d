import type { Denial } from '@lic/core';
import type { MemberContext } from '../cluster/replica/context.ts';
import type { Bindings } from './bindings.ts';
import type { HoldTimers } from './hold-timers.ts';

export interface HostedDenialParts extends Pick<MemberContext, 'options' | 'ledger' | 'clock'> {
  readonly bindings: Pick<Bindings, 'get'>;
  readonly holds: Pick<HoldTimers, 'silentMs'>;
}

/**
 * Adds the times to a denial that the ledger can't know. Hosted leases are long, so a user needs to know when the seat
 * of a holder that has gone is free. A server without a host shows its denials unchanged.
 */
export function hostedDenial(parts: HostedDenialParts, denial: Denial): Denial {
  const { options, ledger, clock } = parts;
  if (options.host === undefined) return denial;
  if (denial.code === 'NOT_OPEN_YET') {
    // The ledger counts from its recovery, and the host from when it noticed the loss.
    const leftMs = Math.ceil(options.host.openingWaitMs(ledger.longestHoldMs()));
    return { ...denial, leftMs, message: denial.message.replace(/about \d+ s/, `about ${Math.ceil(leftMs / 1000)} s`) };
  }
  if (denial.code !== 'NO_SEATS' && denial.code !== 'WAIT_OVER') return denial;
  const leftMs = shortestSilentHoldMs(parts, denial.feature);
  const earliestMs = Math.ceil(clock.stampMs() + leftMs);
  if (earliestMs >= (denial.earliestMs ?? Number.POSITIVE_INFINITY)) return denial;
  const when = `A holder has stopped responding: its seat is free in about ${Math.ceil(leftMs / 1000)} s, unless it returns.`;
  return { ...denial, earliestMs, message: `${denial.message} ${when}` };
}

/** The time until the first seat of a silent holder is reclaimed, ms; Infinity if all holders respond. */
function shortestSilentHoldMs({ ledger, bindings, holds }: HostedDenialParts, feature: string): number {
  const queue = ledger.queueNameOf(feature);
  let shortestMs = Number.POSITIVE_INFINITY;
  for (const session of ledger.sessionIds()) {
    const silentMs = holds.silentMs(session);
    // A healthy client sends a heartbeat in each quarter of its lease.
    const isLate = silentMs > (ledger.session(session)?.leaseMsMin ?? Number.POSITIVE_INFINITY) / 2;
    if (bindings.get(session) !== undefined && !isLate) continue;
    for (const grant of ledger.grantsOf(session))
      if (ledger.queueNameOf(grant.feature) === queue) shortestMs = Math.min(shortestMs, grant.holdMs - silentMs);
  }
  return Math.max(0, shortestMs);
}
