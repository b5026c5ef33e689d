import { casePattern } from './promise.ts';
import type { SuiteRunner } from './suite-runner.ts';

/** One case of a suite, to be run without a test runner. */
export interface CollectedCase {
  /** The name includes the case's groups, but not the suite. */
  readonly name: string;
  /** The sentence of the contract that it proves. */
  readonly promise: string;
  /** Resolves with the case's error, or with undefined if it passes. */
  run(): Promise<Error | undefined>;
}

/**
 * The cases of a suite, for places without a test runner: a page in a browser, a script, a test of the suite itself.
 *
 * @param declare Hands the runner that it is given to the suite: `(runner) => testRuntime(runner, { … })`.
 */
export function collectCases(declare: (runner: SuiteRunner) => void): CollectedCase[] {
  const cases: CollectedCase[] = [];
  const path: string[] = [];
  declare({
    describe(name, body) {
      path.push(name);
      body();
      path.pop();
    },
    it(label, body) {
      const [, name = label, promise = ''] = casePattern.exec(label) ?? [];
      cases.push({
        name: [...path.slice(1), name].join(' '),
        promise,
        run: () =>
          body().then(
            () => undefined,
            (error: unknown) => error as Error,
          ),
      });
    },
  });
  return cases;
}
