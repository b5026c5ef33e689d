// Derives a package's CommonJS build from its ES modules, for Jest and for TypeScript's `module: node16`. It is written
// to `dist/cjs`, whose package.json makes the same file names, declarations included, mean CommonJS.
import { readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { build } from 'esbuild';
import { write, writeJson } from './files.mjs';

/** @typedef {import('../workspace/packages.mjs').Manifest} Manifest */
/** @typedef {import('../workspace/packages.mjs').Target} Target */

/** Dependencies that have no CommonJS build, and are therefore bundled into ours. */
export const inlined = ['@exodus/bytes', '@noble/hashes', '@scure/base', 'canonicalize', 'postgres'];

/**
 * Writes `dist/cjs` of a package.
 *
 * @param {{ from: string; to: string }} directories The built package, and its copy.
 * @param {Manifest} manifest
 * @param {readonly string[]} files Its modules and declarations, relative to its directory.
 */
export const writeCommonJs = async ({ from, to }, manifest, files) => {
  await build({
    absWorkingDir: from,
    entryPoints: files.filter((file) => file.endsWith('.js')),
    outbase: 'dist',
    outdir: join(to, 'dist/cjs'),
    bundle: true,
    format: 'cjs',
    platform: 'node',
    // Jest has no `import()` without a flag.
    supported: { 'dynamic-import': false },
    logOverride: { 'empty-import-meta': 'error' },
    logLevel: 'error',
    plugins: [fileByFile(from)],
  });
  for (const file of files.filter((name) => name.endsWith('.d.ts')))
    write(join(to, file.replace('dist', 'dist/cjs')), declarationOf(from, file, manifest));
  const { sideEffects, imports } = manifest;
  writeJson(join(to, 'dist/cjs/package.json'), {
    type: 'commonjs',
    sideEffects,
    imports: imports && moved(imports, './'),
  });
};

/**
 * A declaration file with paths in place of subpath imports (`#crypto`), which `moduleResolution: node10` does not
 * know.
 *
 * @param {string} directory
 * @param {string} file
 * @param {Manifest} manifest
 */
const declarationOf = (directory, file, { imports = {} }) =>
  Object.entries(imports).reduce(
    (text, [name, target]) => {
      const path = relative(dirname(file), typesOf(target)).replaceAll(sep, '/').replace('.d.ts', '.js');
      return text.replaceAll(`'${name}'`, `'./${path}'`);
    },
    readFileSync(join(directory, file), 'utf8'),
  );

/**
 * Keeps all imports but those of {@link inlined}, so that the entry points still share their classes and state.
 *
 * @param {string} directory
 * @returns {import('esbuild').Plugin}
 */
const fileByFile = (directory) => ({
  name: 'file by file',
  setup(builder) {
    builder.onResolve({ filter: /./ }, ({ path, importer }) => {
      const isKept = importer.startsWith(join(directory, 'dist')) && !inlined.some((name) => path.startsWith(name));
      return isKept ? { path, external: true } : undefined;
    });
  },
});

/**
 * Adds the CommonJS build to a manifest: to `exports`, and to the fields that TypeScript reads instead under
 * `moduleResolution: node10`.
 *
 * @param {Manifest} manifest
 */
export const manifestWithCommonJs = (manifest) => {
  const { exports = {} } = manifest;
  const { '.': types, ...others } = mapped(exports, (target) => moved(typesOf(target), './dist/cjs/'));
  const subpaths = Object.entries(others)
    .filter(([path]) => !path.includes('*'))
    .map(([path, file]) => [path.slice('./'.length), [file]]);
  return {
    ...manifest,
    exports: { ...mapped(exports, withCommonJs), './package.json': './package.json' },
    ...(typeof types === 'string' && { types, main: types.replace('.d.ts', '.js') }),
    ...(subpaths.length > 0 && { typesVersions: { '*': Object.fromEntries(subpaths) } }),
  };
};

/** @param {Target} target @returns {string} */
const typesOf = (target) => (typeof target === 'string' ? target : typesOf(target.types ?? target.node ?? ''));

/**
 * Adds the CommonJS build to an entry of `exports`. Node itself can `require` ES modules, and selects them by
 * `module-sync`, so a program that uses both `import` and `require` has one copy of each class.
 *
 * @param {Target} target
 * @returns {Target}
 */
const withCommonJs = (target) => {
  if (typeof target === 'string') return target;
  const { types, default: module } = target;
  if (types === undefined || module === undefined) return mapped(target, withCommonJs);
  return {
    require: { types: moved(types, './dist/cjs/'), 'module-sync': module, default: moved(module, './dist/cjs/') },
    default: target,
  };
};

/** @param {Target} target @param {string} directory @returns {Target} */
const moved = (target, directory) =>
  typeof target === 'string'
    ? target.replace('./dist/', directory)
    : mapped(target, (inner) => moved(inner, directory));

/** @param {Record<string, Target>} conditions @param {(target: Target) => Target} change */
const mapped = (conditions, change) =>
  Object.fromEntries(Object.entries(conditions).map(([name, target]) => [name, change(target)]));
