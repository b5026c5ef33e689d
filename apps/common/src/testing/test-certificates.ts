import { generateKeyPairSync } from 'node:crypto';
import { dayMs } from '@lic/runtime/internal/durations';
import forge from 'node-forge';

/** A certificate and its private key, in PEM. */
export interface TestCertificate {
  readonly name: string;
  readonly cert: string;
  readonly key: string;
}

/** The terms of a {@link TestCertificate}. Days count from now, and may be negative. */
export interface TestCertificateTerms {
  /** Default: it is self-signed. */
  readonly by?: TestCertificate;
  /** Default: 100 days ago. */
  readonly fromDays?: number;
  /** Default: in a year. */
  readonly untilDays?: number;
  /** Default: 2048. A key of 1024 bits is far cheaper to generate, but TLS may refuse it. */
  readonly keyBits?: 1024 | 2048;
}

const keys = new Map<string, string>();

/** Certificates of the same name share a key, as renewals do. */
function keyOf(name: string, modulusLength: number): string {
  const id = `${name} ${modulusLength}`;
  const key =
    keys.get(id) ??
    String(generateKeyPairSync('rsa', { modulusLength }).privateKey.export({ type: 'pkcs1', format: 'pem' }));
  keys.set(id, key);
  return key;
}

/** Issues a certificate: a server's if the name is an IP address, and otherwise a CA's. */
export function issue(name: string, terms: TestCertificateTerms = {}): TestCertificate {
  const { by, fromDays = -100, untilDays = 365, keyBits = 2048 } = terms;
  const { pki, md } = forge;
  const key = keyOf(name, keyBits);
  const { n, e } = pki.privateKeyFromPem(key);
  const certificate = pki.createCertificate();
  const dateIn = (days: number): Date => new Date(Date.now() + days * dayMs);
  certificate.serialNumber = `01${forge.util.bytesToHex(forge.random.getBytesSync(8))}`;
  certificate.publicKey = pki.setRsaPublicKey(n, e);
  certificate.validity = { notBefore: dateIn(fromDays), notAfter: dateIn(untilDays) };
  certificate.setSubject([{ name: 'commonName', value: name }]);
  certificate.setIssuer([{ name: 'commonName', value: by?.name ?? name }]);
  certificate.setExtensions([
    /^[\d.]+$/.test(name)
      ? { name: 'subjectAltName', altNames: [{ type: 7, ip: name }] }
      : { name: 'basicConstraints', cA: true },
  ]);
  certificate.sign(pki.privateKeyFromPem(by?.key ?? key), md.sha256.create());
  return { name, cert: pki.certificateToPem(certificate), key };
}
