import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { whyNotBuilt } from '@lic/support/build-release';
import { builtOnce } from '@lic/support/built-once';
import { previousRelease } from '@lic/support/releases';
import { inRepository } from '@lic/support/repository';
import { sh } from '@lic/support/shell';
import { build } from 'esbuild';
import type { ClientUnderTest, DriverCommand } from './client-under-test.ts';
import { readRegistration } from './registration.ts';

/** These clients as they were in the previous release, with its drivers. Each is built once from the git history. */
export function releasedClients(current: readonly ClientUnderTest[]): readonly ClientUnderTest[] {
  const { commit, version } = previousRelease;
  return current.map(({ id, name, missing }) => ({
    id: `${id}@${version}`,
    name: `${name} ${version}`,
    missing: missing || (whyNotBuilt(commit) ?? ''),
    async build() {
      const recipe = ['labs/conformance/src/clients/released.ts'];
      const tree = await builtOnce(`driver-${id}-${version}`, recipe, (empty) => buildIn(empty, id, commit));
      if (id === 'javascript') return { argv: [process.execPath, join(tree, 'driver.mjs')], directory: tree };
      return JSON.parse(await readFile(join(tree, 'driver.json'), 'utf8')) as DriverCommand;
    },
  }));
}

async function buildIn(tree: string, id: string, commit: string): Promise<void> {
  await sh(`git archive ${commit} | tar -x -C '${tree}'`, inRepository('.'));
  if (id === 'javascript') return bundleDriver(tree);
  const command = await readRegistration(join(tree, `clients/${id}/conformance.json`)).build();
  await writeFile(join(tree, 'driver.json'), JSON.stringify(command));
}

/** The release's own packages get this repository's copies of their dependencies. */
async function bundleDriver(tree: string): Promise<void> {
  const outfile = join(tree, 'driver.mjs');
  const paths = await readdir(join(tree, 'packages'), { recursive: true });
  const packages = paths.filter((path) => basename(path) === 'package.json').map((path) => dirname(path));
  await mkdir(join(tree, 'node_modules/@lic'), { recursive: true });
  for (const path of packages) await symlink(`../../packages/${path}`, join(tree, 'node_modules/@lic', basename(path)));
  await build({
    entryPoints: [join(tree, 'labs/conformance/src/clients/javascript-driver.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['@lic/source', 'module'],
    nodePaths: ['packages/core', 'packages/transport-ws', 'node_modules/.pnpm'].map((path) =>
      inRepository(`${path}/node_modules`),
    ),
  });
}
