import { X509Certificate } from 'node:crypto';
import { createSecureContext, rootCertificates, type SecureContext } from 'node:tls';
import { LicError } from '@lic/interfaces';
import { fileKinds } from '../files/file-kinds.ts';
import { readPem, readText } from '../files/read-file.ts';
import { assertPair } from '../keys/certificate-files.ts';
import { asConfigError } from './as-config-error.ts';

/** Reads the password or token in the file of a configuration key. Throws `CONFIG_INVALID`. */
export function readSecret(key: string, path: string): Promise<string> {
  const reading = readText(path, fileKinds.password).then((text) => {
    if (/^.+$/.test(text.trimEnd())) return text.trimEnd();
    throw new LicError('CONFIG_INVALID', 'it is empty or contains more than one line');
  });
  return asConfigError(key, path, 'a file with one line', reading);
}

/** Trusts the CAs in the file of a configuration key, besides Node's. Throws `CONFIG_INVALID`. */
export async function readTrust(key: string, path?: string): Promise<{ readonly secureContext?: SecureContext }> {
  if (path === undefined) return {};
  return { secureContext: createSecureContext({ ca: [...rootCertificates, await readAuthorities(key, path)] }) };
}

/** Reads the CA certificates in the file of a configuration key. Throws `CONFIG_INVALID`. */
export function readAuthorities(key: string, path: string): Promise<string> {
  const reading = readPem(path).then((pem) => {
    // Throws if the file has no certificate. TLS would silently ignore that.
    void new X509Certificate(pem);
    return String(pem);
  });
  return asConfigError(key, path, 'PEM certificates', reading);
}

const tlsFileNames = ['cert', 'key', 'ca'] as const;

type TlsFiles<Value> = Partial<Record<(typeof tlsFileNames)[number], Value>>;

/** Reads the files that a section such as `tls` names, and checks its certificate and key. Throws `CONFIG_INVALID`. */
export async function readTlsFiles(section: string, paths: TlsFiles<string | undefined>): Promise<TlsFiles<Buffer>> {
  const files: TlsFiles<Buffer> = {};
  for (const name of tlsFileNames) {
    const path = paths[name];
    if (path === undefined) continue;
    const kind = name === 'key' ? fileKinds.tlsKey : fileKinds.certificates;
    files[name] = await asConfigError(`${section}.${name}`, path, 'a PEM file', readPem(path, kind));
  }
  const { cert, key } = files;
  if (paths.cert !== undefined && cert !== undefined && key !== undefined) {
    const checking = Promise.resolve({ cert, key }).then(assertPair);
    await asConfigError(section, paths.cert, 'a certificate and its private key', checking);
  }
  return files;
}
