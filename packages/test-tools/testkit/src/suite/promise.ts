import { errorMessage } from '@lic/interfaces';
import type { SuiteRunner } from './suite-runner.ts';

/** Declares the cases of a suite, each with the promise that it proves. */
export interface Cases {
  readonly describe: (name: string, body: () => void) => void;
  /**
   * @param promise The sentence of the contract that the case proves, verbatim. It appears in the case's name and in
   * its failure message.
   */
  readonly it: (name: string, promise: string, body: () => Promise<void>) => void;
}

/** A case as a test runner sees it: its name, then its promise. */
export const casePattern = /^(.*) · “(.*)”$/;

/** The cases of a suite on a test runner. */
export function casesOn(runner: SuiteRunner): Cases {
  return {
    describe: (name, body) => void runner.describe(name, body),
    it: (name, promise, body) =>
      void runner.it(`${name} · “${promise}”`, async () => {
        try {
          await body();
        } catch (error) {
          throw new BrokenPromise(promise, error);
        }
      }),
  };
}

/**
 * The error of a failed case: the broken promise, then the finding. It has the fields that runners show a diff from.
 */
class BrokenPromise extends Error {
  readonly actual: unknown;
  readonly expected: unknown;

  constructor(promise: string, cause: unknown) {
    super(`broken promise: “${promise}”\n${errorMessage(cause)}`);
    this.name = 'BrokenPromise';
    if (!(cause instanceof Error)) return;
    if ('expected' in cause && 'actual' in cause)
      Object.assign(this, { actual: cause.actual, expected: cause.expected });
    // Use the stack of the failure in the case, not that of this constructor.
    const frames = cause.stack?.split('\n').filter((line) => /^\s+at /.test(line)) ?? [];
    this.stack = [`${this.name}: ${this.message}`, ...frames].join('\n');
  }
}
