import { ed25519Scheme, type VendorKeys, verifyLicenses } from '@lic/core';
import { errorMessage, isLicError, type RemoteEnd } from '@lic/interfaces';
import { type WelcomeMessage, welcomeText } from '@lic/protocol';
import { ClientError } from './errors.ts';

/** Verified licenses that are remembered, the newest first to stay. Few are needed, since reloads are rare. */
const licensesMax = 8;

/** Decides whether a server belongs to the licensee (docs/protocol.md, Hello and welcome). */
export interface Trust {
  /** Hash of the license that was verified last. Its text need not be sent again. */
  readonly licenseHash: string | undefined;
  /** A server has to be named by a license of the vendor. */
  readonly isByLicense: boolean;
  /** Throws `SERVER_NOT_TRUSTED` unless a license of the vendor names the server and it proved its identity. `raw`: the welcome as received. */
  check(welcome: WelcomeMessage, raw: object, nonce: string): Promise<void>;
}

/** Trusts servers that sign this connection's nonce with an identity key named by a license of the vendor. */
export function vendorTrust(vendorKey: VendorKeys): Trust {
  /** License hash → identity keys of its servers. */
  const verified = new Map<string, ReadonlySet<string>>();
  let newestHash: string | undefined;

  const keysOf = async (welcome: WelcomeMessage): Promise<ReadonlySet<string>> => {
    const known = welcome.licenseHash === null ? undefined : verified.get(welcome.licenseHash);
    if (known !== undefined) return known;
    if (welcome.license === undefined) throw distrust(welcome, 'it sent no license');
    const { license, hash } = await verifyLicenses(welcome.license, vendorKey).catch((cause: unknown) => {
      if (isLicError(cause, 'CRYPTO_UNSUPPORTED')) throw cause;
      throw distrust(welcome, `its license is not valid for this vendor: ${errorMessage(cause)}`, cause);
    });
    if (hash !== welcome.licenseHash) throw distrust(welcome, 'its license does not have the announced hash');
    const keys = new Set(license.servers.map(({ key }) => key));
    verified.set(hash, keys);
    if (verified.size > licensesMax) verified.delete(verified.keys().next().value as string);
    newestHash = hash;
    return keys;
  };

  return {
    isByLicense: true,
    get licenseHash() {
      return newestHash;
    },
    async check(welcome, raw, nonce) {
      await checkSignature(welcome, raw, nonce);
      const keys = await keysOf(welcome);
      if (!keys.has(welcome.server.key)) throw distrust(welcome, 'its license does not name its identity key');
    },
  };
}

/** Without a vendor key any server is trusted that holds the identity key it names. */
export function trustIn(vendorKey: VendorKeys | undefined): Trust {
  if (vendorKey !== undefined) return vendorTrust(vendorKey);
  return { licenseHash: undefined, isByLicense: false, check: checkSignature };
}

/**
 * Throws `SERVER_NOT_TRUSTED` unless the certificate of the connection is the one that the server has signed: otherwise somebody intercepts the
 * connection. The signature of the welcome must have been checked.
 */
export function checkCertificate({
  welcome,
  remote,
}: {
  readonly welcome: WelcomeMessage;
  readonly remote: RemoteEnd;
}): void {
  const { certificateSha256: shown } = remote;
  const { certificateSha256: signed } = welcome;
  // There is nothing to compare without TLS, nor in a browser, which hides certificates.
  if (shown === undefined || shown === signed) return;
  const details = { server: welcome.server.name, key: welcome.server.key, address: remote.address, shown, signed };
  const why =
    signed === undefined
      ? 'the server signed none, so TLS ends at something before it'
      : `the server signed ${signed}, so the connection may be intercepted`;
  throw new ClientError(
    'SERVER_NOT_TRUSTED',
    `The connection to the server "${welcome.server.name}" is not safe: ${remote.address} shows the certificate ${shown}, but ${why}. Connect directly to the server, or let proxies pass TLS through.`,
    details,
  );
}

async function checkSignature(welcome: WelcomeMessage, raw: object, nonce: string): Promise<void> {
  if (welcome.nonce !== nonce) throw distrust(welcome, 'it answered with the nonce of another connection');
  const message = new TextEncoder().encode(welcomeText(raw));
  const signature = fromBase64url(welcome.signature);
  if (!(await ed25519Scheme.verify(welcome.server.key, message, signature))) {
    throw distrust(welcome, 'its signature does not match its identity key');
  }
}

function distrust(welcome: WelcomeMessage, why: string, cause?: unknown): ClientError {
  return new ClientError(
    'SERVER_NOT_TRUSTED',
    `The server "${welcome.server.name}" is not trusted: ${why.replace(/\.$/, '')}. Check that the address is that of your license server, and that its license is from this product's vendor.`,
    { server: welcome.server.name, key: welcome.server.key },
    cause,
  );
}

function fromBase64url(text: string): Uint8Array {
  try {
    return Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0));
  } catch {
    return new Uint8Array(0);
  }
}
