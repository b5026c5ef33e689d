import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { expect, test } from 'vitest';
import { root } from '../process.mjs';
import { actionlint } from './conda-programs.mjs';

const workflow = join(root, '.github/workflows/ci.yml');

test('the workflow calls .ci/run, with the whole git history', () => {
  expect(readFileSync(workflow, 'utf8')).toMatch(/fetch-depth: 0$.*- run: \.ci\/run$/ms);
});

test(".ci/run has the short tests on the machine's Node, and then all tests on the Node of releases", () => {
  const steps = readFileSync(join(root, '.ci/run'), 'utf8').match(/(?<=^step )npm .*|newest-node\.mjs|^export PATH/gm);
  expect(steps).toEqual([
    // Nothing is built yet, so this also shows that no untagged test needs the build.
    'npm test',
    'npm run check',
    'newest-node.mjs',
    'export PATH',
    'npm run docs',
    'npm run test:ci',
  ]);
});

test('the workflow runs the long tests on a schedule', () => {
  expect(readFileSync(workflow, 'utf8')).toMatch(/- cron: .*npm run test:long\s+if: github.event_name == 'schedule'/s);
});

test('actionlint accepts the workflow', ({ skip }) => {
  skip(actionlint.missing() !== '', actionlint.missing());
  expect(spawnSync(actionlint.path, [workflow], { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
});
