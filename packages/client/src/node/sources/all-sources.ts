import type { ServerClient } from '../../client.ts';
import type { ProductClient } from '../../client-interface.ts';
import type { ActivationCalls } from '../activation/activation.ts';
import type { ServerSeats, SourceCalls } from './source.ts';

/** All sources of a client together. */
export interface AllSources
  extends SourceCalls,
    Pick<ProductClient, 'health' | 'borrow' | 'returnBorrow' | 'presentBorrow'> {
  /** The calls for license keys, if the product has the option `activation`. */
  readonly activations: (ActivationCalls & { awaitsRefresh(): Promise<boolean> }) | undefined;
  /** Makes a call at the first servers that are reachable and trusted. */
  atServers<Result>(call: (seats: ServerSeats) => Promise<Result>, signal?: AbortSignal): Promise<Result>;
}

/** The sources of a client that has only one setting's servers, and so needs no order. */
export function onlyServers(servers: ServerClient): AllSources {
  const { client } = servers;
  return {
    activations: undefined,
    atServers: (call) => call(servers),
    connect: (options) => client.connect(options),
    health: () => client.health(),
    checkout: (feature, options) => client.checkout(feature, options),
    checkoutAll: (wanted, options) => client.checkoutAll(wanted, options),
    consume: (feature, options) => client.consume(feature, options),
    features: (options) => client.features(options),
    borrow: (feature, options) => client.borrow(feature, options),
    returnBorrow: (store, options) => client.returnBorrow(store, options),
    presentBorrow: (store, options) => client.presentBorrow(store, options),
    close: () => client.close(),
  };
}
