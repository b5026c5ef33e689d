import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { succeed } from '../workspace/process.mjs';
import { parseChangeset } from './changelog.mjs';
import { assertDescribed, changedSince } from './undescribed-changes.mjs';

const names = {
  'packages/core': '@lic/core',
  'packages/shared/usage': '@lic/usage',
  'apps/server': '@lic/server',
  'clients/c': '@lic/client-c',
  'clients/cpp': '@lic/client-cpp',
};

function check(path: string, { changeset = '', newer = '' } = {}): () => void {
  const changelog = `# lic\n\n${newer}## 0.3.0\n\n### New\n\n- **All:** Bookings.\n`;
  const parts = Object.entries(names).map(([directory, name]) => ({ name, directory }));
  const changes = [parseChangeset('change.md', changeset)];
  return () => assertDescribed({ released: '0.3.0', changed: [path], parts, changelog, changes });
}

test.for([
  ['packages/core/src/index.ts', '@lic/core'],
  ['packages/shared/usage/src/csv/rows.ts', '@lic/usage'],
  ['apps/console/src/main.tsx', '@lic/server'],
  ['apps/jobs/src/commands.ts', '@lic/server'],
  ['clients/c/src/client.c', '@lic/client-c'],
  ['clients/c/include/lic.hpp', '@lic/client-cpp'],
] as const)('a release with a change of %s needs a changeset for %s', ([path, name]) => {
  expect(check(path)).toThrow(`changeset:\n  ${name}, for example in ${path}\nAdd`);
  expect(check(path, { changeset: `---\n"${name}": patch\n---\n\nA crash.\n` })).not.toThrow();
});

test.for([
  `---\n'@lic/client-cpp': patch\n---\n\nUnlike '@lic/client-c': patch\n`,
  `---\n'@lic/client-c': none\n---\n\nA crash.\n`,
  `---\n'@lic/client-c': patch\n---\n`,
  `---\n'@lic/client-c': patch\n---\n\nSummary: Fewer crashes.\n`,
])('the changeset %j describes no change of the C client', (changeset) => {
  expect(check('clients/c/src/client.c', { changeset })).toThrow('@lic/client-c,');
});

test('after a bump, a product needs its own entry, and another package may be behind that of a product', () => {
  const entryFor = (title: string) => ({ newer: `## 0.4.0\n\n### Fixed\n\n- **${title}:** A crash.\n\n` });
  expect(check('clients/c/src/client.c', entryFor('Server'))).toThrow('@lic/client-c');
  expect(check('clients/c/src/client.c', entryFor('Server, C'))).not.toThrow();
  expect(check('packages/core/src/index.ts', entryFor('`usage`'))).toThrow('@lic/core');
  expect(check('packages/core/src/index.ts', entryFor('`core`'))).not.toThrow();
  expect(check('packages/core/src/index.ts', entryFor('Server'))).not.toThrow();
});

test.for([
  'packages/core/src/index.test.ts',
  'packages/core/src/testing/model.ts',
  'labs/e2e/src/guide-stage.ts',
  'clients/c/README.md',
  'clients/c/tests/client.c',
])('%s needs no changeset', (path) => {
  expect(check(path)).not.toThrow();
});

test('a move of a package into a group is no change, and hides none', { tags: 'slow' }, async () => {
  const tree = mkdtempSync(join(tmpdir(), 'lic-moved-'));
  onTestFinished(() => rmSync(tree, { recursive: true }));
  const git = (...args: string[]): Promise<string> => succeed('git', ['-C', tree, ...args]);
  mkdirSync(join(tree, 'packages/usage/src'), { recursive: true });
  mkdirSync(join(tree, 'packages/shared'));
  writeFileSync(join(tree, 'packages/usage/package.json'), JSON.stringify({ name: '@lic/usage' }, null, 2));
  for (const name of ['kept', 'edited', 'removed', 'old'])
    writeFileSync(join(tree, `packages/usage/src/${name}.ts`), `${name}\n`);
  await git('init', '--quiet');
  await git('add', '.');
  const release = { version: '0.3.0', commit: (await git('write-tree')).trim() };
  const directory = 'packages/shared/usage';
  const changed = () => changedSince(release, [{ name: '@lic/usage', directory }], tree);

  await git('mv', 'packages/usage', directory);
  expect(await changed()).toEqual([]);

  const source = (name: string): string => `${directory}/src/${name}.ts`;
  writeFileSync(join(tree, source('edited')), 'other\n');
  rmSync(join(tree, source('removed')));
  await git('mv', source('old'), source('new'));
  expect((await changed()).sort()).toEqual(['edited', 'new', 'old', 'removed'].map(source));
});
