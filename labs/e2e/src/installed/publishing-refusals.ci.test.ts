// @module-tag long
// Commands that would make a broken release. publishing.long.test.ts makes a real one.
import { cpSync, utimesSync } from 'node:fs';
import { commitAll, git } from '@lic/support/git';
import { sh } from '@lic/support/shell';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { buildMsMax } from './artifacts.ts';
import { LocalRegistry, missingRegistry } from './local-registry.ts';
import { maintainerClone, pnpm } from './maintainer-clone.ts';

let clone: TemporaryDirectory;
let registry: LocalRegistry;
let firstCommit: string;

beforeAll(async () => {
  if (missingRegistry !== '') return;
  clone = await maintainerClone();
  registry = await LocalRegistry.start();
  firstCommit = (await git(clone.path, 'rev-parse', 'HEAD')).trim();
}, buildMsMax);

afterAll(async () => {
  await registry?.[Symbol.asyncDispose]();
  await clone?.[Symbol.asyncDispose]();
});

beforeEach(async ({ skip }) => {
  skip(missingRegistry !== '', missingRegistry);
  await sh(`git reset -q --hard ${firstCommit} && git tag | xargs -r git tag -d`, clone.path);
});

async function expectRefusal(directory: string, command: string, advice: string) {
  const state = () => sh('git status --porcelain --ignored && git tag', clone.path);
  const before = await state();
  const output = await sh(`! ${registry.only} ${command} 2>&1`, clone.at(directory));
  expect(output).toContain(advice);
  expect(await state()).toBe(before);
  expect(registry.tarballs()).toEqual([]);
}

it.for([
  ['.', 'npx --no changeset version', 'run `pnpm changeset version`'],
  ['.', `${pnpm} changeset version --snapshot`, 'Usage: pnpm changeset version'],
  ['.', `${pnpm} changeset pre enter next`, 'Prereleases are not supported'],
  ['.', `${pnpm} changeset tag`, '`pnpm changeset publish` creates it'],
  ['.', `${pnpm} changeset publish --dry-run`, 'Usage: pnpm changeset publish'],
  ['.', `${pnpm} changeset publish`, 'there are pending changesets'],
  ['.', `${pnpm} -r publish --no-git-checks`, 'run `pnpm changeset publish`'],
  ['.', `${pnpm} pack`, 'run `npm run pack`'],
  ['.', 'npm publish', 'run `pnpm changeset publish`'],
  ['packages/client', 'npm pack', 'run `pnpm pack`'],
  ['packages/client', 'npm publish', 'run `pnpm changeset publish`'],
  ['packages/client', `${pnpm} publish --no-git-checks`, 'run `pnpm changeset publish`'],
] as const)('in %s, `%s` changes nothing and says why', ([directory, command, advice]) =>
  expectRefusal(directory, command, advice),
);

it('does not publish a staging directory that an interrupted command has left', async () => {
  const stale = clone.at('packages/interfaces/.staged/package.json');
  cpSync(clone.at('packages/interfaces/package.json'), stale);
  utimesSync(stale, 0, 0);
  const command = `${pnpm} publish --no-git-checks --ignore-scripts`;
  await expectRefusal('packages/interfaces', command, 'has not staged @lic/interfaces');
});

it('publishes nothing through Changesets alone', { tags: 'long' }, () =>
  expectRefusal('.', 'npx --no changeset publish', 'run `pnpm changeset publish`'),
);

it('publishes only a commit, and only the one that has the tag of its version', async () => {
  await sh(`rm .changeset/*.md && git tag --no-sign v$(node -p 'require("./package.json").version')`, clone.path);
  await expectRefusal('.', `${pnpm} changeset publish`, 'there are uncommitted changes');
  await commitAll(clone.path);
  await expectRefusal('.', `${pnpm} changeset publish`, 'is the tag of another commit');
});
