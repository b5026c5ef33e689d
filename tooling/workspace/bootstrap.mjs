// Runs on a fresh clone, so it imports only Node's built-in modules.
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, statSync, utimesSync } from 'node:fs';

const root = new URL('../../', import.meta.url);
const installed = new URL('node_modules/.modules.yaml', root);

/** A file's modification time in milliseconds, or 0 if it does not exist. @param {URL} file */
const changedMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Installs the lockfile's dependencies unless they are up to date. Exits if that fails. */
export const bootstrap = () => {
  // A plain `npm install` removes the packages, but leaves pnpm's record of them. And pnpm does not repair the root's
  // links to workspace packages that have moved.
  if (['turbo', '@lic/runtime'].some((name) => changedMs(new URL(`node_modules/${name}/package.json`, root)) === 0))
    for (const name of ['.modules.yaml', '.pnpm', '@lic'])
      rmSync(new URL(`node_modules/${name}`, root), { recursive: true, force: true });
  if (changedMs(installed) >= changedMs(new URL('pnpm-lock.yaml', root)) && changedMs(installed) > 0) return;
  const { packageManager } = JSON.parse(readFileSync(new URL('package.json', root), 'utf8'));
  console.log(`Installing dependencies with ${packageManager}`);
  const { status, error } = spawnSync('npx', ['-y', packageManager, 'install', '--frozen-lockfile'], {
    cwd: root,
    stdio: 'inherit',
    shell: process.platform === 'win32',
  });
  if (status !== 0) {
    console.error(`Installing failed (${error?.message ?? `exit code ${status}`}). It needs npm and its registry.`);
    process.exit(1);
  }
  // pnpm does not touch the file if nothing changed, and the next command would install again.
  const now = new Date();
  utimesSync(installed, now, now);
};
