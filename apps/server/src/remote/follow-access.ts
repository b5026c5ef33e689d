import type { Client, ClientOptions } from '@lic/client';
import { runtime } from '@lic/runtime';

type Access = NonNullable<ClientOptions['access']>;

/** The least time between two requests to the vendor's service for one access, ms. */
const pauseMs = 10_000;

const refreshes = new WeakMap<Access, () => void>();

/** Copies the access of a hosted record. {@link followAccess} updates the copy with the result of `fetch`. */
export function refreshableAccess(first: Access, fetch: () => Promise<Access | undefined>): Access {
  const access = { ...first };
  let nextAtMs = Number.NEGATIVE_INFINITY;
  const refresh = async (): Promise<void> => {
    if (runtime.monotonic() < nextAtMs) return;
    nextAtMs = Number.POSITIVE_INFINITY;
    // The client goes on trying, and its next refusal repeats a request that has failed.
    Object.assign(access, await fetch().catch(() => undefined));
    nextAtMs = runtime.monotonic() + pauseMs;
  };
  refreshes.set(access, () => void refresh());
  return access;
}

/**
 * Refreshes a client's access when hosted seats refuse it, as a product does. The client reads it for each connection,
 * so its seats stay after the vendor has replaced the hosting secret.
 */
export function followAccess<Made extends Client>(client: Made, { access }: Pick<ClientOptions, 'access'>): Made {
  const refresh = access && refreshes.get(access);
  if (refresh === undefined) return client;
  client.on('serverRefused', ({ code }) => {
    if (code === 'ACCESS_REFUSED') refresh();
  });
  return client;
}
