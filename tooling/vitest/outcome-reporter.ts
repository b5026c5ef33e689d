import { writeFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import type { Reporter, SerializedError, TestCase, TestModule } from 'vitest/node';

/** A failed test, or another failure of a run. */
export interface Failure {
  readonly name: string;
  /** The cause, in lines. Empty if the name says enough. */
  readonly message: string;
}

/** A skipped test. The reason is its skip note, or the `(needs …)` in its name, or empty. */
export interface Skipped {
  readonly name: string;
  readonly reason: string;
}

/** The outcome of a whole run. */
export interface Outcome {
  readonly passed: number;
  readonly failed: readonly Failure[];
  readonly skipped: readonly Skipped[];
}

/** "etcd (needs etcd-server) > elects": the words in parentheses are the reason. */
const needs = /\((needs [^)]+)\)/;

/** Whether a test was skipped because an enclosing hook threw. */
const hookFailed = (test: TestCase): boolean => {
  for (let parent: TestCase['parent'] = test.parent; ; parent = parent.parent) {
    if (parent.errors().length > 0) return true;
    if (parent.type === 'module') return false;
  }
};

/** Vitest shows a test that the run's filter of tags has left out as skipped. */
const isLeftOut = ({ tags, project, options }: TestCase): boolean =>
  options.mode === 'skip' && tags.some((tag) => project.globalConfig.tagsFilter?.includes(`!${tag}`));

const messageOf = (errors: readonly SerializedError[]): string =>
  errors
    .flatMap(({ message, diff }) => [message, ...(typeof diff === 'string' ? [diff] : [])])
    .map(stripVTControlCharacters)
    .join('\n');

/**
 * Counts a run's tests. These count as failures too: a file that can't be loaded, a hook that throws, an error outside
 * of any test, and a test that an aborted run did not reach.
 */
export const outcomeOf = (modules: readonly TestModule[], errors: readonly SerializedError[]): Outcome => {
  let passed = 0;
  const failed: Failure[] = [];
  const fail = (name: string, reasons: readonly SerializedError[]) =>
    failed.push({ name, message: messageOf(reasons) });
  for (const error of errors) fail('an error outside of any test', [error]);
  const skipped: Skipped[] = [];
  for (const module of modules) {
    const file = `${module.project.name}: ${module.relativeModuleId}`;
    if (module.errors().length > 0) fail(file, module.errors());
    for (const suite of module.children.allSuites())
      if (suite.errors().length > 0) fail(`${file} > ${suite.fullName}`, suite.errors());
    for (const test of module.children.allTests()) {
      const result = test.result();
      if (result.state === 'passed') passed += 1;
      else if (isLeftOut(test)) continue;
      else if (result.state === 'skipped' && !hookFailed(test)) {
        const name = `${module.project.name}: ${test.fullName}`;
        skipped.push({ name, reason: result.note ?? needs.exec(test.fullName)?.[1] ?? '' });
      } else fail(`${file} > ${test.fullName}`, result.errors ?? []);
    }
  }
  return { passed, failed, skipped };
};

/** Writes a run's outcome, as JSON, to the file that LIC_OUTCOME names. */
export default class OutcomeReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], errors: readonly SerializedError[]): void {
    const file = process.env.LIC_OUTCOME;
    if (file !== undefined) writeFileSync(file, JSON.stringify(outcomeOf(modules, errors)));
  }
}
