import { readdir, writeFile } from 'node:fs/promises';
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
  const tarballs = (await readdir(packed.path)).map((name) => packed.at(name));
  await writeFile(join(directory, 'package.json'), '{}');
  const flags = ['--offline', '--no-audit', '--no-fund', '--ignore-scripts', `--cache=${packed.at('cache')}`];
  await outputOf(['npm', 'install', ...flags, ...tarballs], directory);
}
