// Builds what is published, in one process. In a fresh clone nothing is cached, and a process for each package takes ten times as long.
import { join } from 'node:path';
import { build } from 'tsup';
import { bundleCommand } from '../bundle-command.mjs';
import { types } from '../checks.mjs';
import { publishedFolders } from '../packages.mjs';
import { root, succeed } from '../process.mjs';

/** Writes the same bundles and declarations as `npm run build`, without a type check. */
export const buildPublished = async () => {
  console.error('Building');
  const [command, ...args] = types;
  const libraries = publishedFolders().filter((path) => path.startsWith(join(root, 'packages')));
  await Promise.all([bundleAll(), succeed(command, [...args, '--noCheck', ...libraries])]);
};

const bundleAll = async () => {
  for (const folder of publishedFolders()) {
    // tsup reads its configuration in the working folder, and esbuild keeps the one in which it was loaded.
    process.chdir(folder);
    await build({ esbuildOptions: (options) => void Object.assign(options, { absWorkingDir: folder }) });
  }
  process.chdir(root);
  await bundleCommand();
};
