import { manifestCases } from '../suite/manifest.ts';
import { casesOn } from '../suite/promise.ts';
import type { SuiteRunner } from '../suite/suite-runner.ts';
import { crashCases, damageCases, faultCases, salvageCrashCases } from './fault-cases.ts';
import { lifecycleCases } from './lifecycle-cases.ts';
import { logCases } from './log-cases.ts';
import type { LogStoreSubject, LogStoreSuiteOptions, WithSubject } from './log-store-subject.ts';
import { logStoreProbes } from './probes.ts';
import { snapshotCases } from './snapshot-cases.ts';

/** Proves the contract of `LogStore`, sentence by sentence. Every implementation passes it. */
export function testLogStore(runner: SuiteRunner, { name, capabilities, makeSubject }: LogStoreSuiteOptions): void {
  const withSubject: WithSubject = (body) => async () => {
    const subject = await makeSubject();
    try {
      return await body(subject as Required<LogStoreSubject>);
    } finally {
      await subject.dispose?.();
    }
  };
  const cases = casesOn(runner);
  cases.describe(`log store: ${name}`, () => {
    manifestCases(cases, capabilities, logStoreProbes(withSubject));
    logCases(cases, withSubject);
    snapshotCases(cases, withSubject);
    lifecycleCases(cases, withSubject);
    if (capabilities.crash) crashCases(cases, withSubject);
    if (capabilities.faults) faultCases(cases, withSubject);
    if (capabilities.damage) damageCases(cases, withSubject);
    if (capabilities.crash && capabilities.damage) salvageCrashCases(cases, withSubject);
  });
}
