import { join } from 'node:path';
import { bundlePackages } from '../bundling/bundle-packages.mjs';
import { types } from '../checks/checks.mjs';
import { publishedDirectories } from '../workspace/packages.mjs';
import { root, succeed } from '../workspace/process.mjs';

/** Writes the bundles and declarations of the published packages, without a type check. */
export const buildPublished = async () => {
  console.error('Building');
  const [command, ...args] = types;
  const libraries = publishedDirectories().filter((path) => path.startsWith(join(root, 'packages')));
  await Promise.all([bundlePackages(publishedDirectories()), succeed(command, [...args, '--noCheck', ...libraries])]);
};
