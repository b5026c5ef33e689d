import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspace/process.mjs';
import { ciRun, longRun, longTests, runParts } from './runs.mjs';

test('the long tests are the long files and all searches', () => {
  const paths = longTests();
  expect(paths).toContain('labs/e2e/src/flood.long.test.ts');
  expect(paths).toContain('packages/test-tools/simulator/src/seeds/seeds.ci.test.ts');
  expect(paths).toContain('packages/shared/usage/src/node/independent-count.ci.test.ts');
  expect(paths).toContain('packages/core/src/json/parse-json.test.ts');
  expect(paths).toContain('labs/e2e/src/setup/replace.ci.test.ts');
  expect(paths).not.toContain('packages/client/src/client.test.ts');
  expect(paths.filter((path) => path.includes('node_modules'))).toEqual([]);
});

test('a run continues after a part that fails, and a named part runs alone', async () => {
  const failed = [{ name: 'a test', message: '' }];
  const parts = {
    first: async () => ({ passed: 1, failed, skipped: [] }),
    second: async () => ({ passed: 2, failed: [], skipped: [] }),
  };
  expect(await runParts({ env: {}, parts }, [])).toMatchObject({ passed: 3, failed });
  expect(await runParts({ env: {}, parts }, ['second'])).toMatchObject({ passed: 2, failed: [] });
});

test('docs/internals/testing.md lists the parts of both runs', () => {
  const page = readFileSync(join(root, 'docs/internals/testing.md'), 'utf8');
  const listed = (script: string) =>
    [...page.matchAll(new RegExp(`^\\| \`npm run ${script} -- ([a-z\\d.-]+)`, 'gm'))].map(([, name]) => name);
  expect(listed('test:ci')).toEqual(Object.keys(ciRun.parts));
  expect(listed('test:long')).toEqual(Object.keys(longRun.parts));
});
