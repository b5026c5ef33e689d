// Bundles the console, and writes its files as one module: a server that is a single executable has no files to read.
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { root } from '../workspace/process.mjs';

/** @type {Record<string, string>} */
const mediaTypes = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
};

const directory = join(root, 'apps/console');
const entryPoints = ['src/main.tsx', 'src/styles/console.css', 'src/logo.svg'];
const pageTemplate = 'src/index.html';

/** The files from which all sources of the console are reached. */
export const consoleSources = [...entryPoints, pageTemplate].map((path) => join(directory, path));

/**
 * The encoding detector is five times the size of the console, and only a staff list needs it, so it is a file of its
 * own. esbuild's `splitting` would do the same to the charts, which must still open once the page's server has stopped.
 */
const detectorFile = 'jschardet.js';

/** @type {import('esbuild').Plugin} */
const smallDecoders = {
  name: 'small decoders',
  setup(builder) {
    builder.onResolve({ filter: /^jschardet$/ }, () => ({ path: `./${detectorFile}`, external: true }));
    // This entry point has the same exports, and uses the browser's own decoders.
    builder.onResolve({ filter: /^@exodus\/bytes\/encoding-lite\.js$/ }, ({ kind, resolveDir }) =>
      builder.resolve('@exodus/bytes/encoding-browser.js', { kind, resolveDir }),
    );
  },
};

const bundleDetector = async () => {
  const { outputFiles } = await build({
    absWorkingDir: join(root, 'packages/shared/text'),
    entryPoints: ['jschardet'],
    outfile: detectorFile,
    write: false,
    bundle: true,
    minify: true,
    format: 'esm',
  });
  return outputFiles;
};

/** Writes the module that `@lic/console` exports, from the sources. */
export const bundleConsole = async () => {
  const { outputFiles } = await build({
    absWorkingDir: directory,
    entryPoints,
    entryNames: '[name]-[hash]',
    assetNames: '[name]-[hash]',
    loader: { '.svg': 'copy' },
    outdir: 'assets',
    write: false,
    bundle: true,
    minify: true,
    format: 'esm',
    target: ['chrome123', 'firefox128', 'safari17.5'],
    conditions: ['@lic/source'],
    logLevel: 'warning',
    plugins: [smallDecoders],
  });

  const files = [...outputFiles, ...(await bundleDetector())].map(({ path, text }) => ({
    path: `assets/${basename(path)}`,
    text,
  }));
  const page = files.reduce(
    (html, { path }) => html.replace(path.replace(/-\w+\./, '.'), path),
    await readFile(join(directory, pageTemplate), 'utf8'),
  );
  const assets = Object.fromEntries(
    [{ path: '', text: page }, ...files].map(({ path, text }) => [
      `/${path}`,
      { type: mediaTypes[extname(path) || '.html'], text },
    ]),
  );

  // Another build may read the module at this moment, so it is replaced in one step.
  const target = join(directory, 'dist/files.js');
  await mkdir(join(directory, 'dist'), { recursive: true });
  await writeFile(`${target}.${process.pid}`, `export const consoleFiles = ${JSON.stringify(assets)};\n`);
  await rename(`${target}.${process.pid}`, target);
};

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundleConsole();
