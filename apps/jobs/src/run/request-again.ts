import { type SeatRequest, waitMsMax } from '@lic/common/src/command-line/seat-options.ts';
import { errorCode, errorMessage, type Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { type GrantFacts, type HeldSeats, isHeld, type Refusal } from '../seats/held-seats.ts';
import type { SeatSource } from '../seats/seat-source.ts';
import { untilRebooked } from './rebooking.ts';

/**
 * The shortest wait for a new seat, in leases. The old seat may stay taken for a little more than one lease
 * (guarantee L3 Hold).
 */
export const waitLeases = 1.5;
const backoffMs = 500;

/** Options of {@link requestAgain}. */
interface AgainOptions {
  readonly runtime: Runtime;
  readonly source: Pick<SeatSource, 'take'>;
  /** The original request. */
  readonly wanted: SeatRequest;
  readonly signal: AbortSignal;
  /** The key of the booking that the seats come from, which must be requested first. */
  readonly drawsFrom: string | undefined;
  /** When this process was last continued. The wait then begins anew, since a stopped process can't take a seat. */
  resumedAtMs(): number;
  /** Called whenever the request is queued or has to be retried. */
  onWaiting(): void;
}

/**
 * Requests the seats of earlier grants again. It waits for the original wait or {@link waitLeases}, whichever is
 * longer, also while no server answers. Never rejects.
 */
export async function requestAgain(grants: readonly GrantFacts[], options: AgainOptions): Promise<HeldSeats | Refusal> {
  const { runtime, source, wanted, signal, drawsFrom, resumedAtMs, onWaiting } = options;
  const waitMs = Math.max(wanted.waitMs ?? 0, ...grants.map(({ leaseMs }) => waitLeases * leaseMs));
  const again: SeatRequest = {
    ...wanted,
    features: grants.map(({ feature }) => feature),
    count: grants[0]?.count ?? wanted.count,
    countMin: undefined,
    counts: grants.length > 1 ? grants.map(({ count }) => ({ count })) : undefined,
  };
  try {
    if (drawsFrom !== undefined) await untilRebooked(drawsFrom, runtime, signal);
    const startedMs = runtime.monotonic();
    let leftMs = waitMs;
    for (;;) {
      const request = { ...again, waitMs: Math.min(Math.ceil(leftMs), waitMsMax) };
      const outcome = await source.take(request, { signal, onQueued: onWaiting });
      if (isHeld(outcome) || isPermanent(outcome) || signal.aborted) return outcome;
      onWaiting();
      // This also lets a SIGCONT be handled, if the wait ran out while this process was stopped.
      await sleep(runtime, backoffMs, { signal });
      leftMs = Math.max(startedMs, resumedAtMs()) + waitMs - runtime.monotonic();
      if (leftMs <= 0) return outcome;
    }
  } catch (error) {
    return { granted: false, code: errorCode(error), message: errorMessage(error) };
  }
}

/** Only a denial names a feature. The servers queue every request that waiting can help, unless the queue is full. */
const isPermanent = ({ code, feature }: Refusal): boolean =>
  feature !== undefined && code !== 'WAIT_OVER' && code !== 'QUEUE_FULL';
