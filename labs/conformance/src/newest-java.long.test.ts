import { buildJavaProgram, java25, missingForJava25, shortRun } from '@lic/support/java-build';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import type { ClientUnderTest } from './clients/client-under-test.ts';
import { explanation } from './report.ts';
import { runSuite } from './runner/run-suite.ts';
import { scenarios } from './scenarios/scenarios.ts';

const client: ClientUnderTest = {
  id: 'java25',
  name: 'Java 25',
  missing: missingForJava25(),
  async build() {
    const [, ...args] = await buildJavaProgram('clients/java/conformance/Driver.java');
    return { argv: [java25, ...shortRun, ...args], directory: inRepository('clients/java') };
  },
};

it('the jar passes all scenarios on Java 25', { timeout: 900_000 }, async ({ skip }) => {
  skip(client.missing !== '', client.missing);
  const results = await runSuite({ clients: [client], scenarios, timeoutMs: 120_000 });
  expect(results.filter(({ outcome }) => outcome === 'failed').map(explanation)).toEqual([]);
  expect(results.map(({ outcome }) => outcome)).toContain('passed');
});
