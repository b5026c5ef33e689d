// Bundles what a product in the clone imports: `@lic/client`, the transports, and the packages that they depend on.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf, packageDirectories, withDependencies } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';

const imported = ['packages/client', 'packages/transport-tcp', 'packages/transport-ws'];

/** The inputs of every package's bundles, besides its own files. */
const sharedInputs = [
  'pnpm-lock.yaml',
  'tooling/bundling/tsup.ts',
  'tooling/typescript/tsconfig.base.json',
  'tooling/client-bundle',
];

/** A file's modification time in milliseconds, or 0 if it does not exist. @param {string} path */
const changedMs = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** The path and everything below it. A directory's time shows that a file was removed. @param {string} path */
const treeOf = (path) => {
  const below = statSync(path).isDirectory() ? readdirSync(path, { recursive: true, encoding: 'utf8' }) : [];
  return [path, ...below.map((name) => join(path, name))];
};

/** @param {string} directory */
const inputsOf = (directory) => ['src', 'package.json', 'tsup.config.ts'].map((name) => join(directory, name));

/** The bundles that a package exports. @param {string} directory */
const bundlesOf = (directory) =>
  (JSON.stringify(manifestOf(directory).exports).match(/dist\/[^"]+\.js/g) ?? []).map((path) => join(directory, path));

/** Writes the bundles, unless all are newer than every input. */
export const bundleClient = async () => {
  const workspace = packageDirectories();
  const directories = withDependencies(imported.map((path) => join(root, path))).filter((directory) =>
    workspace.includes(directory),
  );
  const inputs = [...sharedInputs.map((path) => join(root, path)), ...directories.flatMap(inputsOf)].flatMap(treeOf);
  const builtMs = Math.min(...directories.flatMap(bundlesOf).map(changedMs));
  if (inputs.every((path) => changedMs(path) < builtMs)) return;
  // Loading tsup takes most of a second.
  const { bundleLibraries } = await import('./bundle-packages.mjs');
  await bundleLibraries(directories);
};
