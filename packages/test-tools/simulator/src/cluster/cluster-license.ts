import { ed25519Scheme, signLicense, type Terms } from '@lic/core';

/** A key pair derived from a number, so that a run can be repeated. */
export interface KeyPair {
  readonly publicKey: string;
  readonly privateKeyPem: string;
}

/** A server's entry in the license. Its host has the same name. */
export interface NamedServer {
  readonly name: string;
  /** 1 is the primary. */
  readonly rank: number;
  readonly address: string;
  readonly identity: KeyPair;
}

/** A feature in the terms of a license. */
export type Feature = Terms['features'][number];

/** The most seats of an uncounted feature that a client asks for in one request. */
const uncountedSeats = 4;

/** The count that clients' requests are based on: a feature's seats without its overdraft. */
export function countedSeats({ count }: Feature): number {
  return count === 'uncounted' ? uncountedSeats : count;
}

/** The features of a cluster's license, by default. */
export const defaultFeatures: readonly Feature[] = [{ name: 'compare', version: '12.0', count: 3, leaseSeconds: 10 }];

const keyPairs = new Map<number, Promise<KeyPair>>();

/** One Ed25519 key pair for each number. It is made once, because hundreds of clusters use the same. */
export function keyPair(fill: number): Promise<KeyPair> {
  const pair = keyPairs.get(fill) ?? ed25519Scheme.generate(new Uint8Array(32).fill(fill));
  keyPairs.set(fill, pair);
  return pair;
}

/** The key pair that signs the licenses of all clusters. */
export const vendor: KeyPair = await keyPair(1);

/** The vendor's other key pair. Simulated runs change between the two. */
export const nextVendor: KeyPair = await keyPair(97);

/** The keys that the servers and clients of simulated runs trust. */
export const vendorKeys: readonly string[] = [vendor.publicKey, nextVendor.publicKey];

/** Servers with their identities, in order of rank. */
export async function nameServers(count: number): Promise<readonly NamedServer[]> {
  const identities = await Promise.all(Array.from({ length: count }, (_, at) => keyPair(at + 2)));
  return identities.map((identity, at) => {
    const name = at === 0 ? 'primary' : `secondary-${at}`;
    return { name, rank: at + 1, address: `mem://${name}:7411`, identity };
  });
}

/** Changes to the default license. */
export interface LicenseChanges {
  /** The vendor's name. */
  readonly vendor?: string;
  readonly id?: string;
  readonly supersedes?: readonly string[];
  readonly features?: readonly Feature[];
  /** Keyed by rank: host ids that the license binds servers to. */
  readonly hostIds?: Readonly<Record<number, string>>;
  /** Keyed by rank: keys that replace the servers' own. */
  readonly keys?: Readonly<Record<number, string>>;
  /** Default: the {@link vendor}. */
  readonly signedBy?: KeyPair;
}

/** A license's text. */
export function signFor(servers: readonly NamedServer[], changes: LicenseChanges = {}): Promise<string> {
  const { id = 'license-1', features = defaultFeatures, hostIds = {}, keys = {}, signedBy = vendor } = changes;
  return signLicense({
    terms: {
      vendor: changes.vendor ?? 'acme',
      licensee: 'Example GmbH',
      ...(changes.supersedes && { supersedes: [...changes.supersedes] }),
      servers: servers.map(({ rank, name, address, identity }) => {
        const server = { rank, name, address, key: keys[rank] ?? identity.publicKey };
        const hostId = hostIds[rank];
        return hostId === undefined ? server : { ...server, hostId };
      }),
      features: [...features],
    },
    privateKeyPem: signedBy.privateKeyPem,
    id,
    issuedAt: '2026-01-01T00:00:00Z',
  });
}
