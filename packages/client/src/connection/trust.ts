import { ed25519Scheme, type VendorKeys, verifyLicenses } from '@lic/core';
import { decodeBase64url } from '@lic/core/internal';
import { errorMessage, isLicError, type RemoteEnd } from '@lic/interfaces';
import type { WelcomeMessage } from '@lic/protocol';
import { welcomeText } from '@lic/protocol/internal';
import { ClientError } from '../errors/errors.ts';
import { KnownLicense, type KnownLicenses } from '../logic/grants/known-license.ts';
import type { Revoked } from '../options/options.ts';
import { findRevoked } from '../options/revoked.ts';

/** How many verified licenses are cached. Few are needed, since reloads are rare. */
const licensesMax = 8;

/** Decides whether a server belongs to the licensee (docs/reference/protocol.md, Hello and welcome). */
export interface Trust {
  /** Hash of the most recently received license. Servers need not send that license again. */
  readonly licenseHash: string | undefined;
  /** The most recently received license. */
  readonly license?: KnownLicense;
  /** Whether a server must be named by a license of the vendor. */
  readonly isByLicense: boolean;
  /**
   * Throws `SERVER_NOT_TRUSTED` unless a license of the vendor names the server and it proved its identity. Resolves to
   * the server's licenses. `raw`: the welcome as received.
   */
  check(welcome: WelcomeMessage, raw: object, nonce: string): Promise<KnownLicenses>;
  /** The verified licenses that name the server, most recently received first. */
  licensesOf(serverKey: string): KnownLicenses;
}

/** Trusts servers that sign this connection's nonce with an identity key named by a license of the vendor. */
export function vendorTrust(vendorKey: VendorKeys, revoked: Revoked = {}): Trust {
  let known: KnownLicenses = [];
  const licensesOf = (serverKey: string): KnownLicenses => known.filter((license) => license.names(serverKey));

  const licenseOf = async (welcome: WelcomeMessage): Promise<KnownLicense> => {
    const find = (): KnownLicense | undefined => known.find(({ hash }) => hash === welcome.licenseHash);
    const found = find();
    if (found !== undefined) return found;
    if (welcome.license === undefined) throw distrust(welcome, 'it sent no license');
    const { licenses, hash } = await verifyLicenses(welcome.license, vendorKey).catch((cause: unknown) => {
      if (isLicError(cause, 'CRYPTO_UNSUPPORTED')) throw unverifiable(welcome, cause);
      throw distrust(welcome, `its license is not valid for this vendor: ${errorMessage(cause)}`, cause);
    });
    if (hash !== welcome.licenseHash) throw distrust(welcome, 'its license does not match the announced hash');
    // Another connection may have verified it meanwhile.
    return find() ?? new KnownLicense(hash, licenses);
  };

  return {
    isByLicense: true,
    get licenseHash() {
      return known[0]?.hash;
    },
    get license() {
      return known[0];
    },
    async check(welcome, raw, nonce) {
      await checkSignature(welcome, raw, nonce);
      const license = await licenseOf(welcome);
      if (!license.names(welcome.server.key)) throw distrust(welcome, 'its license does not list its identity key');
      const why = findRevoked(revoked, license.files, welcome.server.key);
      if (why !== undefined) throw distrust(welcome, why);
      known = [license, ...known.filter(({ hash }) => hash !== license.hash)].slice(0, licensesMax);
      return licensesOf(welcome.server.key);
    },
    licensesOf,
  };
}

/** Creates a client's trust. Without a vendor key, it accepts any server that proves its own identity key. */
export function trustIn(vendorKey: VendorKeys | undefined, revoked?: Revoked): Trust {
  if (vendorKey !== undefined) return vendorTrust(vendorKey, revoked);
  return {
    licenseHash: undefined,
    isByLicense: false,
    check: (...args) => checkSignature(...args).then(() => []),
    licensesOf: () => [],
  };
}

/**
 * Throws `SERVER_NOT_TRUSTED` unless the certificate of the connection is the certificate that the server has signed. A
 * mismatch means that the connection is intercepted. The signature of the welcome must have been checked.
 */
export function checkCertificate({
  welcome,
  remote,
  dialled = remote.address,
}: {
  readonly welcome: WelcomeMessage;
  readonly remote: RemoteEnd;
  /** The address that the client has dialled. Default: the remote end's. */
  readonly dialled?: string;
}): void {
  const { certificateSha256: shown } = remote;
  const { certificateSha256: signed } = welcome;
  // A browser hides certificates, so it has nothing to compare.
  if (shown === signed || (shown === undefined && !plainAddress.test(dialled))) return;
  const details = { server: welcome.server.name, key: welcome.server.key, address: remote.address, shown, signed };
  const why =
    shown === undefined
      ? `${dialled} has no TLS, but the server sent its welcome over TLS, so the connection may be intercepted`
      : signed === undefined
        ? `${remote.address} presented the certificate ${shown}, but the server signed none, so a proxy terminates TLS`
        : `${remote.address} presented the certificate ${shown}, but the server signed ${signed}, so the connection may be intercepted`;
  throw new ClientError(
    'SERVER_NOT_TRUSTED',
    `The connection to "${welcome.server.name}" is not secure: ${why}. Connect directly, or enable TLS passthrough on the proxy.`,
    details,
  );
}

const plainAddress = /^(?:tcp|ws):/;

async function checkSignature(welcome: WelcomeMessage, raw: object, nonce: string): Promise<void> {
  if (welcome.nonce !== nonce) throw distrust(welcome, 'it answered with the nonce of another connection');
  const message = new TextEncoder().encode(welcomeText(raw));
  const signature = decodeBase64url(welcome.signature) ?? new Uint8Array(0);
  const isValid = await ed25519Scheme.verify(welcome.server.key, message, signature).catch((cause: unknown) => {
    throw unverifiable(welcome, cause);
  });
  if (!isValid) throw distrust(welcome, 'its signature does not match its identity key');
}

/** The vendor that an unverified license names. It may have terms that this client can't parse. */
export const claimedVendor = (license = ''): string | undefined => /"vendor"[^"]+"([\w.-]{1,64})"/.exec(license)?.[1];

/** The vendor's name tells the client whether this server rules out a trial. */
const unverifiable = (welcome: WelcomeMessage, cause: unknown): ClientError =>
  new ClientError('CRYPTO_UNSUPPORTED', errorMessage(cause), { vendor: claimedVendor(welcome.license) }, cause);

function distrust(welcome: WelcomeMessage, why: string, cause?: unknown): ClientError {
  return new ClientError(
    'SERVER_NOT_TRUSTED',
    `The server "${welcome.server.name}" is not trusted: ${why.replace(/\.$/, '')}. Check that this is your license server, and that its license is from this product's vendor.`,
    { server: welcome.server.name, key: welcome.server.key, vendor: claimedVendor(welcome.license) },
    cause,
  );
}
