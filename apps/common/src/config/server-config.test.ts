import { writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { wantedSettingsOf } from './ledger-settings.ts';
import { parseServerConfig, readServerConfig } from './server-config.ts';

const least = {
  license: 'acme.lic',
  vendorKey: 'vendor.pub',
  identity: 'identity.key',
  data: 'data',
  listen: ['tcp://0.0.0.0:7411'],
};
const parsed = (more: object) => parseServerConfig(JSON.stringify({ ...least, ...more }), 'lic.yaml');

it('fills in defaults', () => {
  expect(parsed({})).toMatchObject({
    consensus: { kind: 'raft' },
    profile: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    failback: 'auto',
    logLevel: 'info',
  });
});

it('wants only the replicated settings that the file sets', () => {
  expect(wantedSettingsOf(parsed({}))).toStrictEqual({});
  expect(
    wantedSettingsOf(parsed({ lease: '60s', drift: 0, margin: '2s', borrowMargin: '1m', allowShortLeases: false })),
  ).toEqual({ leaseMs: 60_000, drift: 0, marginMs: 2_000, borrowMarginMs: 60_000, allowShortLeases: false });
});

it.each([
  [
    'wan',
    {
      roundMs: 400,
      electionTimeoutMinMs: 1_000,
      electionTimeoutMaxMs: 4_000,
      heartbeat: { intervalMs: 100, timeoutMs: 500 },
    },
  ],
  [
    { round: '50ms', electionTimeoutMin: '250ms', electionTimeoutMax: '0.5s' },
    { roundMs: 50, electionTimeoutMinMs: 250, electionTimeoutMaxMs: 500 },
  ],
])('reads the profile %j', (profile, timing) => {
  expect(parsed({ profile }).profile).toEqual(timing);
});

const etcd = { kind: 'etcd', endpoints: ['http://etcd1:2379'] };
const address = 'expected tcp://host:port, tls://, ws:// or wss:// (with an IPv6 address in brackets)';
const duration = 'expected a duration such as 250ms, 60s, 5m or 24h';

it.each([
  [{ data: undefined }, 'data: missing; expected text (The data directory)'],
  [
    { license: 5 },
    'license: got 5; expected a path, or a list of paths (The signed license file, or several files whose licenses are combined)',
  ],
  [{ license: [] }, 'license: got []; expected a list of 1 to'],
  [{ license: ['a.lic', 5] }, 'license[1]: got 5; expected text'],
  [{ license: ['a.lic', 'a.lic'] }, 'license: got ["a.lic","a.lic"]; expected each file only once'],
  [{ vendorKey: 5 }, 'vendorKey: got 5; expected a key or path, or a list of them'],
  [{ data: '$STATE_DIRECTORY' }, 'variables are not expanded'],
  [{ dta: 1 }, 'dta: unknown key, got 1; expected one of license, vendorKey'],
  [{ trustedProxies: ['::1', 'proxy'] }, 'trustedProxies[1]: got "proxy"; expected an IP address, or a CIDR range'],
  [{ trustedProxies: ['10.1.2.3/8'] }, 'trustedProxies[0]: got "10.1.2.3/8"; expected an IP address, or a CIDR range'],
  [{ directory: { url: 'ldap://r:pw@dc1', base: 'dc=a' } }, 'got a value that may be secret; expected ldaps://HOST'],
  [{ directory: { url: 'ldap://dc1', base: 'dc=a', bindPw: 'pw' } }, 'directory.bindPw: unknown key; expected'],
  [{ directory: { url: 'ldap://dc1', base: 'a.com' } }, 'expected a distinguished name'],
  [{ directory: { url: 'ldap://dc1', base: 'dc=a', bindDn: 'r' } }, 'expected both bindDn and passwordFile'],
  [{ listen: [] }, 'listen: got []; expected a list of at least 1 item'],
  [{ listen: ['tcp://a:1', 'http://a:1'] }, `listen[1]: got "http://a:1"; ${address}`],
  [{ listen: ['tcp://a:65536'] }, `listen[0]: got "tcp://a:65536"; ${address}`],
  [{ listen: ['tcp://::1:7411'] }, `listen[0]: got "tcp://::1:7411"; ${address}`],
  [{ listen: ['tcp://a:1', 'tcp://a:1'] }, 'listen[1]: got "tcp://a:1"; expected each address only once'],
  [{ servers: [{ name: 'a', addresses: ['tcp://a:0'] }] }, `servers[0].addresses[0]: got "tcp://a:0"; ${address}`],
  [
    { servers: [{ name: 'a', adresses: [] }] },
    'servers[0].adresses: unknown key, got []; expected one of name, addresses',
  ],
  [
    { consensus: 'etcd' },
    'consensus: got "etcd"; expected {kind: raft}, or {kind: etcd, endpoints: …} (Where the log is stored)',
  ],
  [{ consensus: { kind: 'zookeeper' } }, 'consensus.kind: got "zookeeper"; expected'],
  [{ consensus: { kind: 'etcd' } }, 'consensus.endpoints: missing; expected a list'],
  [{ consensus: { ...etcd, endpoints: ['etcd1:2379'] } }, 'consensus.endpoints[0]: got "etcd1:2379"; expected http://'],
  [
    { consensus: { ...etcd, endpoint: 'x' } },
    'consensus.endpoint: unknown key, got "x"; expected one of kind, endpoints',
  ],
  [{ consensus: { ...etcd, namespace: 'a//b' } }, 'consensus.namespace: got "a//b"; expected letters, digits'],
  [{ consensus: { ...etcd, username: 'lic' } }, 'consensus.username: got "lic"; expected password or passwordFile'],
  [{ consensus: { ...etcd, password: 'x' } }, 'consensus.username: missing; expected a user name for the password'],
  [
    { consensus: { ...etcd, tls: { ca: 'x' } } },
    'consensus.tls: got {"ca":"x"}; expected https endpoints when tls is set',
  ],
  [
    { consensus: { kind: 'etcd', endpoints: ['https://a:1'], tls: { cert: 'x' } } },
    'consensus.tls: got {"cert":"x"}; expected cert and key, or neither',
  ],
  [{ consensus: { kind: 'raft', endpoints: [] } }, 'consensus.endpoints: unknown key, got []; expected one of kind'],
  [{ tls: { cert: 'a' } }, 'tls.key: missing; expected text'],
  [{ tls: { cert: 'a', key: 'b', cipher: 'x' } }, 'tls.cipher: unknown key, got "x"; expected one of cert, key, ca'],
  [{ profile: 'lann' }, 'profile: got "lann"; expected lan, wan, or an object'],
  [{ profile: { round: 5 } }, `profile.round: got 5; ${duration}`],
  [
    { profile: { round: '400ms', electionTimeoutMin: '500ms', electionTimeoutMax: '1s' } },
    'expected 2 × round ≤ electionTimeoutMin < electionTimeoutMax',
  ],
  [{ lease: 60 }, `lease: got 60; ${duration} (The lease duration for features whose license specifies none)`],
  [{ lease: '25h' }, `lease: got "25h"; ${duration}, at most 86400s`],
  [{ drift: 2 }, 'drift: got 2; expected a number of at least 0 and at most 0.5'],
  [{ failback: 'maybe' }, 'failback: got "maybe"; expected one of "auto", "sticky"'],
])('of %j names the key, the value and what was expected', (more, text) => {
  expect(() => parsed(more)).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }));
  expect(() => parsed(more)).toThrow(text);
});

it('reports all errors, not only the first', () => {
  expect(() => parsed({ drift: 2, lease: 60 })).toThrow(/lease: got 60.*drift: got 2|drift: got 2.*lease: got 60/s);
});

it.each(['a: [', '- 1', 'hello', ''])('refuses %j as a whole', (text) => {
  expect(() => parseServerConfig(text, 'lic.yaml')).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }));
});

it.each(['tcp://[::1]:7411', 'ws://[fe80::1%eth0]:0', 'tcp://lic1.example.com:7411'])('binds %s', (listen) => {
  expect(parsed({ listen: [listen] }).listen).toEqual([listen]);
});

it('resolves paths relative to the file, and leaves an inline key unchanged', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const tls = { cert: 'a.pem', key: '/etc/b.pem' };
  await writeFile(directory.at('lic.yaml'), JSON.stringify({ ...least, tls }));
  expect(await readServerConfig(directory.at('lic.yaml'))).toMatchObject({
    license: [directory.at('acme.lic')],
    vendorKey: [directory.at('vendor.pub')],
    identity: directory.at('identity.key'),
    data: directory.at('data'),
    tls: { cert: directory.at('a.pem'), key: '/etc/b.pem' },
  });
  await writeFile(directory.at('lic.yaml'), JSON.stringify({ ...least, license: ['a.lic', '/etc/b.lic'] }));
  expect((await readServerConfig(directory.at('lic.yaml'))).license).toEqual([directory.at('a.lic'), '/etc/b.lic']);
  const consensus = {
    ...etcd,
    endpoints: ['https://a:1'],
    username: 'lic',
    passwordFile: 'pass',
    tls: { ca: 'ca.pem' },
  };
  await writeFile(directory.at('lic.yaml'), JSON.stringify({ ...least, consensus }));
  expect((await readServerConfig(directory.at('lic.yaml'))).consensus).toEqual({
    ...consensus,
    namespace: 'lic',
    passwordFile: directory.at('pass'),
    tls: { ca: directory.at('ca.pem') },
  });
  await writeFile(directory.at('lic.yaml'), JSON.stringify({ ...least, vendorKey: ['ed25519:abc', 'next.pub'] }));
  expect((await readServerConfig(directory.at('lic.yaml'))).vendorKey).toEqual([
    'ed25519:abc',
    directory.at('next.pub'),
  ]);
});

it('refuses aliases that would exhaust memory, and invalid YAML', { tags: 'slow' }, () => {
  const names = [...'abcdefghij'];
  const bomb = names.map(
    (name, at) =>
      `${name}: &${name} [${Array(9)
        .fill(at === 0 ? 'x' : `*${names[at - 1]}`)
        .join(', ')}]`,
  );
  for (const text of [bomb.join('\n'), 'a: *b', 'a: ['])
    expect(() => parseServerConfig(text, 'lic.yaml')).toThrow(
      expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringMatching(/^lic\.yaml is not YAML: /) }),
    );
});
