import type { Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { unlessAborted } from '../calls/aborts.ts';
import { DenialError, isDenialError } from '../errors/errors.ts';
import { type TriedSource, withTriedSources } from '../errors/tried-sources.ts';
import { type Grant, HeldGrant } from '../grants/grant.ts';
import type { CheckoutOptions } from '../options/options.ts';

/** A waiting checkout tries again after this time, ms. */
const retryMs = 500;

/** Repeats a checkout while it finds no free seat, since licenses without servers have no queue. */
export async function waitForSeat(
  attempt: () => Promise<Grant>,
  { wait = 0, signal, onQueued }: CheckoutOptions,
  runtime: Runtime,
  isWorthWaiting = (): boolean => true,
): Promise<Grant> {
  const untilMs = runtime.monotonic() + wait;
  let queuedMs: number | undefined;
  for (;;) {
    try {
      const grant = await attempt();
      if (queuedMs !== undefined) HeldGrant.holdingOf(grant).waitedMs = Math.ceil(runtime.monotonic() - queuedMs);
      return grant;
    } catch (error) {
      if (wait === 0 || !isDenialError(error) || error.code !== 'NO_SEATS' || !isWorthWaiting()) throw error;
      if (runtime.monotonic() >= untilMs) {
        const sources = error.details['sources'] as readonly TriedSource[] | undefined;
        const message = `No seat of "${error.denial.feature}" became free within ${wait / 1000} s. Close another program that uses it, or wait longer.`;
        throw new DenialError({ ...error.denial, code: 'WAIT_OVER', message: withTriedSources(message, sources) });
      }
    }
    if (queuedMs === undefined) onQueued?.({ position: 1 });
    queuedMs ??= runtime.monotonic();
    await unlessAborted(sleep(runtime, Math.min(retryMs, untilMs - runtime.monotonic())), signal);
  }
}
