import { paidCount } from '@lic/core/internal';
import type { StatusEvent } from '@lic/http-api/internal';
import { stepsOfPool } from '@lic/protocol/internal/api';
import { dayMs } from '@lic/runtime/internal/durations';
import type { Pool } from '../../api/pools.ts';
import { countText, numberText } from '../../text/numbers.ts';
import { elapsedText } from '../../text/times.ts';

/** The servers begin to warn this long before a feature expires. */
export const endingSoonMs = 30 * dayMs;

export interface Rating {
  readonly tone: 'good' | 'neutral' | 'warning' | 'critical';
  readonly text: string;
}

/** A pool's availability for a checkout now, as far as the license decides it. `timeMs` is license time. */
export function availabilityOf(
  pool: Pool,
  timeMs: number,
  { quorum, open }: Pick<StatusEvent, 'quorum' | 'open'>,
): Rating {
  const { count, free, queued, metered, named, overdraft = 0, overdrawn = 0, reserved = 0 } = pool;
  if (pool.startsAt !== undefined) return { tone: 'neutral', text: 'Not started' };
  if (hasExpired(pool, timeMs)) return { tone: 'critical', text: 'Expired' };
  if (!quorum) return { tone: 'neutral', text: 'No quorum' };
  if (!open && pool.open !== true) return { tone: 'neutral', text: 'Not open yet' };
  if (free === null) return { tone: 'good', text: 'No limit' };
  if (named !== undefined && count !== 'uncounted') {
    const unassigned = count - named.seats;
    return unassigned > 0
      ? { tone: 'good', text: `${numberText(unassigned)} unassigned` }
      : { tone: 'neutral', text: 'Named users only' };
  }
  const unreserved = free - reserved;
  if (unreserved > 0)
    return { tone: queued > 0 ? 'warning' : 'good', text: `${numberText(unreserved)} ${metered ? 'left' : 'free'}` };
  if (unreserved + overdraft > overdrawn) return { tone: 'warning', text: 'Overdraft only' };
  if (reserved > 0) return { tone: 'warning', text: 'Reserved only' };
  return { tone: 'warning', text: metered ? 'Used up' : 'Full' };
}

/** How long a feature is still licensed, or how long it keeps as many seats as now. */
export function timeLeftOf(pool: Pool, timeMs: number): Rating {
  const [now, ...later] = stepsOfPool(pool, timeMs);
  if (now === undefined || now.count === 0) {
    if (later[0] === undefined) return { tone: 'critical', text: 'Expired' };
    return { tone: 'warning', text: `Starts in ${elapsedText(later[0].fromMs - timeMs)}` };
  }
  const seats = paidCount(now);
  if (seats === 0) {
    const end = later.find(({ withoutGrace }) => withoutGrace !== 0);
    const text = `${elapsedText((end?.fromMs ?? timeMs) - timeMs)} of grace`;
    return { tone: end?.count === 0 ? 'critical' : 'neutral', text };
  }
  const drop = later.find((step) => paidCount(step) < seats);
  if (drop === undefined) return { tone: 'neutral', text: 'Permanent' };
  const leftMs = drop.fromMs - timeMs;
  const unit = pool.metered ? 'unit' : pool.tokens ? 'token' : 'seat';
  const then = paidCount(drop) === 0 ? '' : `, then ${countText(paidCount(drop), unit)}`;
  if (leftMs < dayMs) return { tone: 'critical', text: `${elapsedText(leftMs)}${then}` };
  const tone = leftMs <= endingSoonMs ? 'warning' : 'neutral';
  return { tone, text: `${countText(Math.floor(leftMs / dayMs), 'day')}${then}` };
}

/** Whether a pool and its grace period are over. Its `count` is then the one that it had. */
export function hasExpired({ expiresAt, inGrace, startsAt }: Pool, timeMs: number): boolean {
  return expiresAt !== undefined && Date.parse(expiresAt) <= timeMs && !inGrace && startsAt === undefined;
}
