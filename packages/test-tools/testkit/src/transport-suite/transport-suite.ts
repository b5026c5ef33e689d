import { manifestCases } from '../suite/manifest.ts';
import { casesOn } from '../suite/promise.ts';
import type { SuiteRunner } from '../suite/suite-runner.ts';
import { backpressureCases } from './backpressure-cases.ts';
import { closeEventCases } from './close-event-cases.ts';
import { dialCases } from './dial-cases.ts';
import { endCases } from './end-cases.ts';
import { faultCases } from './fault-cases.ts';
import { frameCases } from './frame-cases.ts';
import { keepAliveCases } from './keep-alive-cases.ts';
import { listenCases } from './listen-cases.ts';
import { transportProbes } from './probes.ts';
import { seededCases } from './seeded-cases.ts';
import { silenceCases } from './silence-cases.ts';
import type { CaseContext, TransportCapabilities, TransportWorld, WithWorld } from './transport-world.ts';

/** Options of {@link testTransport}. */
export interface TransportSuiteOptions {
  /** Shown in the cases' names. */
  readonly name: string;
  readonly capabilities: TransportCapabilities;
  /** Called for each case. */
  makeWorld(): Promise<TransportWorld>;
}

/** Proves the contract of `Transport`, sentence by sentence. Every implementation, and every wrapper, passes it. */
export function testTransport(runner: SuiteRunner, { name, capabilities, makeWorld }: TransportSuiteOptions): void {
  const withWorld: WithWorld = (body) => async () => {
    const world = await makeWorld();
    try {
      return await body(world);
    } finally {
      await world.dispose?.();
    }
  };
  const cases = casesOn(runner);
  const context: CaseContext = { cases, capabilities, withWorld };
  cases.describe(`transport: ${name}`, () => {
    // These capabilities are optional and have no probe: their own cases fail if they are declared wrongly.
    const { canInjectFaults: _, keepsProcessAlive: __, ...probed } = Object.freeze(capabilities);
    manifestCases(cases, probed, transportProbes(withWorld));
    frameCases(context);
    endCases(context);
    closeEventCases(context);
    backpressureCases(context);
    dialCases(context);
    listenCases(context);
    silenceCases(context);
    keepAliveCases(context);
    faultCases(context);
    seededCases(context);
  });
}
