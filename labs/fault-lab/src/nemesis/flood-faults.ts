import { asDaemon } from '@lic/support/daemon';
import { RunningProcess } from '@lic/support/lic-process';
import { labProgram } from '@lic/support/repository';
import type { FaultTools, Injector } from './fault.ts';

const program = labProgram('fault-lab', 'flooder');

/** A hostile client floods a server from one of the client hosts, until the episode is over or it ends by itself. */
export function floodFaults({ lab, triad }: FaultTools): Record<'flood', Injector> {
  return {
    flood: ({ server, host }) => {
      const [address = ''] = triad.addresses('tcp', server);
      const flooder = new RunningProcess(...asDaemon([...lab.host(host).enter, process.execPath, program, address]));
      return async () => {
        await flooder.stop('SIGKILL');
        if (flooder.lines.length > 0) throw new Error(`the flooder printed:\n${flooder.lines.join('\n')}`);
      };
    },
  };
}
