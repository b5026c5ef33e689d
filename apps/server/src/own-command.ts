import { existsSync, realpathSync } from 'node:fs';
import { quoted } from './triad/typed-path.ts';

const isSingleExecutable = (): boolean => process.getBuiltinModule('node:sea').isSea();

/** The program and arguments that start this `lic` as another process. */
export function ownCommand(...args: readonly string[]): readonly [program: string, args: readonly string[]] {
  return [process.execPath, isSingleExecutable() ? args : [...process.argv.slice(1, 2), ...args]];
}

/** What the user types to start this `lic`, for hints. */
export function typedCommand(): string {
  if (isSingleExecutable()) return quoted(process.argv0);
  // A checkout has this link, since npx takes seconds there.
  const isLinkedHere = existsSync('lic') && realpathSync('lic') === realpathSync(process.argv[1] ?? '.');
  return isLinkedHere ? './lic' : 'npx --no lic';
}
