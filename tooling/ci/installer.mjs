// How tools get into the cache. This runs before anything is installed, so it imports only Node's built-in modules.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { ensureEntry, entryPath } from './cache.mjs';

/**
 * Resolves to a command's output. Rejects with its error output if it fails.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {string} [cwd]
 */
export const run = async (command, args, cwd) =>
  (await promisify(execFile)(command, args, { cwd, maxBuffer: 2 ** 26 })).stdout;

/**
 * Prints a failure instead of throwing it: whatever needs the step's files fails later.
 *
 * @param {string} title
 * @param {() => Promise<unknown>} step
 */
export const succeeds = async (title, step) => {
  try {
    await step();
    return true;
  } catch (error) {
    console.error(`${title} failed: ${error}`);
    return false;
  }
};

/**
 * A tool of an exact version. `install` resolves to whether it is in `prefix`.
 *
 * @param {{ title: string; name: string; inputs: readonly string[] }} tool
 * @param {(directory: string) => Promise<unknown>} fill
 */
export const pinnedTool = ({ title, name, inputs }, fill) => {
  const prefix = entryPath(name, inputs);
  const announceAndFill = (/** @type {string} */ directory) => {
    console.error(`Installing ${title}`);
    return fill(directory);
  };
  const install = () => succeeds(`Installing ${title}`, () => ensureEntry(prefix, announceAndFill));
  return { name, prefix, isForLongRun: false, install };
};

/** Packages from npm, in the `node_modules` of `prefix`. @param {string} name @param {readonly string[]} specs */
export const npmTool = (name, specs) => {
  const args = ['install', '--ignore-scripts', '--no-audit', '--no-fund', ...specs];
  return pinnedTool({ title: specs.join(' and '), name, inputs: args }, (directory) =>
    run('npm', [...args, '--prefix', directory]),
  );
};
