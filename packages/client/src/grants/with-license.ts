import type { Runtime } from '@lic/interfaces';
import type { Client } from '../client-interface.ts';
import { ClientError, closedError } from '../errors/errors.ts';
import { isAccident } from '../errors/seat-lost.ts';
import { checkOperation, copyOf } from '../options/arguments.ts';
import type { CheckoutOptions } from '../options/options.ts';
import { type Grant, HeldGrant } from './grant.ts';
import type { RetakenGrants } from './retaken-grants.ts';

/** How often one call checks out, if each grant is reclaimed before the operation can start. */
const checkoutsMax = 3;

interface WithLicenseParts {
  readonly runtime: Runtime;
  /** Checks out without `retake`. */
  checkout(feature: string, options: CheckoutOptions): Promise<Grant>;
  /** It gets a grant only as the operation starts, so that a reclaimed seat is never requested twice. */
  readonly retaken?: RetakenGrants | undefined;
}

/** Makes {@link Client.withLicense} for any source of seats (guarantee L4 Lost). */
export function withLicenseOf({ runtime, checkout, retaken }: WithLicenseParts): Client['withLicense'] {
  return async (feature, operation, given = {}) => {
    checkOperation(operation);
    const options = copyOf(given);
    const startedMs = runtime.monotonic();
    let taken = await checkout(feature, options);
    let checkouts = 1;
    // Nothing is awaited between the last check and the operation, since another operation could block in between.
    while (!HeldGrant.isFresh(taken)) {
      const { ended } = taken;
      if (ended === undefined) {
        await confirmOrGiveBack(taken, options.signal);
        continue;
      }
      if (!isAccident(ended.code) || checkouts === checkoutsMax) throw endedError(feature, ended);
      const wait = Math.max(0, (options.wait ?? 0) - Math.floor(runtime.monotonic() - startedMs));
      taken = await checkout(feature, { ...options, wait });
      checkouts += 1;
    }
    await using grant = retaken?.keep(taken, options) ?? taken;
    options.signal?.throwIfAborted();
    const unlisten = options.signal ? HeldGrant.abortWith(grant, options.signal) : undefined;
    try {
      return await operation(grant);
    } finally {
      unlisten?.();
    }
  };
}

async function confirmOrGiveBack(grant: Grant, signal: AbortSignal | undefined): Promise<void> {
  try {
    signal?.throwIfAborted();
    await HeldGrant.confirm(grant, signal);
    signal?.throwIfAborted();
  } catch (error) {
    // The caller has waited long enough, so the checkin continues in the background.
    grant.checkin().catch(() => undefined);
    throw error;
  }
}

function endedError(feature: string, { code, note }: NonNullable<Grant['ended']>): ClientError {
  if (code === 'checkedIn') return closedError();
  const advice = isAccident(code)
    ? 'Use a worker for tasks that block the event loop for longer than the lease.'
    : (note ?? 'Ask the license administrator.');
  const message = `The grant of "${feature}" ended before the operation began (${code}). ${advice}`;
  return new ClientError('GRANT_ENDED', message, { reason: code });
}
