const { statSync } = require('node:fs');
const { basename, join } = require('node:path');
const { pnpm } = require('./tooling/package.json').devDependencies;

exports.hooks = {
  /**
   * Links pnpm into every package's node_modules/.bin, so that `pnpm exec turbo` works. The root has its own pnpm, for
   * people who have only npm. Under `pnpm exec`, turbo finds that copy by the relative path ./node_modules/.bin/pnpm,
   * and then starts that path in the directory of each package that has scripts.
   *
   * @param {{ name?: string; scripts?: object; devDependencies?: Record<string, string> }} manifest
   */
  readPackage: (manifest) =>
    manifest.name?.startsWith('@lic/') && manifest.scripts !== undefined
      ? { ...manifest, devDependencies: { ...manifest.devDependencies, pnpm } }
      : manifest,

  /**
   * Lets pnpm pack or publish only what `prepack` has staged during this command. Unlike a script, this hook also runs
   * under `--ignore-scripts`.
   *
   * @param {{ name: string }} manifest
   * @param {string} directory
   */
  beforePacking: (manifest, directory) => {
    const isFresh = statSync(join(directory, 'package.json')).mtimeMs >= performance.timeOrigin;
    if (basename(directory) === '.staged' && isFresh) return manifest;
    throw new Error(
      `This command has not staged ${manifest.name}.\n  Hint: run \`npm run pack\` or \`pnpm changeset publish\` in the repository's root.`,
    );
  },
};
