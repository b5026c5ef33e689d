// Bundles the runner of the conformance suite from the sources, so that it starts without a build of all packages.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { root } from '../workspace/process.mjs';

/** The runner's path. */
export const conformanceScript = join(root, 'labs/conformance/dist/main.js');

/** Writes {@link conformanceScript}. */
export const bundleConformance = async () => {
  await build({
    entryPoints: [join(root, 'labs/conformance/src/main.ts')],
    outfile: conformanceScript,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['@lic/source', 'module'],
    external: ['esbuild'],
    // Some dependencies are CommonJS and call `require` for Node's own modules.
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
    logLevel: 'error',
  });
};

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundleConformance();
