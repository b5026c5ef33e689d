import { lstat, readdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import {
  restrictConfig,
  withUnlinkedFile,
  writeConfig,
  writePublicCopy,
} from '@lic/common/src/config/private-config.ts';
import { isClosed } from '@lic/common/src/config/public-copy.ts';
import { membersIn, siteFiles } from '@lic/common/src/config/site-members.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readOpenText, readText } from '@lic/common/src/files/read-file.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { asOwner } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { errorMessage } from '@lic/interfaces';

/** Options of `lic site protect`. */
export interface SiteProtectOptions {
  readonly config: string;
  readonly json?: boolean;
}

/**
 * `lic site protect`: makes a configuration and those of the further vendors private, and writes their public copies.
 * Exit code 1: that has failed for one of them.
 */
export async function siteProtect(options: SiteProtectOptions): Promise<number> {
  const first = resolve(options.config);
  // A mistyped path is a usage error.
  await readText(first, fileKinds.configuration);
  const configs: string[] = [];
  const failed: string[] = [];
  let changed = false;
  for (const { path } of await siteFiles(first)) {
    if (path !== first && (await membersIn(path, { first, isOwn: false })).length === 0) continue;
    try {
      if (await protect(path, first)) changed = true;
      configs.push(path);
    } catch (error) {
      printError(plain(`${path} can't be protected: ${errorMessage(error)}`));
      failed.push(path);
    }
  }
  if (options.json === true) print(JSON.stringify({ ok: failed.length === 0, configs, failed, changed }));
  else for (const path of configs) print(plain(`${path} is private, and its public copy is up to date.`));
  return failed.length === 0 ? 0 : 1;
}

/** Returns whether anything has changed. */
async function protect(path: string, first: string): Promise<boolean> {
  if (path !== first && (await lstat(dirname(path))).isSymbolicLink())
    throw usageError('its directory is a link. Pass the real path with -c.');
  const text = await readConfig(path);
  if (process.platform === 'win32') {
    await writeConfig(path, text);
    return true;
  }
  // The copy comes first, so that no command ever misses both files.
  const changes = [await asOwner(path, () => writePublicCopy(path, text)), await restrictConfig(path)];
  for (const former of await formerConfigs(path)) changes.push(await restrictConfig(former, path));
  return changes.includes(true);
}

/** Root follows a link only as the owner of the directory, who may be unable to read the configuration itself. */
async function readConfig(path: string): Promise<string> {
  if (await asOwner(path, () => isClosed(path)))
    return withUnlinkedFile(path, (file) => readOpenText(file, path, fileKinds.configuration));
  return asOwner(path, () => readText(path, fileKinds.configuration));
}

/** The copies that lic, a package manager or an editor has left beside a configuration. */
async function formerConfigs(path: string): Promise<readonly string[]> {
  const entries = await readdir(dirname(path), { withFileTypes: true });
  const isCopy = (name: string): boolean => name === `${basename(path)}~` || name.startsWith(`${basename(path)}.`);
  return entries
    .filter((entry) => entry.isFile() && isCopy(entry.name) && !entry.name.endsWith('.public.yaml'))
    .map(({ name }) => join(dirname(path), name));
}
