import { manifestCases } from '../suite/manifest.ts';
import { casesOn } from '../suite/promise.ts';
import type { SuiteRunner } from '../suite/suite-runner.ts';
import { barrierCases } from './barrier-cases.ts';
import { burstCases } from './burst-cases.ts';
import type { CaseContext } from './case-context.ts';
import { clockCases } from './clock-cases.ts';
import { connectionCases } from './connection-cases.ts';
import type { CapableWorld, ConsensusCapabilities, ConsensusWorld } from './consensus-world.ts';
import { durabilityCases } from './durability-cases.ts';
import { errorCases } from './error-cases.ts';
import { failureCases } from './failure-cases.ts';
import { fencingCases } from './fencing-cases.ts';
import { leaderCases } from './leader-cases.ts';
import { lifecycleCases } from './lifecycle-cases.ts';
import { logCases } from './log-cases.ts';
import { memberCases } from './member-cases.ts';
import { outageCases } from './outage-cases.ts';
import { consensusProbes } from './probes.ts';
import { restoreCases } from './restore-cases.ts';
import { seededCases } from './seeded-cases.ts';
import { sharedCases } from './shared-cases.ts';
import { snapshotCases } from './snapshot-cases.ts';
import { transferCases } from './transfer-cases.ts';
import { Triad } from './triad.ts';

/** Options of {@link testConsensus}. */
export interface ConsensusSuiteOptions {
  /** Shown in the cases' names. */
  readonly name: string;
  readonly capabilities: ConsensusCapabilities;
  /** Called for each case. */
  makeWorld(): Promise<ConsensusWorld>;
}

/**
 * Tests the `Consensus` contract guarantee by guarantee, and that of `SharedConsensus` if the log is shared. Every
 * engine passes it, on virtual or real time.
 */
export function testConsensus(runner: SuiteRunner, { name, capabilities, makeWorld }: ConsensusSuiteOptions): void {
  const inWorld: CaseContext['inWorld'] = (body) => async () => {
    const world = await makeWorld();
    try {
      return await body(world as CapableWorld);
    } finally {
      await world.dispose?.();
    }
  };
  const inTriad: CaseContext['inTriad'] = (body) =>
    inWorld(async (world) => {
      const triad = new Triad(world);
      return body(triad, await triad.bootAll());
    });
  const cases = casesOn(runner);
  const itWith: CaseContext['itWith'] = (...needs) => {
    const missing = needs.filter((need) => capabilities[need] !== true).join(' and ');
    if (missing === '') return cases.it;
    // A `SuiteRunner` can't skip, so an empty case carries the notice.
    return (title, promise) =>
      cases.it(`[skipped without ${missing}, so unproved] ${title}`, promise, () => Promise.resolve());
  };
  const context: CaseContext = { cases, capabilities, itWith, inWorld, inTriad };
  cases.describe(`consensus: ${name}`, () => {
    manifestCases<string>(cases, capabilities, consensusProbes(context));
    logCases(context);
    durabilityCases(context);
    snapshotCases(context);
    leaderCases(context);
    fencingCases(context);
    barrierCases(context);
    errorCases(context);
    transferCases(context);
    memberCases(context);
    lifecycleCases(context);
    connectionCases(context);
    clockCases(context);
    burstCases(context);
    failureCases(context);
    seededCases(context);
    if (capabilities.isShared) {
      sharedCases(context);
      restoreCases(context);
      outageCases(context);
    }
  });
}
