import { ed25519Scheme, signLicense, type Terms } from '@lic/core';

export type Feature = Terms['features'][number];

/** A key pair that is the same in each run. */
export const keyPair = (fill: number) => ed25519Scheme.generate(new Uint8Array(32).fill(fill));

/** The servers trust both keys of the vendor. */
export const vendors = { first: await keyPair(1), second: await keyPair(2) };

/** The servers that a license may name, in order of rank. */
export const namedServers = await Promise.all(
  ['primary', 'secondary', 'tertiary'].map(async (name, at) => ({
    name,
    rank: at + 1,
    address: `mem://${name}:7411`,
    identity: await keyPair(10 + at),
  })),
);

export interface LicenseOptions {
  /** Default: one seat of `cad`. The default version is 1.0. */
  readonly features?: readonly (Omit<Feature, 'version'> & { readonly version?: string })[];
  /** Default 1. */
  readonly servers?: number;
  readonly id?: string;
  readonly signer?: keyof typeof vendors;
}

/** The text of a signed license. */
export function licenseText(options: LicenseOptions): Promise<string> {
  const { features = [{ name: 'cad', count: 1 }], servers = 1, id = 'license-1', signer = 'first' } = options;
  return signLicense({
    terms: {
      vendor: 'acme',
      licensee: 'Example GmbH',
      servers: namedServers.slice(0, servers).map(({ identity, ...named }) => ({ ...named, key: identity.publicKey })),
      features: features.map((feature) => ({ version: '1.0', ...feature })),
    },
    privateKeyPem: vendors[signer].privateKeyPem,
    id,
    issuedAt: '2026-01-01T00:00:00Z',
  });
}
