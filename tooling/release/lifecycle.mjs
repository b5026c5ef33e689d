// The scripts `prepack`, `postpack` and `prepublishOnly` of every published package. They make `pnpm pack` pack the
// release's files, and refuse the commands that would make anything else.
import { readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { bootstrap } from '../workspace/bootstrap.mjs';

const directory = process.cwd();

/** The manifests' `publishConfig.directory`. */
const staged = join(directory, '.staged');

/** @param {string} message */
const refuse = (message) => {
  console.error(message);
  process.exitCode = 1;
};

const stage = async () => {
  rmSync(staged, { recursive: true, force: true });
  bootstrap();
  // These modules need the installed dependencies.
  await (await import('./build.mjs')).buildPublished();
  await (await import('./stage.mjs')).stagePackage(directory, staged);
  (await import('./manual.mjs')).writeChangelog(staged);
};

/** Removes the staged files. pnpm writes the tarball among them, unless it is given an absolute destination. */
const removeStaged = () => {
  const paths = readdirSync(staged, { recursive: true, encoding: 'utf8' });
  const tarballs = paths.filter((path) => path.endsWith('.tgz'));
  for (const name of readdirSync(staged))
    if (!tarballs.some((path) => path.startsWith(name))) rmSync(join(staged, name), { recursive: true });
};

// The user agent would not do: an npm that pnpm has started inherits it.
const isPnpm = basename(process.env.npm_execpath ?? '').startsWith('pnpm');

switch (process.env.npm_lifecycle_event) {
  case 'prepack':
    if (isPnpm) await stage();
    else
      refuse(
        "Only pnpm can pack a package from its directory.\n  Hint: run `pnpm pack` here, or `npm run pack` in the repository's root.",
      );
    break;
  case 'postpack':
    removeStaged();
    break;
  default:
    refuse(
      "This command would publish an incomplete release.\n  Hint: run `pnpm changeset publish` in the repository's root.",
    );
}
