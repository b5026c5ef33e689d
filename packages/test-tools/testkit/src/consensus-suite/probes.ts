import type { CapabilityProbes } from '../suite/manifest.ts';
import type { CaseContext } from './case-context.ts';
import type { ConsensusCapability } from './consensus-world.ts';
import type { Triad } from './triad.ts';

/** Probes that detect each capability. */
export function consensusProbes(inTriad: CaseContext['inTriad']): CapabilityProbes<ConsensusCapability> {
  return {
    isShared: inTriad((_triad, { server }) => Promise.resolve((server.join as unknown) !== undefined)),
    canCutOff: inTriad((triad, { server }) => changesLeader(triad, () => server.cutOff?.('everything'))),
    canPause: inTriad((triad, { server }) => changesLeader(triad, () => server.pause?.())),
  };
}

/** Whether another server becomes leader after `disturb` has disturbed the current one. */
async function changesLeader(triad: Triad, disturb: () => void): Promise<boolean> {
  disturb();
  await triad.world.pass(3 * triad.world.timing.electionTimeoutMaxMs);
  return triad.gains.length > 1;
}
