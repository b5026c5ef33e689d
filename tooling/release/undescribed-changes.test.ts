import { expect, test } from 'vitest';
import { parseChangeset } from './changelog.mjs';
import { assertDescribed } from './undescribed-changes.mjs';

const names = {
  'packages/core': '@lic/core',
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
  ['apps/console/src/main.tsx', '@lic/server'],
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

test('after a bump, the new version of the changelog has to have an entry for the part', () => {
  const path = 'packages/core/src/index.ts';
  expect(check(path, { newer: '## 0.4.0\n\n### Fixed\n\n- **Server:** A crash.\n\n' })).toThrow('@lic/core');
  expect(check(path, { newer: '## 0.4.0\n\n### Fixed\n\n- **`core`:** A crash.\n\n' })).not.toThrow();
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
