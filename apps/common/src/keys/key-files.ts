import { existsSync, statSync } from 'node:fs';
import { chmod, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hostHere } from '@lic/client/node';
import { ed25519Scheme, type HostFacts, rsaPssScheme } from '@lic/core';
import { readVendorKeys, schemeForPrivateKey } from '@lic/core/internal';
import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import {
  assertKeepsFilesPrivate,
  createFile,
  type FileAccess,
  ignoreSecret,
  protectSecret,
  redactedPath,
} from '@lic/runtime/internal/files';
import { failureCause } from '../files/failure-cause.ts';
import { fileKinds } from '../files/file-kinds.ts';
import { makeDirectory } from '../files/make-directory.ts';
import { readText } from '../files/read-file.ts';
import { usageError } from '../system/usage-error.ts';
import { isKeyText } from './key-text.ts';
import { isProtected, openProtectedKey, protectKey } from './protected-key.ts';

/** A key pair from a file, with the public key as text. */
export interface KeyFile {
  readonly path: string;
  readonly privateKeyPem: string;
  readonly publicKey: string;
}

/** This server's identity key, the facts that identify its machine, and the host id if there are any such facts. */
export interface IdentityFile extends KeyFile {
  readonly hostId?: string;
  readonly hostFacts: HostFacts;
}

/** The error for an attempt to overwrite the key at `path`. */
export const neverOverwritten = (path: string): LicError =>
  usageError(`${path} already exists, and keys are never overwritten. Choose another path.`);

/** Whether there is a file with a private or public key at `path`. */
export async function isKeyFile(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isFile() && isKeyText(await readText(path, fileKinds.key));
  } catch {
    return false;
  }
}

/** Whether an earlier run may have written this path. Reading anything else, such as a shell's pipe, could hang. */
export function isRegularFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** Writes and syncs a new file. Throws if it exists, so that no key is overwritten, or `SECRET_PATH_UNSAFE`. */
export async function writeNew(path: string, text: string, mode: FileAccess): Promise<void> {
  await makeDirectory(dirname(path));
  if (mode === 'private' && !existsSync(path)) await protectSecret(path);
  const file = await createFile(path, mode, runtime).catch((error: unknown) => {
    throw errorCode(error) === 'EEXIST' ? neverOverwritten(path) : error;
  });
  try {
    if (mode !== 'private') await chmod(path, mode);
    await file.writeFile(text);
    await file.sync();
    await file.close();
  } catch (cause) {
    await file.close();
    // An incomplete file would be taken for a key, and block the next attempt.
    await rm(path, { force: true });
    throw new LicError(errorCode(cause), `${path} can't be written: ${errorMessage(cause)}`, { cause });
  }
}

/** The files of a vendor's key pair. */
type VendorKeyFiles = Pick<KeyFile, 'path' | 'publicKey'> & { readonly publicKeyPath: string };

const vendorKeyPaths = (directory: string) => ({
  path: join(directory, 'vendor.key'),
  publicKeyPath: join(directory, 'vendor.pub'),
});

/** The key pair in `directory`, if {@link makeVendorKey} with the same arguments could have written it. */
export async function presentVendorKey(
  directory: string,
  alg: 'Ed25519' | 'RSA-PSS',
  askPassphrase?: () => Promise<string>,
): Promise<VendorKeyFiles | undefined> {
  const { path, publicKeyPath } = vendorKeyPaths(directory);
  if (!(await isKeyFile(path)) || !(await isKeyFile(publicKeyPath))) return undefined;
  const stored = await readText(path, fileKinds.key);
  if (isProtected(stored) !== (askPassphrase !== undefined)) return undefined;
  const pem = askPassphrase === undefined ? stored : await openProtectedKey(stored, await askPassphrase());
  const { publicKey } = await privateKeyIn(path, pem);
  const isPair = (await readVendorKey(publicKeyPath)) === publicKey;
  const hasAlgorithm = publicKey.startsWith(alg === 'Ed25519' ? 'ed25519:' : 'rsa:');
  await ignoreSecret(path);
  return isPair && hasAlgorithm ? { path, publicKeyPath, publicKey } : undefined;
}

/**
 * Generates a vendor's key pair in `directory`: `vendor.key` (private) and `vendor.pub`. The private key is encrypted if
 * `askPassphrase` is given.
 */
export async function makeVendorKey(
  directory: string,
  alg: 'Ed25519' | 'RSA-PSS',
  askPassphrase?: () => Promise<string>,
): Promise<VendorKeyFiles> {
  const { path, publicKeyPath } = vendorKeyPaths(directory);
  // Both paths are checked first. Otherwise a new private key could be left beside an unrelated public key.
  const taken = [path, publicKeyPath].find((one) => existsSync(one));
  if (taken !== undefined) throw neverOverwritten(taken);
  const passphrase = await askPassphrase?.();
  await makeDirectory(dirname(path));
  if (passphrase === undefined) await assertKeepsFilesPrivate(dirname(path));
  const { privateKeyPem, publicKey } = await (alg === 'Ed25519' ? ed25519Scheme : rsaPssScheme).generate();
  await writeNew(
    path,
    passphrase === undefined ? privateKeyPem : await protectKey(privateKeyPem, passphrase),
    'private',
  );
  await writeNew(publicKeyPath, `${publicKey}\n`, 0o644).catch(async (error: unknown) => {
    await rm(path);
    throw error;
  });
  return { path, publicKeyPath, publicKey };
}

/** Reads a private key in PKCS#8 PEM. Throws `KEY_FILE_MISSING` or `KEY_INVALID`. */
export async function readPrivateKey(path: string): Promise<KeyFile> {
  return privateKeyIn(path, await readText(path, fileKinds.key));
}

/** The private key in the text of the file at `path`. Throws `KEY_INVALID`. */
export async function privateKeyIn(path: string, privateKeyPem: string): Promise<KeyFile> {
  const scheme = await schemeForPrivateKey(privateKeyPem).catch((cause: unknown) => {
    if (isLicError(cause, 'CRYPTO_UNSUPPORTED')) throw cause;
    throw new LicError('KEY_INVALID', `The key file ${path} can't be used: ${errorMessage(cause)}`, { cause });
  });
  return { path, privateKeyPem, publicKey: await scheme.publicKeyOf(privateKeyPem) };
}

/** The name of the identity key in its directory. */
export const identityName = 'identity.key';

/** Reads the identity key at `path`. */
export async function readIdentity(path: string): Promise<IdentityFile> {
  return { ...(await readPrivateKey(path)), ...(await hostHere()) };
}

/** Reads the identity in `directory`, or generates it. */
export async function loadOrMakeIdentity(directory: string): Promise<IdentityFile & { readonly isNew: boolean }> {
  const path = join(directory, identityName);
  try {
    const identity = await readIdentity(path);
    await ignoreSecret(path);
    return { ...identity, isNew: false };
  } catch (error) {
    if (failureCause(error) !== 'absent') throw error;
  }
  const { privateKeyPem } = await ed25519Scheme.generate();
  await writeNew(path, privateKeyPem, 'private');
  return { ...(await readIdentity(path)), isNew: true };
}

/**
 * Reads the vendor's public keys from their text or from a file, and returns one key per line. Most vendors have a
 * single key.
 */
export async function readVendorKey(keyOrPath: string): Promise<string> {
  if (keyOrPath.includes('PRIVATE KEY-----')) {
    const message = "Expected the vendor's public key, but got a private key. Specify vendor.pub.";
    throw new LicError('USAGE', message, { details: { shownPath: redactedPath(keyOrPath) } });
  }
  if (isKeyText(keyOrPath)) return readVendorKeys(keyOrPath).join('\n');
  const text = await readText(keyOrPath, fileKinds.key).catch((cause: unknown) => {
    if (failureCause(cause) === 'system') throw cause;
    const shownPath = redactedPath(keyOrPath);
    throw new LicError(
      errorCode(cause),
      `The vendor key ${JSON.stringify(shownPath)} is neither a key (ed25519:… or rsa:…) nor a file that contains one: ${errorMessage(cause)}`,
      { cause, details: { shownPath } },
    );
  });
  try {
    return readVendorKeys(text).join('\n');
  } catch (error) {
    throw usageError(`${keyOrPath} does not contain a vendor public key: ${errorMessage(error)}`, 'KEY_INVALID', error);
  }
}
