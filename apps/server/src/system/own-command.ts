import { existsSync, realpathSync } from 'node:fs';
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
  const isThis = (path: string): boolean =>
    existsSync(path) && realpathSync(path) === realpathSync(process.argv[1] ?? '.');
  // A checkout has this link, since npx takes seconds there.
  if (isThis('lic')) return './lic';
  const found = process.env['PATH']?.split(delimiter).filter((directory) => isThis(join(directory, 'lic'))) ?? [];
  if (found.length === 0) return `node ${quoted(process.argv[1] ?? '')}`;
  // npx and npm scripts add these directories for this process alone.
  const isAdded = (directory: string): boolean =>
    process.env['npm_config_user_agent'] !== undefined && directory.includes('node_modules');
  return found.every(isAdded) ? 'npx --no lic' : 'lic';
}
