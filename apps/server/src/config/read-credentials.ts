import { X509Certificate } from 'node:crypto';
import { createSecureContext, rootCertificates, type SecureContext } from 'node:tls';
import { LicError } from '@lic/interfaces';
import { fileKinds } from '../files/file-kinds.ts';
import { readText } from '../files/read-file.ts';
import { asConfigError } from './as-config-error.ts';

/** Reads the password or token in the file of a configuration key. Throws `CONFIG_INVALID`. */
export function readSecret(key: string, path: string): Promise<string> {
  const reading = readText(path, fileKinds.password).then((text) => {
    if (/^.+$/.test(text.trimEnd())) return text.trimEnd();
    throw new LicError('CONFIG_INVALID', 'it is empty, or has several lines');
  });
  return asConfigError(key, path, 'a file with one line', reading);
}

/** Trusts the CAs in the file of a configuration key, besides Node's. Throws `CONFIG_INVALID`. */
export async function readTrust(key: string, path?: string): Promise<{ readonly secureContext?: SecureContext }> {
  if (path === undefined) return {};
  const reading = readText(path, fileKinds.certificates).then((pem) => {
    // Throws if the file has no certificate. `createSecureContext` would silently ignore that.
    void new X509Certificate(pem);
    return { secureContext: createSecureContext({ ca: [...rootCertificates, pem] }) };
  });
  return asConfigError(key, path, 'certificates in PEM', reading);
}
