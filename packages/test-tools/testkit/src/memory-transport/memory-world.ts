import { silentLogger, type TransportFactory } from '@lic/interfaces';
import { createMemoryNetwork, type TransportLimits } from '@lic/replication/internal/in-memory';
import { createVirtualWorld } from '@lic/runtime/internal/virtual';
import type { TransportWorld } from '../transport-suite/transport-world.ts';

/** The timeout of each wait, in virtual time. */
const waitMsMax = 60_000;

/** Options of {@link memoryWorld}. */
export interface MemoryWorldOptions {
  /** Wraps the transports of the dialing and the listening host. */
  readonly wrap?: (factory: TransportFactory, limits: Partial<TransportLimits>) => TransportFactory;
}

/** The transport suite's world for the memory transport or a wrapper of it: two hosts, and a third that is silent. */
export function memoryWorld({ wrap = (factory) => factory }: MemoryWorldOptions = {}): TransportWorld {
  const world = createVirtualWorld({ seed: 1 });
  const network = createMemoryNetwork({ world });
  const make = (host: string, limits: Partial<TransportLimits>) =>
    wrap(network.transport(host, limits), limits)({ runtime: world.runtime(host), logger: silentLogger });
  return {
    freeAddress: () => 'mem://acceptor:0',
    dialer: (limits) => make('dialer', limits),
    acceptor: (limits) => make('acceptor', limits),
    async run(promise) {
      let isSettled = false;
      const settled = (): void => {
        isSettled = true;
      };
      promise.then(settled, settled);
      const isDone = await world.run({ until: () => isSettled, forMs: waitMsMax });
      if (!isDone) throw new Error(`still pending after ${waitMsMax} ms of virtual time`);
      return promise;
    },
    async silentAddress() {
      const listener = await make('silent', {}).listen('mem://silent:0', {
        // Waits until the dialer knows that it is connected.
        onConnection: () => void world.schedule(100, () => network.halfOpen('dialer', 'silent')),
      });
      return listener.address;
    },
    hangingAddress() {
      network.block('*', 'void');
      return Promise.resolve('mem://void:1');
    },
  };
}
