// The platforms, the tools and the build directories with which the C libraries and their OpenSSL are cross-compiled.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { zig } from '../ci/conda-programs.mjs';
import { root, succeed } from '../workspace/process.mjs';
import { missingCSources } from './c-dependencies.mjs';

/** zig's target for each platform, with the oldest supported glibc or macOS. @type {Record<string, string>} */
export const zigTargets = {
  'linux-x64': 'x86_64-linux-gnu.2.17',
  'linux-arm64': 'aarch64-linux-gnu.2.17',
  'windows-x64': 'x86_64-windows-gnu',
  'macos-arm64': 'aarch64-macos.11.0',
  'macos-x64': 'x86_64-macos.11.0',
};

export const cPlatforms = Object.keys(zigTargets);

/** The parent of the build directories. */
export const cBuilds = join(root, 'node_modules/.cache/lic-c-libraries');

/** A cache key for what this zig makes of these inputs. @param {readonly (string | Buffer)[]} inputs */
export const keyOf = async (inputs) =>
  createHash('sha256')
    .update([...inputs, await succeed(zig.path, ['version'])].join('\n'))
    .digest('hex')
    .slice(0, 12);

/** Says what the build lacks. Empty if it can run. */
export const missingForCLibraries = () => {
  if (process.platform !== 'linux') return 'needs Linux';
  const commands = ['cmake', 'ninja', 'make', 'perl', 'flock', 'llvm-ar', 'llvm-objcopy', 'x86_64-w64-mingw32-ld'];
  const absent = commands.filter((command) => spawnSync(command, ['--version']).status !== 0);
  const remedy = 'apt install cmake ninja-build make perl llvm binutils-mingw-w64-x86-64';
  return absent.length > 0 ? `needs ${absent.join(', ')}: ${remedy}` : zig.missing() || missingCSources();
};

/** Runs a command while no other process works in the directory. @param {string} directory @param {...string} command */
export const exclusively = (directory, ...command) => {
  mkdirSync(directory, { recursive: true });
  return succeed('flock', [directory, ...command]);
};
