// Links pnpm into every package's node_modules/.bin, so that `pnpm exec turbo` works. The root has its own pnpm, for
// people who have only npm. Under `pnpm exec`, turbo finds that copy by the relative path ./node_modules/.bin/pnpm, and
// then starts that path in the directory of each package that has scripts.
const { pnpm } = require('./tooling/package.json').devDependencies;

exports.hooks = {
  /** @param {{ name?: string; scripts?: object; devDependencies?: Record<string, string> }} manifest */
  readPackage: (manifest) =>
    manifest.name?.startsWith('@lic/') && manifest.scripts !== undefined
      ? { ...manifest, devDependencies: { ...manifest.devDependencies, pnpm } }
      : manifest,
};
