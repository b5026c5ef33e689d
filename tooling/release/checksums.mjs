// SHA256SUMS and its signature. docs/run/install.md says how to verify them.
import { rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { attach, StepError } from '../workspace/process.mjs';
import { fileNamedBy, inTemporaryDirectory, sha256Of, write } from './files.mjs';

/** The releaser's SSH key, if one is named. It signs once as a test, so that a wrong key fails before the build. */
export const signingKey = async () => {
  const key = fileNamedBy('LIC_RELEASE_KEY');
  if (key !== undefined) await inTemporaryDirectory((directory) => writeChecksums(directory, [], key));
  return key;
};

/**
 * Writes `SHA256SUMS`, and with a key `SHA256SUMS.sig`.
 *
 * @param {string} directory
 * @param {readonly string[]} paths
 * @param {string} [key]
 */
export const writeChecksums = async (directory, paths, key) => {
  const sums = join(directory, 'SHA256SUMS');
  write(sums, [...new Set(paths)].map((path) => `${sha256Of(path)}  ${relative(directory, path)}\n`).join(''));
  rmSync(`${sums}.sig`, { force: true });
  // ssh-keygen gets the terminal, where it may ask for a passphrase.
  if (key !== undefined && (await attach('ssh-keygen', ['-q', '-Y', 'sign', '-n', 'file', '-f', key, sums])) !== 0)
    throw new StepError(`ssh-keygen can't sign with ${key}. LIC_RELEASE_KEY must name an SSH key.`);
};
