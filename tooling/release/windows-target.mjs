// What `lic.exe` needs beyond the executables of other systems.
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { newerWine } from '../ci/debian-programs.mjs';
import { root, StepError } from '../workspace/process.mjs';
import { inTemporaryDirectory } from './files.mjs';

/** The Wine in the cache comes before the system's. */
const pathWithWine = () => [join(newerWine.prefix, 'bin'), process.env.PATH].join(delimiter);

/** The major version of Wine, if it is installed. */
export const wineVersion = () => {
  const { stdout } = spawnSync('wine', ['--version'], { env: { ...process.env, PATH: pathWithWine() } });
  const [, major] = /^wine-(\d+)/.exec(String(stdout)) ?? [];
  return major === undefined ? undefined : Number(major);
};

/**
 * Runs Node for Windows, and resolves to its output. Only the same build of Node can prepare an application and its
 * code cache.
 *
 * @param {string} node
 * @param {readonly string[]} args
 */
export const runInWine = (node, args) =>
  inTemporaryDirectory(async (directory) => {
    const env = {
      ...process.env,
      PATH: pathWithWine(),
      NODE_OPTIONS: '',
      // A prefix may claim to be Windows 7, and a new one would offer to download .NET and a browser engine.
      NODE_SKIP_PLATFORM_CHECK: '1',
      WINEDLLOVERRIDES: 'mscoree,mshtml=',
      WINEDEBUG: '-all',
    };
    // Under Wine, Node can't write to a Unix pipe.
    const log = join(directory, 'log');
    const output = openSync(log, 'w');
    const { status } = spawnSync('wine', [node, ...args], {
      cwd: root,
      env,
      stdio: ['ignore', output, output],
    });
    closeSync(output);
    const text = readFileSync(log, 'utf8');
    if (status !== 0) throw new StepError(`This failed: wine ${node} ${args.join(' ')}\n${text}`);
    return text;
  });

/**
 * Removes the Authenticode signature from the end of a 64-bit Windows program, as `signtool remove` does. The injection
 * would damage it, and a file with a damaged signature can't be signed again.
 *
 * @param {Buffer} program
 */
export const withoutSignature = (program) => {
  // The offset and size of the certificate table are in the optional header, which follows 24 bytes of other headers.
  const entry = program.readUInt32LE(0x3c) + 24 + 144;
  const offset = program.readUInt32LE(entry);
  return offset === 0 ? program : program.fill(0, entry, entry + 8).subarray(0, offset);
};
