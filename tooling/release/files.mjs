import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Writes a file, and makes its folder. @param {string} path @param {string | Uint8Array} content */
export const write = (path, content) => {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
};

/** @param {string} path @param {unknown} value */
export const writeJson = (path, value) => write(path, `${JSON.stringify(value, null, 2)}\n`);

/**
 * Gives `work` a folder that is removed afterwards.
 *
 * @template Value
 * @param {(folder: string) => Promise<Value>} work
 */
export const inTemporaryFolder = async (work) => {
  const folder = mkdtempSync(join(tmpdir(), 'lic-release-'));
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
