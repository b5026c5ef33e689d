import { readFileSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { javascriptClient } from './clients/javascript.ts';
import { summary } from './report.ts';
import { runSuite } from './runner/run-suite.ts';
import { scenarios } from './scenarios/scenarios.ts';

it('the built JavaScript client passes the quick scenarios against fake servers', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const clients = [javascriptClient(directory.path)];
  const quick = scenarios.filter((scenario) => scenario.triad === undefined && scenario.isSlow !== true);
  const results = await runSuite({ clients, scenarios: quick });
  expect(summary(clients, results)).toBe(`JavaScript: ${quick.length} passed, 0 failed`);
  // The bundler names each file that it has read.
  expect(readFileSync(directory.at('driver.mjs'), 'utf8')).toContain('packages/client/dist/node.js');
});

it('scenarios have different names', () => {
  expect(new Set(scenarios.map(({ name }) => name)).size).toBe(scenarios.length);
});
