import { canonicalize, ed25519Scheme, sha256Hex } from '@lic/core';
import { signBorrowToken } from '@lic/core/internal';
import type { WelcomeMessage } from '@lic/protocol';
import { welcomeText } from '@lic/protocol/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { type Feature, keyPair, nameServers, signFor, vendor } from '../cluster/cluster-license.ts';

export const leaseMs = 60_000;

const servers = (await nameServers(3)).map((one) => ({ ...one, address: `tls://lic${one.rank}.example.com:7411` }));

export const setup = {
  vendorKey: vendor.publicKey,
  user: 'ann',
  host: 'ws-17',
  booking: 'kX9b3Jm5T0uY2cPq7sVwZg',
  servers: servers.map(({ address }) => address),
  wallMs: Date.UTC(2026, 10, 24),
  nonce: Buffer.alloc(32).toString('base64url'),
  certificateSha256: sha256Hex('certificate'),
};

const pool = { version: '12.0', count: 4 };
const features: readonly Feature[] = [
  { ...pool, name: 'compare', borrow: { longestSeconds: 604_800, countMax: 2 } },
  { ...pool, name: 'solve', count: 100 },
  { ...pool, name: 'render', metered: 'once' },
  { ...pool, name: 'mesh', supportedUntil: '2026-06-30' },
  // A client's tolerance of two days ends 100 s after the start.
  { ...pool, name: 'draft', expiresAt: '2026-11-22T00:01:40Z' },
];
const withMerge = { id: 'license-2', features: [...features, { ...pool, name: 'merge' }] };
const compact = (text: string): string => canonicalize(JSON.parse(text));
const license = compact(await signFor(servers, { features }));
const larger = compact(await signFor(servers, withMerge));
const named = compact(
  await signFor(servers, {
    features: [{ ...pool, name: 'plan', count: 2, named: { changesMax: 1, per: 'month' }, sharersMax: 1 }],
  }),
);
const forged = compact(await signFor(servers, { ...withMerge, signedBy: await keyPair(92) }));

const hints = servers.map(({ rank, name, identity, address }) => ({
  rank,
  name,
  key: identity.publicKey,
  addresses: [address],
}));
/** The third address is a second one of the secondary, which leaves two servers. */
const twoAddressHints = [hints[0]!, { ...hints[1]!, addresses: setup.servers.slice(1) }];
const settings = { repeatAfterMs: 250, leaseMs };
/** What a leader with many clients announces. */
export const crowd = { returnOverMs: 600_000, spreadOverMs: 1_800_000 };

/** The server with the rank `term` is the leader of that term. */
async function welcome(rank: number, term: number, changes: Partial<WelcomeMessage> = {}): Promise<WelcomeMessage> {
  const { name, identity } = servers[rank - 1]!;
  const fields: Omit<WelcomeMessage, 'signature'> = {
    t: 'welcome',
    challenge: 'c'.repeat(43),
    protocol: 3,
    nonce: setup.nonce,
    server: { key: identity.publicKey, name, rank },
    instance: 'Yx3qZ0m1TtW5k2nB8vR7cA',
    bootId: 'b0Jv5sX2l9Qf3wN6t8Ku1g',
    bookings: true,
    certificateSha256: setup.certificateSha256,
    license,
    licenseHash: sha256Hex(changes.license ?? license),
    state: rank === term ? 'in-control' : 'standby',
    term,
    control: hints[term - 1]!,
    servers: hints,
    settings,
    ...changes,
  };
  const bytes = await ed25519Scheme.sign(identity.privateKeyPem, new TextEncoder().encode(welcomeText(fields)));
  return { ...fields, signature: Buffer.from(bytes).toString('base64url') };
}

/** A name ends with the rank of the server that sends the welcome. */
export const welcomes = {
  leader1: await welcome(1, 1),
  leader2: await welcome(2, 2),
  leader3: await welcome(3, 3),
  standby1: await welcome(1, 3),
  standby2: await welcome(2, 3),
  follower2: await welcome(2, 1),
  follower3: await welcome(3, 1),
  relay2: await welcome(2, 1, { relays: true }),
  candidate2: await welcome(2, 1, { state: 'candidate', control: null }),
  isolated1: await welcome(1, 1, { state: 'isolated', control: null }),
  distant1: await welcome(1, 1, { settings: { ...settings, repeatAfterMs: 2_500 } }),
  busy1: await welcome(1, 1, { settings: { ...settings, repeatAfterMs: 2_500, ...crowd } }),
  spread1: await welcome(1, 1, { settings: { ...settings, ...crowd } }),
  twoAddresses1: await welcome(1, 1, { servers: twoAddressHints }),
  service1: await welcome(1, 1, { holderFields: true }),
  service2: await welcome(2, 2, { holderFields: true }),
  named1: await welcome(1, 1, { holderFields: true, license: named }),
  larger1: await welcome(1, 1, { license: larger }),
  forged1: await welcome(1, 1, { license: forged }),
  intercepted1: await welcome(1, 1, { certificateSha256: sha256Hex('another certificate') }),
};

const { identity } = servers[0]!;

/** What steps refer to as `$name`. */
export const values = {
  ...welcomes,
  server1: hints[0],
  server2: hints[1],
  server3: hints[2],
  licenseHash: sha256Hex(license),
  largerHash: sha256Hex(larger),
  namedHash: sha256Hex(named),
  forgedHash: sha256Hex(forged),
  /** One seat of `compare` for five days from the start. */
  token: await signBorrowToken(
    {
      borrow: 'Zp0c4mXw7Jt1Lq9sVbK3dA',
      feature: 'compare',
      version: '12.0',
      count: 1,
      user: setup.user,
      host: setup.host,
      sinceMs: setup.wallMs,
      untilMs: setup.wallMs + 5 * dayMs,
      instance: 'Yx3qZ0m1TtW5k2nB8vR7cA',
      licenses: [license],
      server: identity.publicKey,
    },
    identity.privateKeyPem,
  ),
};
