import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { isKeyFile, makeVendorKey, neverOverwritten, presentVendorKey } from '@lic/common/src/keys/key-files.ts';
import { generateLicenseId, issuedNow, readTermsFile } from '@lic/common/src/keys/license-input.ts';
import { newPassphrase } from '@lic/common/src/keys/passphrase.ts';
import { type SignerOptions, signerOf } from '@lic/common/src/keys/vendor-signer.ts';
import { standaloneText } from '@lic/common/src/output/license-kind.ts';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { licenseHash, parseLicense, parseTerms } from '@lic/core';
import { needsSharedLog, sharedAddresses, signLicenseWith } from '@lic/core/internal';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { ignoreInClones } from '@lic/runtime/internal/files';
import { signWarnings } from './sign-warnings.ts';

/** `lic keygen -o DIR`: generates a vendor's key pair. */
export async function keygen(options: {
  readonly out: string;
  readonly alg: 'Ed25519' | 'RSA-PSS';
  readonly passphrase?: boolean;
  readonly json?: boolean;
}): Promise<number> {
  const ask = options.passphrase === true ? newPassphrase : undefined;
  const present = await presentVendorKey(options.out, options.alg, ask);
  const { path, publicKeyPath, publicKey } = present ?? (await makeVendorKey(options.out, options.alg, ask));
  await ignoreInClones(path, { isNew: present === undefined });
  const changed = present === undefined;
  if (ask === undefined && process.env['LIC_KEY_PASSPHRASE'])
    printError('Note: The private key has no passphrase. LIC_KEY_PASSPHRASE is used only with --passphrase.');
  if (options.json === true) {
    print(JSON.stringify({ key: publicKey, privateKeyFile: path, publicKeyFile: publicKeyPath, changed }));
    return 0;
  }
  if (!changed) printError('Note: This key pair already exists. No new key was generated.');
  print(`Private key  ${path}  (keep it secret: it can sign licenses)`);
  print(`Public key   ${publicKeyPath}  (compile it into your product)`);
  print(publicKey);
  return 0;
}

/** Options of `lic sign`. */
export interface SignOptions extends SignerOptions {
  readonly out: string;
  readonly id?: string;
  readonly json?: boolean;
}

/** `lic sign TERMS -k KEY -o FILE`. */
export async function sign(terms: string, options: SignOptions): Promise<number> {
  // Terms that can't be signed are refused before somebody types a passphrase.
  const parsed = parseTerms(await readTermsFile(terms));
  if (await isKeyFile(options.out)) throw neverOverwritten(options.out);
  for (const warning of await signWarnings(parsed, options, runtime.now())) printError(plain(`Warning: ${warning}`));
  const text = await signLicenseWith(await signerOf(options), {
    terms: parsed,
    id: options.id ?? generateLicenseId(),
    issuedAt: issuedNow(),
  });
  await replaceFile(options.out, text).catch((error: unknown) => {
    throw new LicError(errorCode(error), `Could not write the license file ${options.out}: ${errorMessage(error)}`);
  });
  const license = parseLicense(text);
  if (options.json === true) print(JSON.stringify({ id: license.id, hash: licenseHash(license), file: options.out }));
  else print(`Signed ${options.out}: license ${license.id}`);
  if (license.servers.length === 0) printError(plain(`Note: This is a ${standaloneText(license)}.`));
  const note = license.servers.length === 0 ? null : needsSharedLog(license);
  if (note !== null) printError(`Note: ${note}`);
  for (const warning of sharedAddresses(license.servers)) printError(`Warning: ${warning}`);
  return 0;
}
