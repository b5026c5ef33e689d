import type { Denial } from '@lic/core';
import { encodeBase64url } from '@lic/core/internal';
import { LicError, type Runtime } from '@lic/interfaces';
import { unlessAborted } from '../calls/aborts.ts';
import { describeConsumed } from '../calls/consumed.ts';
import type { Client } from '../client-interface.ts';
import { DenialError } from '../errors/errors.ts';
import type { Grant } from '../grants/grant.ts';
import { withLicenseOf } from '../grants/with-license.ts';
import { checkCall, checkedRequest, checkedSeveral } from '../options/arguments.ts';
import type { LocalGrants, Outcome } from './local-grants.ts';
import { waitForSeat } from './wait-for-seat.ts';

/**
 * The calls that a client and a license without servers have in common.
 *
 * A product that takes this type works with both.
 */
export type Seats<Feature extends string = string> = Pick<
  Client<Feature>,
  'checkout' | 'checkoutAll' | 'withLicense' | 'consume' | 'close' | typeof Symbol.asyncDispose
>;

/** The calls of a license without servers. */
export function localCalls(local: LocalGrants, runtime: Runtime): Seats {
  const checkout: Seats['checkout'] = async (feature, options = {}) => {
    checkCall('checkout', options);
    const wanted = checkedRequest(feature, options);
    const attempt = async (): Promise<Grant> => {
      const { reply, grants } = await local.request({ kind: 'checkout', ...wanted });
      await giveBackIfAborted(grants, options.signal);
      if (grants[0] === undefined) throw denialError(denialIn(reply));
      return grants[0];
    };
    return waitForSeat(attempt, options, runtime);
  };
  return {
    checkout,
    async checkoutAll(wanted, options = {}) {
      checkCall('checkoutAll', options);
      const [first, ...more] = checkedSeveral(wanted);
      if (first === undefined) return [];
      const { reply, grants } = await local.request({ kind: 'checkout', ...first, ...(more.length > 0 && { more }) });
      await giveBackIfAborted(grants, options.signal);
      if (grants.length === 0) throw denialError(denialIn(reply));
      return grants;
    },
    withLicense: withLicenseOf({ runtime, checkout }),
    async consume(feature, options = {}) {
      checkCall('consume', options);
      const consumption = encodeBase64url(runtime.random(16));
      const { reply } = await local.request({ kind: 'consume', consumption, ...checkedRequest(feature, options) });
      if (reply?.kind !== 'consumed') throw denialError(denialIn(reply));
      return describeConsumed(reply.consumption);
    },
    close: (options) => unlessAborted(local.close(), options?.signal),
    [Symbol.asyncDispose]: () => local.close(),
  };
}

async function giveBackIfAborted(grants: readonly Grant[], signal: AbortSignal | undefined): Promise<void> {
  if (signal?.aborted !== true) return;
  await Promise.all(grants.map((grant) => grant[Symbol.asyncDispose]()));
  signal.throwIfAborted();
}

function denialIn(reply: Outcome['reply']): Denial {
  if (reply?.kind === 'denied') return reply.denial;
  throw new LicError('INTERNAL', `Unexpected internal reply: "${reply?.kind}".`);
}

function denialError({ holders, versions, ...facts }: Denial): DenialError {
  return new DenialError({
    ...facts,
    ...(holders && { holders: [...holders] }),
    ...(versions && { versions: [...versions] }),
  });
}
