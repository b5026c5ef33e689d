// Bundles packages in one process. A process for each package takes five times as long.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'tsup';
import { root } from '../workspace/process.mjs';
import { bundleCommand } from './bundle-command.mjs';

/**
 * Writes each package's bundles into its `dist`, in the given order.
 *
 * @param {readonly string[]} directories Directories without a `tsup.config.ts` are skipped.
 */
export const bundleLibraries = async (directories) => {
  for (const directory of directories.filter((path) => existsSync(join(path, 'tsup.config.ts')))) {
    // tsup reads its configuration in the working directory, and esbuild keeps the directory in which it was loaded.
    process.chdir(directory);
    await build({ esbuildOptions: (options) => void Object.assign(options, { absWorkingDir: directory }) }).finally(
      () => process.chdir(root),
    );
  }
};

/** Runs {@link bundleLibraries}, and then bundles the `lic` command. @param {readonly string[]} directories */
export const bundlePackages = async (directories) => {
  await bundleLibraries(directories);
  await bundleCommand();
};
