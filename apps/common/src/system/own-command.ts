import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isCustomBuild } from './plug-ins.ts';
import { quoted } from './shell-words.ts';

export const isSingleExecutable = (): boolean => process.getBuiltinModule('node:sea').isSea();

/** The program and arguments that start this `lic` as another process. */
export function ownCommand(...args: readonly string[]): readonly [program: string, args: readonly string[]] {
  return [ownExecutable(), isSingleExecutable() ? args : [...nodeFlags(), ...process.argv.slice(1, 2), ...args]];
}

/** Linux can still start an executable that an upgrade has removed, for as long as this process runs it. */
function ownExecutable(): string {
  return process.platform === 'linux' && !existsSync(process.execPath) ? '/proc/self/exe' : process.execPath;
}

/** A custom build may need Node's flags to load, such as `--import`. Only one process can have the debugger's port. */
function nodeFlags(): readonly string[] {
  if (!isCustomBuild()) return [];
  return process.execArgv.filter((flag, at, all) => !flag.startsWith('--inspect') && all[at - 1] !== '--inspect-port');
}

/** The command that the user types to start this `lic`, for hints. */
export function typedCommand(): string {
  if (isSingleExecutable()) return quoted(process.argv0);
  // A checkout has this link, since npx takes seconds there.
  if (isThisScript('lic')) return './lic';
  const found = process.env['PATH']?.split(delimiter).filter(hasThisCommand) ?? [];
  if (found.length === 0) return `node ${quoted(process.argv[1] ?? '')}`;
  // A package manager adds `node_modules/.bin` for this process alone.
  const packageManager = process.env['npm_config_user_agent'];
  if (packageManager === undefined || found.some((directory) => !directory.includes('node_modules'))) return 'lic';
  return packageManager.startsWith('pnpm/') ? 'pnpm exec lic' : 'npx --no lic';
}

function isThisScript(path: string): boolean {
  return existsSync(path) && realpathSync(path) === realpathSync(process.argv[1] ?? '.');
}

function hasThisCommand(directory: string): boolean {
  const command = join(directory, 'lic');
  return isThisScript(command) || wrappedPaths(command).some((path) => isThisScript(join(directory, path)));
}

/** A larger file is a program, such as the single executable. */
const wrapperBytesMax = 64 * 1024;

/** pnpm, and npm on Windows, install a shell script instead of a link. It names its target relative to itself. */
function wrappedPaths(wrapper: string): readonly string[] {
  try {
    const stats = statSync(wrapper);
    if (!stats.isFile() || stats.size > wrapperBytesMax) return [];
    return readFileSync(wrapper, 'utf8').match(/(?<="\$basedir\w*\/)[^"]+/g) ?? [];
  } catch {
    return [];
  }
}
