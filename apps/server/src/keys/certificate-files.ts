import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { errorMessage, type Logger } from '@lic/interfaces';
import type { RenewableTls, TlsSettings } from '@lic/sockets/node';
import { readPem } from '../files/read-file.ts';
import { asInvoker } from '../system/as-owner.ts';
import { usageError } from '../system/usage-error.ts';

/** The values of `--tls-cert` and `--tls-key`. */
export interface CertificateFiles {
  readonly tlsCert?: string | undefined;
  readonly tlsKey?: string | undefined;
}

/** Reads and checks the two files. Undefined if neither is named. */
export async function readCertificate({ tlsCert, tlsKey }: CertificateFiles): Promise<TlsSettings['listen']> {
  if (tlsCert === undefined && tlsKey === undefined) return undefined;
  if (tlsCert === undefined || tlsKey === undefined) throw usageError('--tls-cert and --tls-key need each other.');
  const certificate = { cert: await readPem(tlsCert), key: await readPem(tlsKey) };
  try {
    createSecureContext(certificate);
    // OpenSSL accepts an empty file, and a key of another algorithm than the certificate's. Each handshake then fails.
    if (!new X509Certificate(certificate.cert).checkPrivateKey(createPrivateKey(certificate.key)))
      throw new Error('the key belongs to another certificate');
  } catch (error) {
    throw usageError(`${tlsCert} and ${tlsKey} are not a certificate and its key in PEM: ${errorMessage(error)}`);
  }
  return certificate;
}

/** Gives new connections the settings that `read` returns. If it fails, the old ones stay. Never rejects. */
export async function renewTls(tls: RenewableTls, read: () => Promise<TlsSettings>, logger: Logger): Promise<void> {
  try {
    tls.renew(await asInvoker(read));
    logger.info('the certificate was reread');
  } catch (error) {
    logger.error('the old certificate stays in use', { reason: errorMessage(error) });
  }
}
