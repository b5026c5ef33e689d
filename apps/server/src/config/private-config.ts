// Keeps a configuration readable only by its owner and its server's account.
import type { Stats } from 'node:fs';
import { constants, type FileHandle, open, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { replaceFileWith } from '@lic/runtime/internal/files';
import { stringify } from 'yaml';
import * as z from 'zod';
import { fileKinds } from '../files/file-kinds.ts';
import { parseYaml } from '../files/parse-yaml.ts';
import { readText } from '../files/read-file.ts';
import { replaceFile } from '../files/replace-file.ts';
import { serviceOf } from '../system/services/standard-place.ts';
import { services } from '../system/services/this-system.ts';
import { publicCopyPath, publicCopyState } from './public-copy.ts';

/** Only keys that can't contain a secret. */
const publicKeys = ['license', 'vendorKey', 'identity', 'data', 'listen', 'plain', 'servers', 'site'] as const;

const groupReads = 0o040;
const others = 0o007;

/** Replaces or creates a configuration, and its public copy. */
export async function writeConfig(path: string, text: string): Promise<void> {
  await replaceFileWith(path, { runtime, mode: 'private' }, async (file) => {
    if (process.platform !== 'win32') await shareWithServer(file, path, text);
    await file.writeFile(text);
  });
  await writePublicCopy(path, text);
}

/** Writes the public copy of the configuration at `path`, which has this text. Returns whether its keys have changed. */
export async function writePublicCopy(path: string, text: string): Promise<boolean> {
  const keys = keysIn(text);
  const yaml = stringify(Object.fromEntries(publicKeys.map((key) => [key, keys[key]])), { lineWidth: 0 });
  if (yaml.includes('PRIVATE KEY'))
    throw new LicError('CONFIG_INVALID', `${path} contains a private key. Run lic serve --check for details.`);
  const copy = publicCopyPath(path);
  const wanted = `# Written by lic for accounts that can't read the configuration. Changes are lost.\n${yaml}`;
  const isSame = wanted === (await readText(copy, fileKinds.configuration).catch(() => undefined));
  if (!isSame || (await publicCopyState(path)) !== 'current') await replaceFile(copy, wanted);
  await services.keepReadable(copy);
  return !isSame;
}

/**
 * Closes a configuration with this text to other users, and returns whether it was open to them. Access that its
 * administrator has chosen for a closed one stays. Not for Windows.
 */
export async function restrictConfig(path: string, text: string): Promise<boolean> {
  if (((await stat(path)).mode & others) === 0) return false;
  // Root works in a directory of the server's account, which could put a link there.
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  await shareWithServer(file, path, text).finally(() => file.close());
  return true;
}

/** The mode changes last, so a refused change of the owner or the group never locks the server out. */
async function shareWithServer(file: FileHandle, path: string, text: string): Promise<void> {
  const own = await file.stat();
  const service = await serviceDirectoryOf(path);
  const server = service ?? (await identityKeyOf(path, text));
  const isKeyShared = service === undefined && server !== undefined && (server.mode & groupReads) !== 0;
  if (server === undefined || (server.uid === own.uid && !isKeyShared)) return file.chmod(0o600);
  // A service has a group of its own. Any other account may share its group with all users.
  if (service === undefined && !isKeyShared) {
    await file.chown(server.uid, server.gid);
    return file.chmod(0o600);
  }
  await file.chown(own.uid, server.gid);
  await file.chmod(0o640);
}

/** systemd gives a service's data directory to the account that runs it, even if a drop-in has chosen another one. */
async function serviceDirectoryOf(path: string): Promise<Stats | undefined> {
  if (serviceOf(path) === undefined) return undefined;
  for (const config of [resolve(path), services.firstConfig]) {
    const found = await stat(services.standardService(config)?.data ?? '').catch(() => undefined);
    if (found !== undefined && found.uid !== 0) return found;
  }
  return undefined;
}

/** Whoever runs the server can read its identity key. */
async function identityKeyOf(path: string, text: string): Promise<Stats | undefined> {
  const { identity } = keysIn(text);
  return typeof identity === 'string' ? stat(resolve(dirname(path), identity)).catch(() => undefined) : undefined;
}

/** The keys are not validated, since the packages' sample lacks some, and a newer version may have more. */
function keysIn(text: string): Readonly<Record<string, unknown>> {
  return z.record(z.string(), z.unknown()).catch({}).parse(parseYaml(text));
}
