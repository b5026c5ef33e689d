// Where the services' files are. `root` is `%ProgramData%\lic`.
import { win32 } from 'node:path';
import type { StandardService } from '../service-manager.ts';

export const configName = 'config.yaml';
export const serverListName = 'license-servers.conf';

/** The files that `lic status`, the other vendors' servers and products read. On Linux, all users can read them too. */
const publicNames: readonly string[] = ['config.public.yaml', 'license.lic', 'vendor.pub', serverListName];

export const isPublic = (path: string): boolean => publicNames.includes(win32.basename(path).toLowerCase());

/** Windows ignores the case of paths, and accepts both kinds of slashes. `data` and `logs` are the first vendor's. */
export function standardService(root: string, config: string): StandardService | undefined {
  const found = /^(?:(?!(?:data|logs)\\)([\w-]+)\\)?config\.yaml$/i.exec(win32.relative(root, config));
  if (found === null) return undefined;
  const [, vendor] = found;
  return { name: vendor === undefined ? 'lic' : `lic-${vendor}`, data: win32.join(root, vendor ?? '', 'data') };
}

/** The directory of a service's configuration. */
export const homeOf = (root: string, name: string): string => win32.join(root, name.slice('lic-'.length));

export function isInside(directory: string, path: string): boolean {
  const relative = win32.relative(directory, path);
  return relative.split('\\')[0] !== '..' && !win32.isAbsolute(relative);
}
