import type { ConsensusFactory } from '@lic/interfaces';
import type { TransportCosts, VirtualRuntime } from '@lic/testkit';
import { watching } from './watching.ts';

/** The CPU time of a server's operations, ms. Its rounds and timers wait meanwhile. */
export interface ServerCosts extends TransportCosts {
  /** For each command that it proposes: a checkout, a resume. */
  readonly commandMs: number;
}

/** Makes each proposal of a server take CPU time. */
export function workingConsensus(
  factory: ConsensusFactory,
  runtime: VirtualRuntime,
  { commandMs }: ServerCosts,
): ConsensusFactory {
  return <Result>(context: Parameters<ConsensusFactory>[0]) => {
    const consensus = factory<Result>(context);
    return watching(consensus, {
      propose: (command, options) => {
        runtime.work(commandMs);
        return consensus.propose(command, options);
      },
    });
  };
}
