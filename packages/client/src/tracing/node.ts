// Only the object that the product gets is traced, so a call is published once, however many sources it tries.
import { tracingChannel } from 'node:diagnostics_channel';
import type { BookingClient } from '../client-interface.ts';
import type { Grant } from '../grants/grant.ts';
import type { FeatureRequest, HolderOptions } from '../options/options.ts';
import type { CallTrace } from './call-trace.ts';

const channel = tracingChannel<unknown, CallTrace>('lic:client');

type SeatCalls = Pick<BookingClient, 'checkout' | 'checkoutAll' | 'withLicense' | 'consume'>;

/** Makes the calls of a license or client publish their traces. */
export function withSeatsTraced<Calls extends SeatCalls>(seats: Calls): Calls {
  const { checkout, checkoutAll, withLicense, consume } = seats;
  const traced: SeatCalls = {
    checkout(feature, options) {
      if (!channel.hasSubscribers) return checkout.call(seats, feature, options);
      return publish(traceOf('checkout', [feature], options), async (trace) => {
        const grant = await checkout.call(seats, feature, options);
        trace.grants = [grant];
        return grant;
      });
    },
    checkoutAll(wanted, options) {
      if (!channel.hasSubscribers) return checkoutAll.call(seats, wanted, options);
      return publishGrants(traceOf('checkoutAll', featuresOf(wanted), options), () =>
        checkoutAll.call(seats, wanted, options),
      );
    },
    withLicense(feature, operation, options) {
      const run: SeatCalls['withLicense'] = withLicense.bind(seats);
      if (!channel.hasSubscribers || typeof operation !== 'function') return run(feature, operation, options);
      return publish(traceOf('withLicense', [feature], options), (trace) => {
        const noting: typeof operation = (grant) => {
          trace.grants = [grant];
          return operation(grant);
        };
        return run(feature, noting, options);
      });
    },
    consume(feature, options) {
      if (!channel.hasSubscribers) return consume.call(seats, feature, options);
      return publish(traceOf('consume', [feature], options), () => consume.call(seats, feature, options));
    },
  };
  return Object.assign(seats, traced);
}

/** As {@link withSeatsTraced}, and for the calls that only servers serve. */
export function withClientTraced<Calls extends BookingClient>(client: Calls): Calls {
  const { book, borrow } = client;
  const traced: Pick<BookingClient, 'book' | 'borrow'> = {
    book(wanted, options) {
      if (!channel.hasSubscribers) return book.call(client, wanted, options);
      return publishGrants(traceOf('book', featuresOf(wanted)), () => book.call(client, wanted, options));
    },
    borrow(feature, options) {
      if (!channel.hasSubscribers) return borrow.call(client, feature, options);
      return publish(traceOf('borrow', [feature]), () => borrow.call(client, feature, options));
    },
  };
  return Object.assign(withSeatsTraced(client), traced);
}

function publish<Result>(trace: CallTrace, call: (trace: CallTrace) => Promise<Result>): Promise<Result> {
  return channel.tracePromise(call, trace, undefined, trace);
}

function publishGrants(trace: CallTrace, call: () => Promise<readonly Grant[]>): Promise<readonly Grant[]> {
  return publish(trace, async () => {
    trace.grants = await call();
    return trace.grants;
  });
}

/** The other options stay out of the trace, because a booking's key is a secret. */
function traceOf(call: CallTrace['call'], features: readonly string[], holder?: HolderOptions): CallTrace {
  return { call, features, user: holder?.user, project: holder?.project, label: holder?.label, grants: [] };
}

/** The call itself reports an invalid list. */
function featuresOf(wanted: readonly (FeatureRequest | undefined)[]): readonly string[] {
  return Array.isArray(wanted) ? wanted.flatMap((one: FeatureRequest | undefined) => one?.feature ?? []) : [];
}
