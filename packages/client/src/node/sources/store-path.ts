import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { posix, win32 } from 'node:path';

/** The default store of a vendor's local licenses: the machine's if its directory exists, else the user's. */
export function defaultStorePath(
  vendor: string,
  { platform, env }: Pick<NodeJS.Process, 'platform' | 'env'> = process,
  exists: (path: string) => boolean = existsSync,
): string {
  const path = platform === 'win32' ? win32 : posix;
  const below = (base: string): string => path.join(base, vendor, 'license-store');
  const [machine, user] = stateDirectories(platform, env);
  return path.join(below(exists(below(machine)) ? machine : user), 'licenses.store');
}

function stateDirectories(platform: string, env: NodeJS.ProcessEnv): readonly [machine: string, user: string] {
  if (platform === 'win32')
    return [env['ProgramData'] || 'C:\\ProgramData', env['LOCALAPPDATA'] || `${homedir()}\\AppData\\Local`];
  const home = (): string => env['HOME'] || homedir();
  if (platform === 'darwin') return ['/Library/Application Support', `${home()}/Library/Application Support`];
  return ['/var/lib', env['XDG_STATE_HOME'] || `${home()}/.local/state`];
}
