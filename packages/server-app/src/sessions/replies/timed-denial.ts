import type { Denial } from '@lic/core';
import { type Shortage, storedExplanation } from '@lic/core/internal/ledger';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { withWait } from '../../cluster/replica/stored-wording.ts';
import type { ClientActivity } from '../holds/client-activity.ts';
import type { HoldTimers } from '../holds/hold-timers.ts';
import { shortageOf } from '../requests/seat-request.ts';
import type { Claimed } from './masked-denial.ts';

export interface TimedDenialParts extends Pick<MemberContext, 'ledger' | 'clock'> {
  readonly activity: Pick<ClientActivity, 'hasStoppedResponding'>;
  readonly denialsWithSilentHolders: readonly Denial['code'][];
  readonly holds: Pick<HoldTimers, 'silentMs'>;
}

/** The request that was denied. */
export interface TimedRequest {
  readonly session: string;
  readonly requester: Claimed | undefined;
  readonly items: Shortage['items'];
}

/** Adds the times to a denial that the ledger can't know, since only the leader knows which holders are silent. */
export function timedDenial(parts: TimedDenialParts, denial: Denial, request: TimedRequest): Denial {
  const items = request.items.filter(({ feature }) => feature === denial.feature);
  const code = denial.code === 'WAIT_OVER' && denial.rule?.source === 'policy' ? 'MAX_REACHED' : denial.code;
  const shortage = shortageOf(code, items);
  if (shortage === undefined) return denial;
  const shown = withEarlierProgram(parts, denial, request, shortage);
  const tellsOfOthers = parts.denialsWithSilentHolders.includes(code);
  return tellsOfOthers ? withSilentHolder(parts, shown, shortage) : shown;
}

/** Sets the times of the denial `NOT_OPEN_YET`. `nowMs` is the license time. */
export function openingIn(denial: Denial, leftMs: number, nowMs: number): Denial {
  return {
    ...denial,
    leftMs: Math.ceil(leftMs),
    ...(denial.earliestMs !== undefined && { earliestMs: Math.ceil(nowMs + leftMs) }),
    message: withWait(denial.message, seconds(leftMs)),
  };
}

/** Replaces the advice if a silent session of the same user and host is in the way. The text names nobody. */
function withEarlierProgram(
  parts: TimedDenialParts,
  denial: Denial,
  { session, requester }: TimedRequest,
  shortage: Shortage,
): Denial {
  if (requester === undefined) return denial;
  const others = [...parts.ledger.sessionsInTheWay(requester, shortage)].filter((other) => other !== session);
  const leftMs = shortestSilentHoldMs(parts, others, shortage);
  if (leftMs === Number.POSITIVE_INFINITY) return denial;
  const advice = `An earlier program run by this user on this host holds a seat, but has stopped responding. The seat will be free in about ${seconds(leftMs)}, unless that program reconnects.`;
  return {
    ...denial,
    earliestMs: Math.min(Math.ceil(parts.clock.stampMs() + leftMs), denial.earliestMs ?? Number.POSITIVE_INFINITY),
    message: `${denial.message.replace(storedExplanation(denial.code), '').trimEnd()} ${advice}`,
  };
}

function withSilentHolder(parts: TimedDenialParts, denial: Denial, shortage: Shortage): Denial {
  const leftMs = shortestSilentHoldMs(parts, parts.ledger.sessionIds(), shortage);
  const earliestMs = Math.ceil(parts.clock.stampMs() + leftMs);
  // A smaller difference may be the same holder, at a later reading of the clocks.
  if (earliestMs + 1000 > (denial.earliestMs ?? Number.POSITIVE_INFINITY) || !Number.isFinite(leftMs)) return denial;
  const when = `A client that holds a seat has stopped responding. Unless that client reconnects, its seat will be free in about ${seconds(leftMs)}.`;
  return { ...denial, earliestMs, message: `${denial.message} ${when}` };
}

/** The time until the first silent one of these sessions is out of the way, ms; Infinity if all respond. */
function shortestSilentHoldMs(
  { ledger, activity, holds }: TimedDenialParts,
  sessions: Iterable<string>,
  shortage: Shortage,
): number {
  let shortestMs = Number.POSITIVE_INFINITY;
  for (const session of sessions) {
    if (!activity.hasStoppedResponding(session)) continue;
    const silentMs = holds.silentMs(session);
    for (const { isInTheWay, holdMs } of ledger.holdingsOf(session, shortage))
      if (isInTheWay) shortestMs = Math.min(shortestMs, holdMs - silentMs);
  }
  return Math.max(0, shortestMs);
}

function seconds(ms: number): string {
  return `${Math.ceil(ms / 1000)} s`;
}
