import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';

/** The tag and the length of the ASN.1 sequence with which each file in DER or BER begins. */
const sequence = '30(?:[0-7].|80|81..|82....|83......)';

/** Binary formats by their first bytes in hexadecimal. The first match counts. */
const binaryFormats = [
  {
    // Version 3 (RFC 7292, 4).
    start: `${sequence}020103`,
    name: 'a PKCS#12 file (.pfx or .p12)',
    command: 'openssl pkcs12 -in FILE -nodes -out NEW.pem',
    remark: ' (an old file also needs -legacy). The new file contains both the certificates and the key',
  },
  {
    // The content type signedData (RFC 2315, 14).
    start: `${sequence}06092a864886f70d010702`,
    name: 'a PKCS#7 file (.p7b)',
    command: 'openssl pkcs7 -inform der -in FILE -print_certs -out NEW.pem',
  },
  {
    // A key begins with its version, or with the algorithm that has encrypted it.
    start: `${sequence}(?:02010[01]|${sequence}06)`,
    name: 'a key in DER',
    command: 'openssl pkey -inform der -in FILE -out NEW.pem',
  },
  {
    start: `${sequence}${sequence}(?:a003|02)`,
    name: 'a certificate in DER',
    command: 'openssl x509 -inform der -in FILE -out NEW.pem',
  },
  {
    start: 'feedfeed|cececece',
    name: 'a Java keystore',
    command: 'keytool -importkeystore -srckeystore FILE -destkeystore NEW.p12 -deststoretype pkcs12',
    remark: ', and then with `openssl pkcs12 -in NEW.p12 -nodes -out NEW.pem`',
  },
];

/** Names a format of certificates or keys that TLS can't read, and says how to convert it. Undefined for other bytes. */
export function whyNoPem(bytes: Buffer): string | undefined {
  if (bytes.includes('-----BEGIN PKCS7') && !bytes.includes('CERTIFICATE-----'))
    return 'it is a PKCS#7 file (.p7b). Convert it with `openssl pkcs7 -in FILE -print_certs -out NEW.pem`';
  if (bytes.includes('-----BEGIN')) return undefined;
  const hex = bytes.toString('hex', 0, 32);
  const format = binaryFormats.find(({ start }) => new RegExp(`^(?:${start})`).test(hex));
  return format && `it is ${format.name}, not PEM. Convert it with \`${format.command}\`${format.remark ?? ''}`;
}

/**
 * Says why TLS can't use a chain with a key, and what to do. OpenSSL reports most of these causes by a code. It even
 * accepts an empty file, or a key of another algorithm than the certificate's, and then fails each handshake.
 */
export function whyNoPair({ cert, key }: Readonly<Record<'cert' | 'key', Buffer>>): string | undefined {
  const chain = certificatesIn(String(cert));
  if (chain.length === 0) return whyNoCertificate(cert);
  const privateKey = privateKeyIn(key);
  if (privateKey === undefined) return whyNoKey(key);
  const ownAt = chain.findIndex((one) => one.checkPrivateKey(privateKey));
  if (ownAt === 0) return undefined;
  if (ownAt === -1) return 'the key belongs to another certificate';
  return `the chain is in the wrong order: the key's certificate (the leaf) is number ${ownAt + 1} of ${chain.length}. Put it first in the file, followed by each issuer in order`;
}

function whyNoCertificate(cert: Buffer): string {
  if (cert.includes('CERTIFICATE REQUEST-----'))
    return 'the certificate file contains a signing request. Use the certificate that your CA issued for it';
  if (cert.includes('PRIVATE KEY-----'))
    return 'the certificate file contains a private key, but no certificate. Check whether the two files are swapped';
  return 'the certificate file contains no readable block that begins with BEGIN CERTIFICATE';
}

function whyNoKey(key: Buffer): string {
  // PKCS#8 has this word in its label, and the older formats have it in a header.
  if (key.includes('ENCRYPTED'))
    return 'the key is encrypted with a passphrase. Decrypt it with `openssl pkey -in FILE -out NEW.key`';
  return 'the key file contains no readable block that begins with BEGIN PRIVATE KEY';
}

function privateKeyIn(pem: Buffer): KeyObject | undefined {
  try {
    return createPrivateKey(pem);
  } catch {
    return undefined;
  }
}

/** The readable certificates of a PEM text, which may also contain keys and comments. */
export function certificatesIn(pem: string): readonly X509Certificate[] {
  const blocks = pem.match(/-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END [A-Z0-9 ]+-----/g) ?? [];
  return blocks.flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}
