import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { prepareTriadDirectory } from '@lic/setup/src/triad/triad-directory.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, expect, it, vi } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

afterEach(() => void vi.unstubAllEnvs());

const addresses = async (options: Parameters<typeof resolveServers>[0]) =>
  (await resolveServers(options)).map(({ address }) => address);

/** The directory of a triad that has been started: its servers have generated their tokens. */
async function triadDirectory(temporary: TemporaryDirectory): Promise<string> {
  const servers = [1, 2, 3].map((rank) => ({ rank, name: `s${rank}` }));
  const features = [{ name: 'compare', version: '1.0', count: 1 }];
  await writeFile(temporary.at('terms.json'), JSON.stringify({ vendor: 'acme', licensee: 'Test', servers, features }));
  const directory = temporary.at('triad');
  await prepareTriadDirectory({ directory, terms: temporary.at('terms.json'), basePort: 28_011, overrides: {} });
  for (const { name } of servers) {
    await mkdir(temporary.at('triad', name, 'data'));
    await writeFile(temporary.at('triad', name, 'data', 'admin.token'), `token-of-${name}\n`);
  }
  return directory;
}

it('defaults to the standard ports on this machine', async () => {
  expect(await addresses({})).toEqual(['tcp://127.0.0.1:7411', 'tcp://127.0.0.1:7421', 'tcp://127.0.0.1:7431']);
});

it('finds the servers of a triad whose license file has several licenses', { tags: 'slow' }, async () => {
  await using temporary = await TemporaryDirectory.make();
  const dir = await triadDirectory(temporary);
  const file = temporary.at('triad', 'license.json');
  await appendFile(file, await readFile(file));
  expect(await addresses({ dir })).toHaveLength(3);
});

it('prefers --servers to LIC_SERVERS', async () => {
  vi.stubEnv('LIC_SERVERS', 'tcp://a:7411, wss://[2001:db8::1]:7412');
  expect(await addresses({})).toEqual(['tcp://a:7411', 'wss://[2001:db8::1]:7412']);
  expect(await addresses({ servers: 'tls://b:1' })).toEqual(['tls://b:1']);
});

it('reads LIC_SERVERS as products do', async () => {
  vi.stubEnv('LIC_SERVERS', 'a,7421@b');
  expect(await addresses({})).toEqual(['tls://a:7411', 'tls://b:7421']);
  vi.stubEnv('LIC_SERVERS', 'a:0');
  await expect(addresses({})).rejects.toMatchObject({ code: 'USAGE' });
});

it('takes the short forms of products and of lic setup in --servers', async () => {
  const whole = ['tls://a:7411', 'tls://b:7421', 'tls://c:7431', 'tcp://d:7411', 'tls://[fe80::1%eth0]:1'];
  expect(await addresses({ servers: 'a, b:7421,7431@c,tcp://d,tls://[fe80::1%eth0]:1' })).toEqual(whole);
});

it.each(['', '7411', 'http://a:1', 'tcp://a:0', 'tcp://a:7411,', 'tcp://a:99999'])(
  'refuses --servers %s',
  async (servers) => {
    await expect(resolveServers({ servers })).rejects.toMatchObject({ code: 'USAGE' });
  },
);

it('reads addresses, tokens and the vendor key from a directory, ignoring the environment', {
  tags: 'slow',
}, async () => {
  await using temporary = await TemporaryDirectory.make();
  const dir = await triadDirectory(temporary);
  vi.stubEnv('LIC_SERVERS', 'tcp://elsewhere:7411');
  vi.stubEnv('LIC_VENDOR_KEY', 'ed25519:another');
  vi.stubEnv('LIC_ADMIN_TOKEN', 'another');
  expect(await resolveServers({ dir })).toEqual([
    { address: 'tcp://127.0.0.1:28011', name: 's1', rank: 1, token: 'token-of-s1' },
    { address: 'tcp://127.0.0.1:28021', name: 's2', rank: 2, token: 'token-of-s2' },
    { address: 'tcp://127.0.0.1:28031', name: 's3', rank: 3, token: 'token-of-s3' },
  ]);
  expect((await resolveAccess({ dir })).vendorKey).toMatch(/^ed25519:/);
  expect((await resolveAccess({ dir })).vendorKey).not.toBe('ed25519:another');
  await writeFile(temporary.at('token'), 'said\n');
  const said = await resolveServers({ dir, tokenFile: temporary.at('token') });
  expect(said.map(({ token }) => token)).toEqual(['said', 'said', 'said']);
  const one = await resolveServers({ dir, servers: 'tcp://127.0.0.1:28021' });
  expect(one).toMatchObject([{ token: 'token-of-s2' }]);
});

it('says what is wrong with a directory, a token file, a certificate file', { tags: 'slow' }, async () => {
  await using temporary = await TemporaryDirectory.make();
  await writeFile(temporary.at('empty'), '\n');
  await expect(resolveServers({ dir: temporary.path })).rejects.toThrow(/not a triad or server directory.*--servers/);
  await expect(resolveServers({ tokenFile: temporary.at('none') })).rejects.toThrow("can't be read: no such file");
  await expect(resolveServers({ tokenFile: temporary.at('empty') })).rejects.toThrow('is empty');
  await expect(resolveAccess({ ca: temporary.at('none') })).rejects.toThrow("can't be read: no such file");
  await expect(resolveAccess({ vendorKey: temporary.at('none') })).rejects.toMatchObject({ code: 'KEY_FILE_MISSING' });
  await expect(resolveAccess({ vendorKey: temporary.at('empty') })).rejects.toMatchObject({
    code: 'KEY_INVALID',
    message: expect.stringContaining('does not contain a vendor public key'),
  });
});

it('takes LIC_ADMIN_TOKEN, and says where servers are not verified', { tags: 'slow' }, async () => {
  vi.stubEnv('LIC_ADMIN_TOKEN', 'mine');
  expect((await resolveServers({})).map(({ token }) => token)).toEqual(['mine', 'mine', 'mine']);
  const { value, stderr } = await printedBy(() => resolveAccess({}));
  expect(value.insecure).toBe(true);
  expect(stderr).toContain('servers not verified');
  const key = 'ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w';
  vi.stubEnv('LIC_VENDOR_KEY', key);
  expect((await resolveAccess({})).vendorKey).toBe(key);
});

it('asks all servers of the configuration in a directory, and shows its admin token only to its own', {
  tags: 'slow',
}, async () => {
  await using site = await InProcessTriad.unconfigured();
  await site.init(2);
  const [dir, tokenFile] = [site.at(2), site.at(2, 'data', 'admin.token')];
  await mkdir(site.at(2, 'data'));
  await writeFile(tokenFile, 'own\n');
  const tokens = async (options = {}) => (await resolveServers({ dir, ...options })).map(({ token }) => token);
  expect(await addresses({ dir })).toEqual([2, 1, 3].map((rank) => `tls://127.0.0.1:${site.port(rank)}`));
  expect((await resolveAccess({ dir })).vendorKey).toBe(site.vendorKey);
  expect(await tokens()).toEqual(['own', undefined, undefined]);
  expect(await tokens({ tokenFile })).toEqual(['own', undefined, undefined]);
  vi.stubEnv('LIC_ADMIN_TOKEN', 'own');
  expect(await tokens()).toEqual(['own', undefined, undefined]);
  vi.stubEnv('LIC_ADMIN_TOKEN', 'secret');
  expect(await tokens()).toEqual(['own', 'secret', 'secret']);
  // Such a mistake is a common reason for a stopped server.
  await appendFile(site.at(2, 'config.yaml'), 'leese: 1m\n');
  expect(await addresses({ dir })).toHaveLength(3);
});

it('finds a pasted secret in LIC_ADMIN_TOKEN and in a token file', async () => {
  await using temporary = await TemporaryDirectory.make();
  const secret = `lic-admin-${'5a'.repeat(32)}`;
  await writeFile(temporary.at('token'), `Administrator's secret: ${secret}\n`);
  vi.stubEnv('LIC_ADMIN_TOKEN', `"${secret}\u200b"`);
  for (const options of [{}, { tokenFile: temporary.at('token') }])
    expect(await resolveServers({ servers: 'localhost', ...options })).toMatchObject([{ token: secret }]);
});
