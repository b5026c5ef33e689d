import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { StepError } from '../workspace/process.mjs';

/** Writes a file, and creates its directory. @param {string} path @param {string | Uint8Array} content */
export const write = (path, content) => {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
};

/** @param {string} path @param {unknown} value */
export const writeJson = (path, value) => write(path, `${JSON.stringify(value, null, 2)}\n`);

/** @param {string} path */
export const sha256Of = (path) => createHash('sha256').update(readFileSync(path)).digest('hex');

/** The file that an environment variable names, relative to where npm was started. @param {string} variable */
export const fileNamedBy = (variable) => {
  const value = process.env[variable] ?? '';
  if (value === '') return undefined;
  const path = resolve(process.env.INIT_CWD ?? '.', value);
  if (!existsSync(path) || !statSync(path).isFile())
    throw new StepError(`${variable} names ${path}, which is not a file.`);
  return path;
};

/**
 * Gives `work` a directory that is removed afterwards.
 *
 * @template Value
 * @param {(directory: string) => Promise<Value>} work
 */
export const inTemporaryDirectory = async (work) => {
  const directory = mkdtempSync(join(tmpdir(), 'lic-release-'));
  const remove = () => rmSync(directory, { recursive: true, force: true });
  // After Ctrl-C, `capture` exits without running the `finally` block.
  process.once('exit', remove);
  try {
    return await work(directory);
  } finally {
    process.off('exit', remove);
    remove();
  }
};
