// Chooses the build of Node that becomes an executable: the releaser's, a pinned one, or the one that runs this.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pinnedNode, whyNotAsPinned } from '../ci/newest-node.mjs';
import { windowsNode } from '../ci/windows-node.mjs';
import { StepError, succeed } from '../workspace/process.mjs';
import { fileNamedBy, sha256Of } from './files.mjs';
import { runInWine, wineVersion } from './windows-target.mjs';

/**
 * @typedef {object} NodeBuild
 * @property {string} path
 * @property {NodeJS.Platform} platform
 * @property {string} arch
 * @property {string} version
 * @property {string} sha256 Of the program, before the command is injected.
 * @property {string} origin For the bill of materials.
 * @property {string} licenseText
 * @property {(args: readonly string[]) => Promise<string>} run
 */

/** @typedef {{ path: string; origin: string }} Source */

/** The marker in Node's binary that postject switches on when it injects an application. */
export const fuse = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2';

/** For `npm run binary`, `npm run deb` and `npm run rpm`. */
export const localNode = async () =>
  inspect(supplied('LIC_NODE') ?? { path: process.execPath, origin: 'the Node that ran the build' }, process.platform);

/** For a release's executable of this system. */
export const releaseNode = async () => {
  if (!pinnedNode.runsHere || supplied('LIC_NODE') !== undefined) return localNode();
  await pinnedNode.install();
  assertAsPinned(pinnedNode);
  return inspect(pinnedNode, process.platform);
};

/** Why `lic.exe` can't be made on a system other than Windows. Empty if it can. */
export const missingForWindows = () => {
  const version = wineVersion();
  // The releaser's Node may be one that runs under an older Wine.
  const isUsable = version !== undefined && (version >= 10 || supplied('LIC_WINDOWS_NODE') !== undefined);
  return isUsable ? '' : 'needs Wine 10 or later. On Debian 12: node tooling/ci/tools.mjs wine';
};

/** For `lic.exe`, on a system other than Windows. */
export const nodeForWindows = async () => inspect(supplied('LIC_WINDOWS_NODE') ?? (await pinnedForWindows()), 'win32');

/** @param {string} variable @returns {Source | undefined} */
const supplied = (variable) => {
  const named = fileNamedBy(variable);
  if (named === undefined) return undefined;
  const path = realpathSync(named);
  // The directory in an archive of the Node.js project has the archive's name.
  return { path, origin: `supplied by the releaser, from ${basename(dirname(path).replace(/\/bin$/, ''))}` };
};

/** @returns {Promise<Source>} */
const pinnedForWindows = async () => {
  await windowsNode.install();
  assertAsPinned(windowsNode);
  return windowsNode;
};

/** @param {Parameters<typeof whyNotAsPinned>[0]} pin */
const assertAsPinned = (pin) => {
  const problem = whyNotAsPinned(pin);
  if (problem !== '') throw new StepError(problem);
};

/** @param {Source} source @param {NodeJS.Platform} platform @returns {Promise<NodeBuild>} */
const inspect = async ({ path, origin }, platform) => {
  const program = readFileSync(path);
  if (!program.includes(fuse))
    throw new StepError(
      `${path} can't be made a single executable: it is not Node, or loads Node from a shared library. Use the program in an unpacked archive of the Node.js project.`,
    );
  if ((program.toString('latin1', 0, 2) === 'MZ') !== (platform === 'win32'))
    throw new StepError(`${path} is not a Node for ${platform}.`);
  const licenseText = readFileSync(licenseBeside(path), 'utf8');
  /** @type {NodeBuild['run']} */
  const run = (args) => (platform === process.platform ? succeed(path, args) : runInWine(path, args));
  const output = await run(['-p', "[process.version, process.arch].join(' ')"]);
  const [, version, arch] = /^v(\d\S+) (\w+)$/m.exec(output) ?? [];
  if (version === undefined || arch === undefined) throw new StepError(`${path} did not print its version:\n${output}`);
  return { path, platform, arch, version, sha256: sha256Of(path), origin, licenseText, run };
};

/** @param {string} program */
const licenseBeside = (program) => {
  const candidates = ['LICENSE', '../LICENSE', '../share/doc/nodejs/LICENSE', '../share/doc/nodejs/copyright'];
  const paths = candidates.map((path) => join(dirname(program), path));
  // A program that was copied alone may lie beside another project's license.
  const license = paths.find((path) => existsSync(path) && /Node\.?js/i.test(readFileSync(path, 'utf8')));
  if (license === undefined)
    throw new StepError(`The executable must come with Node's license text, which is in none of ${paths.join(', ')}.`);
  return license;
};
