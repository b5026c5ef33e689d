// Builds `lic-service-host.exe`, which runs `lic.exe` as a Windows service.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, succeed } from '../workspace/process.mjs';
import { missingTool } from './parts.mjs';

/** MinGW-w64's gcc has this name on Windows too. */
const compiler = 'x86_64-w64-mingw32-gcc';
const sourceDirectory = join(root, 'packaging/windows');

const sources = () =>
  readdirSync(sourceDirectory)
    .filter((name) => name.endsWith('.c'))
    .sort()
    .map((name) => join(sourceDirectory, name));

/** With the `printf` of Windows, only MinGW's start-up code is linked in. */
const serviceHostFlags = ['-std=c2x', '-municode', '-D__USE_MINGW_ANSI_STDIO=0', '-Wall', '-Wextra'];

/** Why the host can't be built. Empty if it can. */
export const missingForServiceHost = () =>
  missingTool(compiler, `${compiler} from MinGW-w64 (on Debian: apt install gcc-mingw-w64-x86-64-posix)`);

/**
 * Writes the host into a directory, and returns its path. The same sources and compiler give the same bytes.
 *
 * @param {string} directory
 * @param {readonly string[]} [flags] More options for the compiler.
 */
export const buildServiceHost = async (directory, flags = []) => {
  const path = join(directory, 'lic-service-host.exe');
  const linking = ['-s', '-static', '-Wl,--no-insert-timestamp,--dynamicbase,--nxcompat,--high-entropy-va'];
  await succeed(compiler, [...serviceHostFlags, '-Os', ...flags, ...sources(), ...linking, '-o', path]);
  return path;
};

/** The third-party code in the host: the start-up code of the installed MinGW-w64. */
export const serviceHostRuntime = () => {
  const input = '#include <_mingw.h>\n__MINGW64_VERSION_MAJOR __MINGW64_VERSION_MINOR __MINGW64_VERSION_BUGFIX';
  const lines = execFileSync(compiler, ['-E', '-P', '-'], { input, encoding: 'utf8' }).trim().split('\n');
  return { name: 'mingw-w64', version: (lines.at(-1) ?? '').replaceAll(' ', '.'), license: 'ZPL-2.1' };
};

/** The license text of the third-party code in the host. */
export const serviceHostNotices = () =>
  `== mingw-w64 (ZPL-2.1), in lic-service-host.exe\n\n${readFileSync(join(sourceDirectory, 'mingw-w64-license.txt'), 'utf8')}`;
