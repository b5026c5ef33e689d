import { once } from 'node:events';
import { chmod, readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { loadOrMakeAdminToken } from '@lic/common/src/config/admin-token.ts';
import { modeOf, TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished } from 'vitest';
import { lic } from '../testing/lic.ts';

it.each([
  [['--help'], 0, 'Usage: lic'],
  [['help', 'triad'], 0, 'Usage: lic triad'],
  [['--version'], 0, '.'],
])('answers %j', async (args, code, text) => {
  const printed = await lic(...args);
  expect(printed.code).toBe(code);
  expect(printed.stdout).toContain(text);
});

it.each([
  [[]],
  [['bogus']],
  [['checkout']],
  [['checkout', 'compare', '--count', '0']],
  [['checkout', 'compare', '--count', '1000001', '--servers', 'tcp://127.0.0.1:1', '--vendor-key', 'ed25519:x']],
  [['checkout', 'compare', '--wait', '-1']],
  [['checkout', 'compare', '--bogus']],
  [['time', 'refuse']],
  [['keygen']],
  [['sign', 'missing.json', '-k', 'missing.key', '-o', 'x.lic']],
  [['inspect', 'missing.lic']],
  [['serve', '-c', 'missing.yaml']],
  [['triad', '--base-port', 'x']],
  [['status', '--servers', 'nonsense:0']],
  [['drain', 'primary', '--token-file', 'missing']],
])('exits with 2 for %j', async (args) => {
  const printed = await lic(...args);
  expect(printed.stdout).toBe('');
  expect(printed.stderr).not.toBe('');
  expect(printed.code).toBe(2);
});

it('generates keys that only their owner can read, and overwrites none', async () => {
  await using directory = await TemporaryDirectory.make();
  const made = await lic('keygen', '-o', directory.at('v'), '--json');
  expect(made.code).toBe(0);
  const { key, publicKeyFile } = JSON.parse(made.stdout) as { key: string; publicKeyFile: string };
  expect(await readFile(publicKeyFile, 'utf8')).toBe(`${key}\n`);
  expect(await modeOf(directory.at('v', 'vendor.key'))).toBe(0o600);
  expect(await lic('keygen', '-o', directory.at('v'), '--alg', 'RSA-PSS')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('never overwritten'),
  });
});

it('generates an identity once, and prints the same one afterwards', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const first = JSON.parse((await lic('identity', '-o', directory.at('s'), '--json')).stdout) as { key: string };
  const again = await lic('identity', '-o', directory.at('s'), '--json');
  expect(JSON.parse(again.stdout)).toEqual({ ...first, changed: false });
  expect(Object.keys(first)).toEqual(['key', 'hostId', 'address', 'changed']);
  expect((await lic('identity', '-o', directory.at('s'), '--explain')).stdout).toMatch(/machine id.*\n.*product UUID/);
  expect(first.key).toMatch(/^ed25519:[\w-]{43}$/);
  expect(await modeOf(directory.at('s', 'identity.key'))).toBe(0o600);
  await writeFile(directory.at('s', 'identity.key'), 'no key');
  expect(await lic('identity', '-o', directory.at('s'))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('identity.key'),
  });
});

it('signs terms in JSON and YAML, and distinguishes valid licenses from changed and foreign ones', {
  tags: 'slow',
}, async () => {
  await using directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.at('v'));
  await lic('keygen', '-o', directory.at('rsa'), '--alg', 'RSA-PSS');
  const { key } = JSON.parse((await lic('identity', '-o', directory.at('s'), '--json')).stdout) as { key: string };
  const yaml = `vendor: acme
licensee: Test
servers: [{ rank: 1, name: only, address: 'tcp://[::1]:7411', key: '${key}' }]
features: [{ name: compare, version: '12.0', count: 25 }]
`;
  await writeFile(directory.at('terms.yaml'), yaml);
  for (const vendor of ['v', 'rsa']) {
    const args = ['-k', directory.at(vendor, 'vendor.key'), '-o', directory.at('a.lic'), '--id', 'A-1', '--json'];
    const signed = await lic('sign', directory.at('terms.yaml'), ...args);
    expect(JSON.parse(signed.stdout)).toMatchObject({ id: 'A-1', file: directory.at('a.lic') });
    const good = await lic('inspect', directory.at('a.lic'), '--key', directory.at(vendor, 'vendor.pub'));
    expect(good).toMatchObject({ code: 0, stdout: expect.stringContaining('good') });
    expect(good.stdout).toContain('permanent');
  }
  expect((await lic('inspect', directory.at('a.lic'))).stdout).toContain('not checked');
  const foreign = await lic('inspect', directory.at('a.lic'), '--key', directory.at('v', 'vendor.pub'), '--json');
  expect(foreign.code).toBe(1);
  expect(JSON.parse(foreign.stdout)).toMatchObject({ valid: false, code: 'LICENSE_SIGNATURE' });
  await writeFile(
    directory.at('b.lic'),
    (await readFile(directory.at('a.lic'), 'utf8')).replace('"count": 25', '"count": 0'),
  );
  const broken = await lic('inspect', directory.at('b.lic'));
  expect(broken).toMatchObject({ code: 1, stdout: expect.stringContaining('features[0].count') });
});

it('names the invalid field of terms', async () => {
  await using directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.at('v'));
  const sign = () =>
    lic('sign', directory.at('t.yaml'), '-k', directory.at('v', 'vendor.key'), '-o', directory.at('a.lic'));
  await writeFile(directory.at('t.yaml'), 'vendor: acme');
  expect(await sign()).toMatchObject({ code: 1, stderr: expect.stringContaining('licensee: missing') });
  await writeFile(directory.at('t.yaml'), 'vendor: [');
  expect(await sign()).toMatchObject({ code: 1, stderr: expect.stringContaining('not YAML') });
});

it('names the key of a configuration whose file is missing', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.at('v'));
  const config = {
    license: 'a.lic',
    vendorKey: 'v/vendor.pub',
    identity: 's/identity.key',
    data: 'data',
    listen: ['tcp://127.0.0.1:0'],
  };
  const serve = async (more: object) => {
    await writeFile(directory.at('lic.yaml'), JSON.stringify({ ...config, ...more }));
    const handlers = process.listenerCount('SIGTERM');
    const printed = await lic('serve', '-c', directory.at('lic.yaml'));
    expect(process.listenerCount('SIGTERM'), 'a failed start leaves no stop handler').toBe(handlers);
    return printed;
  };
  const cases: readonly (readonly [object, string])[] = [
    [
      { vendorKey: 'none.pub' },
      `vendorKey: got "${directory.at('none.pub')}"; expected the vendor's public key, or its file`,
    ],
    [{}, `identity: got "${directory.at('s', 'identity.key')}"; expected a key file generated by lic identity`],
    [{ tls: { cert: 'c.pem', key: 'k.pem' } }, `tls.cert: got "${directory.at('c.pem')}"; expected a PEM file`],
  ];
  for (const [more, text] of cases) {
    expect(await serve(more)).toMatchObject({ code: 2, stderr: expect.stringContaining(text) });
  }
});

it('generates an admin token once, readable only by its owner', async () => {
  await using directory = await TemporaryDirectory.make();
  const data = directory.at('data');
  const token = await loadOrMakeAdminToken(data);
  expect(token).toMatch(/^[\w-]{43}$/);
  expect([await modeOf(data), await modeOf(directory.at('data', 'admin.token'))]).toEqual([0o700, 0o600]);
  await chmod(directory.at('data', 'admin.token'), 0o644);
  expect(await loadOrMakeAdminToken(data)).toBe(token);
  expect(await modeOf(directory.at('data', 'admin.token'))).toBe(0o600);
});

it.for(['status', 'recover'])(
  'lic %s says that connections were accepted, but got no answer',
  { tags: 'slow' },
  async (command) => {
    const silent = createServer((socket) => socket.resume().on('error', () => {})).listen(0, '127.0.0.1');
    onTestFinished(() => void silent.close());
    await once(silent, 'listening');
    const { port } = silent.address() as AddressInfo;
    const addresses = ['tcp', 'tls', 'ws', 'wss'].map((scheme) => `${scheme}://127.0.0.1:${port}`);
    const key = 'ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w';
    const { stdout, stderr } = await lic(command, '--servers', addresses.join(), '--vendor-key', key);
    for (const address of addresses)
      expect(stdout + stderr).toMatch(
        new RegExp(`${address} accepted the connection, but did not answer within 2 s.*paused.*MTU`),
      );
  },
);

it('reports that no server could be reached, and exits with 1', async () => {
  const key = 'ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w';
  const args = ['--servers', 'tcp://127.0.0.1:1,ws://[::1]:1', '--vendor-key', key];
  const { code, stdout } = await lic('status', '--json', ...args);
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    quorum: false,
    stale: true,
    inControl: null,
    asOf: expect.any(String) as string,
    servers: [
      { rank: 1, state: 'unreachable', addresses: ['tcp://127.0.0.1:1'] },
      { rank: 2, state: 'unreachable', addresses: ['ws://[::1]:1'] },
    ],
  });
  expect((await lic('status', ...args)).stdout).toContain('No server could be reached');
  const drain = await lic('drain', 'primary', '--json', ...args);
  expect(drain.code).toBe(1);
  expect(JSON.parse(drain.stdout)).toMatchObject({ ok: false, code: 'UNAUTHORIZED' });
});
