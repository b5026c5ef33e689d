import { stat } from 'node:fs/promises';
import { join, posix, win32 } from 'node:path';
import type { LicenseStore } from '../../standalone/license-store.ts';
import type { StorePlaces } from '../../standalone/store-chain.ts';
import { homeDirectory, isInForeignHome, makeUserDirectory } from '../directories.ts';
import { licenseStoreAt } from '../file-stores.ts';

/** The default stores of a vendor's local licenses: the machine's if its directory exists, and then the user's. */
export function defaultStores(vendor: string): StorePlaces {
  const [machine, user] = storeDirectories(vendor);
  const [machineStore, userStore] = [storeIn(machine), storeIn(user)];
  let rootStore: LicenseStore | undefined;
  return {
    scope: userStore,
    async list() {
      const shared = (await stat(machine).catch(() => undefined)) === undefined ? [] : [machineStore];
      if (!(await isInForeignHome(user))) return [...shared, userStore];
      rootStore ??= storeIn(storeDirectories(vendor, { platform: process.platform, env: {} })[1]);
      return [...shared, rootStore];
    },
  };
}

const storeIn = (directory: string): LicenseStore =>
  licenseStoreAt(join(directory, 'licenses.store'), makeUserDirectory);

type Directories = readonly [machine: string, user: string];

/** The directories of a vendor's default stores. */
export function storeDirectories(
  vendor: string,
  { platform, env }: Pick<NodeJS.Process, 'platform' | 'env'> = process,
): Directories {
  const below = (base: string): string => (platform === 'win32' ? win32 : posix).join(base, vendor, 'license-store');
  const [machine, user] = stateDirectories(platform, env);
  return [below(machine), below(user)];
}

function stateDirectories(platform: string, env: NodeJS.ProcessEnv): Directories {
  const home = (): string => homeDirectory(platform === 'win32' ? { HOME: env['USERPROFILE'] } : env) ?? '';
  if (platform === 'win32')
    return [env['ProgramData'] || 'C:\\ProgramData', env['LOCALAPPDATA'] || `${home()}\\AppData\\Local`];
  if (platform === 'darwin') return ['/Library/Application Support', `${home()}/Library/Application Support`];
  return ['/var/lib', env['XDG_STATE_HOME'] || `${home()}/.local/state`];
}
