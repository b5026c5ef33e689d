// Keeps a configuration readable only by its owner and its server's account.
import type { Stats } from 'node:fs';
import { constants, type FileHandle, lutimes, open, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { ignoreSecret, replaceFileWith } from '@lic/runtime/internal/files';
import { stringify } from 'yaml';
import * as z from 'zod';
import { fileKinds } from '../files/file-kinds.ts';
import { parseYaml } from '../files/parse-yaml.ts';
import { readOpenText, readText } from '../files/read-file.ts';
import { replaceFile } from '../files/replace-file.ts';
import { serviceOf } from '../system/services/standard-place.ts';
import { services } from '../system/services/this-system.ts';
import { configSchema } from './config-keys.ts';
import { publicCopyPath, publicCopyState } from './public-copy.ts';

/** Only keys that can't contain a secret. */
const publicKeys = ['license', 'vendorKey', 'identity', 'data', 'listen', 'plain', 'servers', 'site'] as const;

type ConfigKeys = Readonly<Record<string, unknown>>;

const groupReads = 0o040;
const others = 0o007;

/** Replaces or creates a configuration, and its public copy. */
export async function writeConfig(path: string, text: string): Promise<void> {
  await ignoreSecret(path);
  await replaceFileWith(path, { runtime, mode: 'private' }, async (file) => {
    if (process.platform !== 'win32') await shareWithServer(file, path, keysIn(text));
    await file.writeFile(text);
  });
  await writePublicCopy(path, text);
}

/** Writes the public copy of the configuration at `path`, which has this text. Returns whether its keys have changed. */
export async function writePublicCopy(path: string, text: string): Promise<boolean> {
  const keys = keysIn(text);
  const yaml = stringify(Object.fromEntries(publicKeys.map((key) => [key, keys[key]])), { lineWidth: 0 });
  // A secret may have been pasted or indented under a public key.
  const { shape } = configSchema((file) => resolve(dirname(path), file));
  const invalid = publicKeys.find((key) => keys[key] !== undefined && !shape[key].safeParse(keys[key]).success);
  if (invalid !== undefined || yaml.includes('PRIVATE KEY')) {
    const problem = invalid === undefined ? 'contains a private key' : `has an invalid value for ${invalid}`;
    throw new LicError('CONFIG_INVALID', `${path} ${problem}. Run lic serve --check for details.`);
  }
  const copy = publicCopyPath(path);
  const wanted = `# Written by lic for accounts that can't read the configuration. Changes are lost.\n${yaml}`;
  const isSame = wanted === (await readText(copy, fileKinds.configuration).catch(() => undefined));
  if (!isSame || (await publicCopyState(path)) !== 'current') {
    await replaceFile(copy, wanted);
    const changedSeconds = (await stat(path)).mtimeMs / 1_000;
    await lutimes(copy, changedSeconds, changedSeconds);
  }
  await services.keepReadable(copy);
  return !isSame;
}

/**
 * Closes a configuration, or a former version of `config`, to other users, and returns whether it was open to them.
 * Access that its administrator has chosen for a closed one stays. Not for Windows.
 */
export async function restrictConfig(path: string, config = path): Promise<boolean> {
  if (((await stat(path)).mode & others) === 0) return false;
  await withUnlinkedFile(path, async (file) => {
    // The open file itself decides who gets it, since its path may lead elsewhere by now.
    const keys = await readOpenText(file, path, fileKinds.configuration)
      .then(keysIn)
      .catch(() => ({}));
    await shareWithServer(file, config, keys);
  });
  return true;
}

/** Opens a file that is no link. Root works in a directory of the server's account, which could put one there. */
export async function withUnlinkedFile<Result>(
  path: string,
  use: (file: FileHandle) => Promise<Result>,
): Promise<Result> {
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    if ((await file.stat()).nlink > 1) throw new LicError('USAGE', `${path} is a hard link. Replace it with a copy.`);
    return await use(file);
  } finally {
    await file.close();
  }
}

/** The mode changes last, so a refused change of the owner or the group never locks the server out. */
async function shareWithServer(file: FileHandle, config: string, keys: ConfigKeys): Promise<void> {
  const { uid, gid, mode } = accessFor(await file.stat(), {
    service: await serviceDirectoryOf(config),
    identity: await identityKeyOf(config, keys),
  });
  if (uid !== undefined || gid !== undefined) await file.chown(uid ?? -1, gid ?? -1);
  await file.chmod(mode);
}

/** The access that lets a file's server read it. An owner or a group that is left out stays. */
function accessFor(
  file: Stats,
  { service, identity }: Record<'service' | 'identity', Stats | undefined>,
): { uid?: number; gid?: number; mode: number } {
  const isKeyShared = identity !== undefined && (identity.mode & groupReads) !== 0;
  // An administrator's own unit may run the package's configuration as another account.
  const isRootsAlone = identity?.uid === 0 && (!isKeyShared || identity.gid === 0);
  const isRunByService = identity === undefined || isRootsAlone || identity.uid === service?.uid;
  // A service has a group of its own.
  if (service !== undefined && isRunByService)
    return service.uid === file.uid ? { mode: 0o600 } : { gid: service.gid, mode: 0o640 };
  if (isKeyShared) return { gid: identity.gid, mode: 0o640 };
  if (identity === undefined || identity.uid === file.uid) return { mode: 0o600 };
  // A server that runs as root may lack the capability to read other accounts' files.
  if (identity.uid === 0) return { gid: 0, mode: 0o640 };
  // Any other account may share its group with all users.
  return { uid: identity.uid, gid: identity.gid, mode: 0o600 };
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
async function identityKeyOf(path: string, { identity }: ConfigKeys): Promise<Stats | undefined> {
  return typeof identity === 'string' ? stat(resolve(dirname(path), identity)).catch(() => undefined) : undefined;
}

/** The keys are not validated, since the packages' sample lacks some, and a newer version may have more. */
function keysIn(text: string): ConfigKeys {
  return z.record(z.string(), z.unknown()).catch({}).parse(parseYaml(text));
}
