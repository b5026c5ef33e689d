import { manifestCases } from '../suite/manifest.ts';
import { casesOn } from '../suite/promise.ts';
import type { SuiteRunner } from '../suite/suite-runner.ts';
import { clockCases, randomCases } from './clock-cases.ts';
import { runtimeProbes } from './probes.ts';
import type { RuntimeCaseContext, RuntimeSuiteOptions } from './runtime-world.ts';
import { timerCases } from './timer-cases.ts';

/** Proves the contract of `Runtime`, sentence by sentence, for the real runtimes and the virtual one. */
export function testRuntime(runner: SuiteRunner, { name, capabilities, makeWorld }: RuntimeSuiteOptions): void {
  const cases = casesOn(runner);
  const context: RuntimeCaseContext = { cases, capabilities, makeWorld: () => makeWorld() };
  cases.describe(`runtime: ${name}`, () => {
    manifestCases(cases, capabilities, runtimeProbes(context));
    clockCases(context);
    timerCases(context);
    randomCases(context);
  });
}
