import type { LicenseSigner } from '@lic/core';
import { asInvoker } from '../system/as-owner.ts';
import { usageError } from '../system/usage-error.ts';
import { readVendorKey } from './key-files.ts';
import { commandSigner } from './signer-command.ts';
import { readSigningKey } from './signing-key.ts';

/** The options of a command that signs licenses. */
export interface SignerOptions {
  /** The private key file. With `signer`, the public key or its file. */
  readonly key: string;
  readonly signer?: string | undefined;
}

/** The signer that the options name. Prompts for the passphrase if the key has one. */
export async function signerOf({ key, signer }: SignerOptions, signerMsMax?: number): Promise<LicenseSigner> {
  if (signer === undefined) return asInvoker(() => readSigningKey(key));
  if (signer.trim() === '') throw usageError('--signer requires a command.');
  const publicKey = await asInvoker(() => readVendorKey(key));
  if (!publicKey.includes('\n')) return commandSigner(signer, publicKey, signerMsMax);
  throw usageError(`${key} contains several public keys. Specify the one that the signer uses.`);
}
