import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import { type HeldSeats, isHeld, type QueuePlace, type Refusal, type TakeOptions } from '../seats/held-seats.ts';
import type { SeatSource } from '../seats/seat-source.ts';

/**
 * Takes seats, and waits in the queue but not for a `max` rule: the job would keep its nodes idle until the user's other
 * jobs end. Such a request is withdrawn, and repeated without a wait to get the denial that cites the rule.
 */
export async function waitForSeats(
  source: Pick<SeatSource, 'take'>,
  wanted: SeatRequest,
  options: TakeOptions,
): Promise<HeldSeats | Refusal> {
  const limited = new AbortController();
  const onQueued = (place: QueuePlace): void => {
    if (place.isAtLimit === true) limited.abort();
    else options.onQueued(place);
  };
  try {
    return await source.take(wanted, { signal: AbortSignal.any([options.signal, limited.signal]), onQueued });
  } catch (error) {
    if (!limited.signal.aborted) throw error;
  }
  const outcome = await source.take({ ...wanted, waitMs: 0 }, options);
  // The limit may have got room meanwhile.
  return isHeld(outcome) || outcome.code !== 'NO_SEATS' ? outcome : await waitForSeats(source, wanted, options);
}
