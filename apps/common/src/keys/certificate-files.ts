import { createSecureContext } from 'node:tls';
import { errorMessage } from '@lic/interfaces';
import { whyNoPair } from '@lic/runtime/internal/pem';
import { fileKinds } from '../files/file-kinds.ts';
import { readPem } from '../files/read-file.ts';
import { usageError } from '../system/usage-error.ts';

/** The values of `--tls-cert` and `--tls-key`. */
export interface CertificateFiles {
  readonly tlsCert?: string | undefined;
  readonly tlsKey?: string | undefined;
}

/** A chain and its private key, in PEM. */
export type CertificatePair = Readonly<Record<'cert' | 'key', Buffer>>;

/** Reads and checks the two files. Undefined if neither is named. */
export async function readCertificate({ tlsCert, tlsKey }: CertificateFiles): Promise<CertificatePair | undefined> {
  if (tlsCert === undefined && tlsKey === undefined) return undefined;
  // A file is read even without the other, because the owner of a .pfx file has only one to name.
  const cert = tlsCert === undefined ? undefined : await readPem(tlsCert);
  const key = tlsKey === undefined ? undefined : await readPem(tlsKey, fileKinds.tlsKey);
  if (cert === undefined || key === undefined) throw usageError('--tls-cert and --tls-key must be used together.');
  try {
    assertPair({ cert, key });
  } catch (error) {
    throw usageError(`${tlsCert} and ${tlsKey} can't be used as a certificate and its key: ${errorMessage(error)}`);
  }
  return { cert, key };
}

/** Throws the reason, as the end of a sentence, unless TLS can use the chain with the key. */
export function assertPair(pair: CertificatePair): void {
  const why = whyNoPair(pair);
  if (why !== undefined) throw usageError(`${why}.`);
  createSecureContext(pair);
}
