import { silentLogger } from '@lic/interfaces';
import type { FaultInjector, FaultTools } from './fault.ts';
import type { FloodFault } from './fault-kinds.ts';
import { Flooder, type FloodOptions } from './flooder.ts';
import { floodOptions } from './floods.ts';

/**
 * A client without a license that floods a server. It does not count as a disturbance: all guarantees hold during the
 * flood.
 */
export function floodFaults({ world, network, plan }: FaultTools): Record<FloodFault, FaultInjector> {
  const flood =
    (options: FloodOptions): FaultInjector =>
    ({ id, server }) => {
      const name = `stranger-${id}`;
      const runtime = world.runtime(name);
      const transport = network.transport(name)({ runtime, logger: silentLogger });
      const flooder = new Flooder({ runtime, transport, address: server.address, options });
      flooder.start();
      return { what: `${name} at ${server.name}`, undo: () => flooder.stop() };
    };
  const options = floodOptions(plan.held[0]?.name ?? 'nothing');
  return {
    floodStatus: flood(options.floodStatus),
    floodDeaf: flood(options.floodDeaf),
    floodConnections: flood(options.floodConnections),
    floodSessions: flood(options.floodSessions),
    floodQueue: flood(options.floodQueue),
    floodReturns: flood(options.floodReturns),
    floodNonsense: flood(options.floodNonsense),
    floodHuge: flood(options.floodHuge),
  };
}
