import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../workspace/process.mjs';

test('every failure is counted with its message, and a skip carries its reason, and a test that is left out is no skip', () => {
  const directory = mkdtempSync(join(tmpdir(), 'lic-outcome-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'outcome.json');

  const fixture = join(root, 'tooling/vitest/fixture');
  const args = [
    'run',
    '--tags-filter=!slow',
    '--config',
    join(fixture, 'vitest.config.ts'),
    '--reporter',
    join(root, 'tooling/vitest/outcome-reporter.ts'),
  ];
  spawnSync(join(root, 'node_modules/.bin/vitest'), args, { cwd: fixture, env: { ...process.env, LIC_OUTCOME: file } });

  const message = 'expected by outcome-reporter.ci.test.ts';
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({
    passed: 2,
    failed: [
      { name: 'an error outside of any test', message },
      { name: 'fixture: all-outcomes.ts > behind a hook that throws', message },
      {
        name: 'fixture: all-outcomes.ts > fails',
        message: 'expected 1 to be 2 // Object.is equality\n- Expected\n+ Received\n\n- 2\n+ 1',
      },
      { name: 'fixture: all-outcomes.ts > behind a hook that throws > never runs', message: '' },
      { name: 'fixture: cannot-be-loaded.ts', message },
    ],
    skipped: [
      { name: 'fixture: notes why it skips', reason: 'the moon is full' },
      { name: 'fixture: says nothing', reason: '' },
      { name: 'fixture: etcd (needs etcd-server) > elects', reason: 'needs etcd-server' },
    ],
  });
});
