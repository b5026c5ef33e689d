import { readdir, realpath, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';

/** Packs built packages and their dependencies: ours into `.tgz` files as for a release, others into `.tar` files. */
export async function packPackages(names: readonly string[], directory: string): Promise<void> {
  await outputOf([process.execPath, inRepository('tooling/release/pack-offline.mjs'), directory, ...names]);
}

/** Installs built packages from tarballs that are packed as for a release. It needs no registry. */
export async function installPackages(names: readonly string[], directory: string): Promise<void> {
  await using packed = await TemporaryDirectory.make();
  await packPackages(names, packed.path);
  await writeFile(join(directory, 'package.json'), '{}');
  await installPacked(packed.path, directory);
}

/** Installs the result of {@link packPackages} into a project, and links the repository's copies of `tools`. */
export async function installPacked(packed: string, project: string, tools: readonly string[] = []): Promise<void> {
  const tarballs = (await readdir(packed))
    .filter((name) => /\.(tgz|tar)$/.test(name))
    .map((name) => join(packed, name));
  const links = await Promise.all(tools.map((name) => realpath(inRepository(`node_modules/${name}`))));
  const flags = ['--offline', '--no-audit', '--no-fund', '--ignore-scripts', `--cache=${join(packed, 'cache')}`];
  await outputOf(['npm', 'install', ...flags, ...tarballs, ...links], project);
}
