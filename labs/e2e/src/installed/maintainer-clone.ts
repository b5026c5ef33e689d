import { writeFileSync } from 'node:fs';
import { commitAll } from '@lic/support/git';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { repository, snapshot } from './artifacts.ts';

/** Runs the repository's pnpm, in the root or in a package's directory. */
export const pnpm = 'npx --no -- pnpm';

/**
 * An installed copy of the working tree, with the history and without tags. It has a committed changeset for all
 * packages, so a version can be made from any commit.
 */
export async function maintainerClone(): Promise<TemporaryDirectory> {
  const clone = await TemporaryDirectory.make();
  await sh(
    `git clone -q '${await snapshot()}' . && git fetch -q --no-tags '${repository}' HEAD:refs/heads/history && npm run clean`,
    clone.path,
  );
  const names = await sh(
    `git grep -hoP '^  "name": \\K"@lic/.+"' -- {apps,clients,packages}/'*/package.json'`,
    clone.path,
  );
  writeFileSync(
    clone.at('.changeset/trial.md'),
    `---\n${names.replaceAll('\n', ': patch\n')}---\n\nA trial release.\n`,
  );
  await commitAll(clone.path);
  return clone;
}
