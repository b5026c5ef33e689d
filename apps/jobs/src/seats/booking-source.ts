import type { ClientOptions } from '@lic/client';
import { clientOfServers, type Routed } from '@lic/common/src/remote/routed-clients.ts';
import { runtime } from '@lic/runtime';
import { heldOrRefused, requestsOf } from './client-seats.ts';
import { jobRuntime } from './job-runtime.ts';
import type { SeatSource } from './seat-source.ts';

/** Generates the secret key of a booking. */
export function newBookingKey(): string {
  return Buffer.from(runtime.random(16)).toString('base64url');
}

/** Options of {@link bookingSource}. */
export interface BookingOptions {
  readonly key: string;
  /** The first request replaces the equal booking that an earlier process made under this key. */
  readonly takeOver?: boolean;
  /** The terms of single features, in place of those of the request. */
  readonly terms?: Readonly<Record<string, { readonly version?: string; readonly releasedAt?: string }>>;
}

/** A source that books seats under a key instead of checking them out. Disposing of it releases them. */
export function bookingSource(
  options: Routed<ClientOptions>,
  { key, takeOver = false, terms }: BookingOptions,
): SeatSource {
  const client = clientOfServers({ ...options, runtime: jobRuntime });
  let isFirst = true;
  return {
    async take(wanted, { signal, onQueued }) {
      const { waitMs: wait = 0 } = wanted;
      const requests = requestsOf(wanted).map((request) => ({ ...request, ...terms?.[request.feature] }));
      const how = { key, takeOver: takeOver && isFirst, wait, signal, onQueued };
      isFirst = false;
      return await heldOrRefused(() => client.book(requests, how), signal);
    },
    [Symbol.asyncDispose]: () => client.close(),
  };
}
