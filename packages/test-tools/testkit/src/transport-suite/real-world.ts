import {
  type Connection,
  type Listener,
  type Runtime,
  silentLogger,
  type Transport,
  type TransportFactory,
} from '@lic/interfaces';
import type { TransportLimits } from '@lic/replication/internal/in-memory';
import { socketFaults } from './socket-faults.ts';
import type { TransportWorld } from './transport-world.ts';

/** Options of {@link realTransportWorld}. */
export interface RealTransportWorldOptions {
  /** A runtime on real time. */
  readonly runtime: Runtime;
  readonly freeAddress: () => string;
  readonly make: (limits: Partial<TransportLimits>) => TransportFactory;
  readonly silentAddress?: () => Promise<string>;
  readonly hangingAddress?: () => Promise<string>;
  /** Called after all connections and listeners are gone. */
  readonly dispose?: () => Promise<void>;
}

/** The timeout of each wait, in real time. */
const waitMsMax = 10_000;

/**
 * The world of a transport over a real network. Its waits have a timeout, and disposing of it closes everything. On
 * Node, it has what `canInjectFaults` needs if the addresses are those of TCP or Unix sockets.
 */
export function realTransportWorld({ runtime, make, dispose, ...rest }: RealTransportWorldOptions): TransportWorld {
  const connections: Connection[] = [];
  const listeners: Listener[] = [];
  const faults = socketFaults(rest.freeAddress);
  const transport = (limits: Partial<TransportLimits>): Transport => {
    const inner = make(limits)({ runtime, logger: silentLogger });
    return {
      schemes: inner.schemes,
      async dial(address, options) {
        const connection = await inner.dial(address, options);
        connections.push(connection);
        return connection;
      },
      async listen(address, options) {
        const listener = await inner.listen(address, {
          ...options,
          onConnection(connection) {
            connections.push(connection);
            options.onConnection(connection);
          },
        });
        listeners.push(listener);
        return listener;
      },
    };
  };
  return {
    relay: faults.relay,
    abandonedAddress: faults.abandonedAddress,
    ...rest,
    dialer: transport,
    acceptor: transport,
    run: (promise) =>
      new Promise((resolve, reject) => {
        const timer = runtime.setTimer(waitMsMax, () => reject(new Error(`still pending after ${waitMsMax} ms`)));
        promise.then(resolve, reject).finally(() => timer.cancel());
      }),
    async dispose() {
      for (const listener of listeners) await listener.close();
      for (const connection of connections) connection.abort();
      faults.dispose();
      await dispose?.();
    },
  };
}
