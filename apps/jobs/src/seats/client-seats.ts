import {
  type CheckoutOptions,
  type Client,
  type FeatureRequest,
  type Grant,
  type GrantEvents,
  isDenialError,
  type Listenable,
} from '@lic/client';
import { deferAcknowledgement } from '@lic/client/internal';
import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import { usageErrorCodes } from '@lic/common/src/system/usage-error.ts';
import { isLicError } from '@lic/interfaces';
import type { GrantFacts, HeldSeats, Refusal, SeatEvent, TakeOptions } from './held-seats.ts';
import { SeatEvents } from './seat-events.ts';

/** The part of a grant that is used here. */
export interface SeatGrant
  extends Pick<Grant, 'id' | 'feature' | 'version' | 'count' | 'since' | 'leaseMs'>,
    Listenable<GrantEvents>,
    AsyncDisposable {}

/** The part of a client that is used here. */
export interface SeatClient extends Pick<Client, 'close'> {
  checkout(...parameters: Parameters<Client['checkout']>): Promise<SeatGrant>;
  checkoutAll(...parameters: Parameters<Client['checkoutAll']>): Promise<readonly SeatGrant[]>;
}

type ClientTakeOptions = TakeOptions & Pick<CheckoutOptions, 'failFast'>;

/**
 * Takes seats with a client of the servers. Rejects with the signal's reason, and with errors that are not an answer of
 * the servers, such as an invalid argument.
 */
export function takeSeats(
  client: SeatClient,
  wanted: SeatRequest,
  options: ClientTakeOptions,
): Promise<HeldSeats | Refusal> {
  return heldOrRefused(() => take(client, wanted, options), options.signal);
}

/** The outcome of a client's call for seats. Rejects like {@link takeSeats}. */
export async function heldOrRefused(
  call: () => Promise<readonly SeatGrant[]>,
  signal: AbortSignal,
): Promise<HeldSeats | Refusal> {
  try {
    return new ClientSeats(await call());
  } catch (error) {
    if (signal.aborted || !isLicError(error) || usageErrorCodes.has(error.code)) throw error;
    const facts = isDenialError(error) ? error.denial : { code: error.code, message: error.message };
    return { granted: false, ...facts };
  }
}

/** The request for each feature. */
export function requestsOf(wanted: SeatRequest): readonly FeatureRequest[] {
  const { features, waitMs: _waitMs, label: _label, counts, count, countMin, ...seats } = wanted;
  return features.map((feature, index) => ({ feature, ...seats, ...(counts?.[index] ?? { count, countMin }) }));
}

async function take(
  client: SeatClient,
  wanted: SeatRequest,
  { signal, onQueued, failFast }: ClientTakeOptions,
): Promise<readonly SeatGrant[]> {
  const requests = requestsOf(wanted);
  const { label } = wanted;
  if (requests.length > 1) return client.checkoutAll(requests, { label, signal, failFast });
  const { feature = '', ...seats } = requests[0] ?? {};
  const wait = wanted.waitMs === undefined ? {} : { wait: wanted.waitMs };
  return [await client.checkout(feature, { ...seats, ...wait, label, signal, failFast, onQueued })];
}

class ClientSeats implements HeldSeats {
  readonly grants: readonly GrantFacts[];
  readonly #grants: readonly SeatGrant[];
  readonly #events = new SeatEvents();

  constructor(grants: readonly SeatGrant[]) {
    this.#grants = grants;
    this.grants = grants.map(({ id, feature, version, count, since, leaseMs }) => ({
      id,
      feature,
      version,
      count,
      since: since.toISOString(),
      leaseMs,
    }));
    for (const grant of grants) this.#watch(grant, grants.length > 1 ? { grant: grant.id } : {});
  }

  deferAcknowledgement(): void {
    for (const grant of this.#grants) deferAcknowledgement(grant);
  }

  listen(listener: (event: SeatEvent) => void): void {
    this.#events.listen(listener);
  }

  async giveBack(): Promise<void> {
    await Promise.all(this.#grants.map((grant) => grant[Symbol.asyncDispose]()));
  }

  #watch(grant: SeatGrant, which: { readonly grant?: string }): void {
    const emit = (event: SeatEvent): void => this.#events.emit({ ...event, ...which });
    grant
      .on('reconnecting', () => emit({ event: 'reconnecting' }))
      .on('resumed', () => emit({ event: 'resumed' }))
      .on('moving', ({ reason, to }) => emit({ event: 'moving', reason, ...(typeof to === 'string' && { to }) }))
      .on('lost', () => emit({ event: 'lost' }))
      .on('ended', ({ code, note }) => emit({ event: 'ended', code, ...(note === undefined ? {} : { note }) }));
  }
}
