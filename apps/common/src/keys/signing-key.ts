import { stat } from 'node:fs/promises';
import { type LicenseSigner, schemeFor } from '@lic/core';
import { ignoreInClones, ignoreSecret, whySecretIsExposed } from '@lic/runtime/internal/files';
import { fileKinds } from '../files/file-kinds.ts';
import { readText } from '../files/read-file.ts';
import { printError, style } from '../output/print.ts';
import { typed } from '../system/shell-words.ts';
import { usageError } from '../system/usage-error.ts';
import { privateKeyIn } from './key-files.ts';
import { passphraseFor } from './passphrase.ts';
import { isProtected, openProtectedKey } from './protected-key.ts';

/** The read permissions of the group and of others. */
const readByOthers = 0o044;

/**
 * Reads the vendor's private key, for signing licenses. Prompts for the passphrase if the key has one, and warns if
 * other users, git or npm can get the file.
 */
export async function readSigningKey(path: string): Promise<LicenseSigner> {
  const text = await readText(path, fileKinds.key);
  if (/^\s*(ed25519:|rsa:|-----BEGIN PUBLIC KEY)/.test(text))
    throw usageError(`${path} is a public key. Specify the private key (vendor.key), or use --signer.`, 'KEY_INVALID');
  await warnOfReaders(path);
  const pem = isProtected(text) ? await openProtectedKey(text, await passphraseFor(path)) : text;
  const { publicKey, privateKeyPem } = await privateKeyIn(path, pem);
  await ignoreSecret(path);
  await ignoreInClones(path);
  await warnOfExposure(path);
  return { publicKey, sign: (message) => schemeFor(publicKey).sign(privateKeyPem, message) };
}

/** Windows has no such permissions, and reports that everybody may read. */
async function warnOfReaders(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const file = await stat(path);
  if (!file.isFile() || (file.mode & readByOthers) === 0) return;
  const warning = style('yellow', 'Warning:', process.stderr);
  printError(
    `${warning} other users of this machine can read the private key ${path}. To fix this, run:  chmod 600 ${typed(path)}`,
  );
}

async function warnOfExposure(path: string): Promise<void> {
  const reason = await whySecretIsExposed(path);
  if (reason === undefined) return;
  const warning = style('yellow', 'Warning:', process.stderr);
  printError(
    `${warning} the private key ${path} can leak: ${reason} Move it out of the project, and replace it if it was published.`,
  );
}
