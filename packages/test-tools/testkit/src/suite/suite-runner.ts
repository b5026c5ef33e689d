/**
 * The part of a test runner that a compliance suite needs: `describe` and `it` of `vitest`, `node:test` or a similar
 * runner.
 */
export interface SuiteRunner {
  readonly describe: (name: string, body: () => void) => unknown;
  readonly it: (name: string, body: () => Promise<void>) => unknown;
}
