// Watches the sources of the `lic` command, in whichever package they are.
import { context } from 'esbuild';
import { root } from '../workspace/process.mjs';
import { commandEntry } from './bundle-command.mjs';
import { consoleSources } from './bundle-console.mjs';
import { reviewProgramEntry } from './bundle-review-program.mjs';

/**
 * Calls `onChange` now, and after each change of a source. A change during a call causes another call after it.
 *
 * The command consists of three bundles, of which two are embedded in the third. esbuild follows the imports of all
 * three here, only to learn which files to watch, so its output and its errors are dropped.
 *
 * @param {() => Promise<void>} onChange
 */
export const watchCommand = async (onChange) => {
  const watcher = await context({
    absWorkingDir: root,
    entryPoints: [commandEntry, `packages/server-app/${reviewProgramEntry}`, ...consoleSources],
    bundle: true,
    write: false,
    outdir: 'unused',
    platform: 'node',
    format: 'esm',
    conditions: ['@lic/source', 'module'],
    loader: { '.svg': 'copy', '.html': 'copy' },
    // Each build rewrites this package's module, which would start the next build.
    external: ['@lic/console'],
    logLevel: 'silent',
    plugins: [{ name: 'on change', setup: (build) => build.onEnd(onChange) }],
  });
  await watcher.watch();
};
