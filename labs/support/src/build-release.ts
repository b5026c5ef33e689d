import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { version as esbuildVersion } from 'esbuild';
import { bundleRelease, libraryPath } from './bundle-release.ts';
import { cached } from './cache.ts';
import { execFileAsync, spawnSync } from './children.ts';
import { inRepository } from './repository.ts';

const root = inRepository('.');

/** Where a release is in its entry of the cache. Vitest would transform a module outside `node_modules`. */
const packagePath = 'node_modules/release';

/** Why a commit can't be built here, as the reason of a skipped test. Undefined if it can be built. */
export function whyNotBuilt(commit: string): string | undefined {
  const { status } = spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root, stdio: 'ignore' });
  return status === 0 ? undefined : `needs the git history with ${commit.slice(0, 7)}: git fetch --unshallow`;
}

/**
 * The path of a commit's `lic`, and the URL of its `library.ts`. They are built once, which takes Node, npm and some
 * seconds, and kept in the cache.
 */
export async function builtRelease(commit: string): Promise<{ readonly lic: string; readonly library: string }> {
  const scripts = ['build', 'bundle'].map((step) => inRepository(`labs/support/src/${step}-release.ts`));
  const recipe = await Promise.all([...scripts, libraryPath].map((path) => readFile(path, 'utf8')));
  const entry = await cached(`release-${commit.slice(0, 7)}`, [commit, esbuildVersion, ...recipe], (empty) =>
    buildInto(join(empty, packagePath), commit),
  );
  const directory = join(entry, packagePath);
  return { lic: join(directory, 'bin/lic.js'), library: pathToFileURL(join(directory, 'dist/library.js')).href };
}

async function buildInto(directory: string, commit: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  const tree = await mkdtemp(join(tmpdir(), 'lic-release-'));
  try {
    await extract(commit, tree);
    await install(tree);
    await bundleRelease(tree, directory);
  } finally {
    await rm(tree, { recursive: true, force: true });
  }
}

/** Checks the commit out through a separate index, so this repository's work tree and index stay unchanged. */
async function extract(commit: string, tree: string): Promise<void> {
  const options = { cwd: root, env: { ...process.env, GIT_INDEX_FILE: join(tree, '.git-index') } };
  await execFileAsync('git', ['read-tree', commit], options);
  await execFileAsync('git', [`--work-tree=${tree}`, 'checkout-index', '--all'], options);
}

/** Installs the dependencies of command and client from the commit's own lockfile. */
async function install(tree: string): Promise<void> {
  const { packageManager } = await manifestIn(tree);
  const args = ['install', '--frozen-lockfile', '--prod', '--ignore-scripts', '--filter', '@lic/server...'];
  // `global-setup.ts` has set these certificates aside.
  const env = { NODE_EXTRA_CA_CERTS: process.env.LIC_REGISTRY_CA_CERTS, ...process.env };
  await execFileAsync('npx', ['-y', String(packageManager), ...args], {
    cwd: tree,
    env,
    shell: process.platform === 'win32',
  });
}

async function manifestIn(directory: string): Promise<Readonly<Record<string, unknown>>> {
  return JSON.parse(await readFile(join(directory, 'package.json'), 'utf8'));
}
