import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { loadOrMakeIdentity } from '@lic/common/src/keys/key-files.ts';
import { prepareTriadDirectory } from '@lic/setup/src/triad/triad-directory.ts';
import { modeOf, TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, expect, it, vi } from 'vitest';
import { lic } from '../../../testing/lic.ts';

afterEach(() => void vi.unstubAllEnvs());

const names = ['primary', 'secondary-1', 'secondary-2'];
const terms = (count: number) => ({
  vendor: 'acme',
  licensee: 'Test',
  servers: names.map((name, index) => ({ rank: index + 1, name })),
  features: [{ name: 'compare', version: '12.0', count }],
});

async function signedDirectory(directory: TemporaryDirectory, count = 2, checksPorts = false) {
  await writeFile(directory.at('terms.json'), JSON.stringify(terms(count)));
  return prepareTriadDirectory({
    directory: directory.at('t'),
    terms: directory.at('terms.json'),
    basePort: 28_111,
    overrides: {},
    checksPorts,
  });
}

it('generates a vendor key and identities, signs the license, and makes the directory private', async () => {
  await using directory = await TemporaryDirectory.make();
  const { isNew, license, servers, remarks } = await signedDirectory(directory);
  expect(isNew).toBe(true);
  expect(remarks).toEqual([]);
  expect(license.servers.map(({ address }) => address)).toEqual([
    'tcp://127.0.0.1:28111',
    'tcp://127.0.0.1:28121',
    'tcp://127.0.0.1:28131',
  ]);
  expect(servers.map(({ name, addresses }) => [name, addresses[1]])).toEqual([
    ['primary', 'ws://127.0.0.1:28112'],
    ['secondary-1', 'ws://127.0.0.1:28122'],
    ['secondary-2', 'ws://127.0.0.1:28132'],
  ]);
  for (const inner of ['', 'vendor', ...names])
    expect([inner, await modeOf(directory.at('t', inner))]).toEqual([inner, 0o700]);
  for (const name of names) expect(await modeOf(directory.at('t', name, 'identity.key'))).toBe(0o600);
  expect(await modeOf(directory.at('t', 'vendor', 'vendor.key'))).toBe(0o600);
});

it('keeps the directory out of git', async () => {
  await using directory = await TemporaryDirectory.make();
  await signedDirectory(directory);
  expect(await readFile(directory.at('t', '.gitignore'), 'utf8')).toBe('*\n');
});

it('reports a port in use before anything starts, so the next start is still the first', async () => {
  await using directory = await TemporaryDirectory.make();
  {
    await using other = createServer().listen(28_122, '127.0.0.1');
    await once(other, 'listening');
    await expect(signedDirectory(directory, 2, true)).rejects.toThrow(
      /is listening on ws:\/\/127.0.0.1:28122.*--base-port/,
    );
  }
  expect((await signedDirectory(directory)).isNew).toBe(true);
  expect((await signedDirectory(directory)).isNew).toBe(false);
});

it('reuses the existing license, at other ports if requested', async () => {
  await using directory = await TemporaryDirectory.make();
  const first = await signedDirectory(directory);
  const options = {
    directory: directory.at('t'),
    terms: directory.at('terms.json'),
    basePort: 28_211,
    overrides: { lease: '20s' },
  };
  const second = await prepareTriadDirectory(options);
  expect(second).toMatchObject({ isNew: false, remarks: [], license: first.license, vendorKey: first.vendorKey });
  const config = await readServerConfig(directory.at('t', 'secondary-1', 'config.yaml'));
  expect(config.listen).toEqual(['tcp://127.0.0.1:28221', 'ws://127.0.0.1:28222']);
  expect(config.servers?.[2]?.addresses[0]).toBe('tcp://127.0.0.1:28231');
  expect(config.lease).toBe(20_000);
});

it('signs changed terms for a reload, until a majority of servers has them', async () => {
  await using directory = await TemporaryDirectory.make();
  const first = await signedDirectory(directory, 2);
  const second = await signedDirectory(directory, 3);
  expect(second.license).toEqual(first.license);
  const next = directory.at('t', 'next.license.json');
  expect(second.remarks).toHaveLength(1);
  expect(second.remarks[0]).toContain(` reload ${next} --dir ${directory.at('t')}`);
  const text = await readFile(next, 'utf8');
  expect(JSON.parse(text)).toMatchObject({ features: [{ count: 3 }], servers: first.license.servers });
  await writeFile(directory.at('t', 'primary', 'license.json'), text);
  expect((await signedDirectory(directory, 3)).remarks).toHaveLength(1);
  await writeFile(directory.at('t', 'secondary-1', 'license.json'), text);
  const third = await signedDirectory(directory, 3);
  expect(third).toMatchObject({ remarks: [], isNew: false, license: { features: [{ count: 3 }] } });
});

it('ignores files that the vendor has not signed', async () => {
  await using directory = await TemporaryDirectory.make();
  const { license } = await signedDirectory(directory);
  const forged = JSON.stringify({ ...license, features: [{ ...license.features[0], count: 500 }] });
  for (const name of names) await writeFile(directory.at('t', name, 'license.json'), forged);
  expect((await signedDirectory(directory)).license).toEqual(license);
});

it('accepts an external license once all its identities exist, and writes nothing before', async () => {
  await using directory = await TemporaryDirectory.make();
  const { publicKey } = await loadOrMakeIdentity(directory.at('id'));
  const server = { rank: 1, name: 'only', address: 'tcp://127.0.0.1:7411', key: publicKey };
  await writeFile(directory.at('terms.json'), JSON.stringify({ ...terms(1), servers: [server] }));
  await lic('keygen', '-o', directory.at('v'));
  await lic('sign', directory.at('terms.json'), '-k', directory.at('v', 'vendor.key'), '-o', directory.at('a.lic'));
  const start = (...more: readonly string[]) =>
    lic('triad', '--license', directory.at('a.lic'), '--dir', directory.at('t'), ...more);

  expect(await start()).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('No vendor key is available to verify ') as string,
  });
  vi.stubEnv('LIC_VENDOR_KEY', directory.at('v', 'vendor.pub'));
  expect(await start()).toMatchObject({ code: 2, stderr: expect.stringContaining(publicKey) as string });
  await expect(readFile(directory.at('t', 'license.json'))).rejects.toMatchObject({ code: 'ENOENT' });
  const { publicKey: other } = await loadOrMakeIdentity(directory.at('t', 'only'));
  expect(await start()).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`contains the key ${other}`) as string,
  });
  await rm(directory.at('t', 'only', 'identity.key'));
  await writeFile(directory.at('t', 'only', 'identity.key'), await readFile(directory.at('id', 'identity.key')), {
    mode: 0o600,
  });
  const options = { directory: directory.at('t'), license: [directory.at('a.lic')], basePort: 28_311, overrides: {} };
  expect(await prepareTriadDirectory(options)).toMatchObject({ isNew: false, license: { servers: [server] } });
});

it('signs the sample terms of the examples if none are given', async () => {
  await using directory = await TemporaryDirectory.make();
  const options = { directory: directory.at('t'), basePort: 28_311, overrides: {} };
  const { license } = await prepareTriadDirectory(options);
  expect(license.servers).toHaveLength(3);
  const terms = `${import.meta.dirname}/../../../../../../examples/acme.terms.json`;
  expect(await prepareTriadDirectory({ ...options, terms })).toMatchObject({ license, remarks: [] });
});

it.each([
  ['both', ['--terms', 'a', '--license', 'b'], 'not both'],
  ['a key that is none', ['--terms', 'a', '--set', 'leese=1'], 'unknown key'],
  ['a file that is missing', ['--terms', 'missing.json'], "can't be read"],
])('with %s exits with 2', async (_, args, text) => {
  await using directory = await TemporaryDirectory.make();
  const { code, stderr } = await lic('triad', '--dir', directory.at('t'), ...args);
  expect(stderr).toContain(text);
  expect(code).toBe(2);
});

it.each([
  ['{"servers":[]}', 'servers'],
  ['{"servers":[{"rank":1,"name":"../up"}]}', 'servers[0].name'],
  ['{', 'not valid JSON'],
  ['{"servers":[{"rank":1,"name":"a"}]}', 'vendor: missing'],
])('explains what is wrong with the terms %j', async (text, where) => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('terms.json'), text);
  const { code, stderr } = await lic('triad', '--dir', directory.at('t'), '--terms', directory.at('terms.json'));
  expect(stderr).toContain(where);
  expect(code).toBe(1);
});

it('keeps the modes of existing directories', async () => {
  await using directory = await TemporaryDirectory.make();
  await mkdir(directory.at('t'), { mode: 0o750 });
  await signedDirectory(directory);
  expect(await modeOf(directory.at('t'))).toBe(0o750);
});

it('tells a missing identity key from a damaged one, and replaces neither', async () => {
  await using directory = await TemporaryDirectory.make();
  await signedDirectory(directory);
  const path = directory.at('t', 'primary', 'identity.key');
  await writeFile(path, 'damaged');
  await expect(signedDirectory(directory)).rejects.toMatchObject({ code: 'KEY_INVALID' });
  expect(await readFile(path, 'utf8')).toBe('damaged');
  await rm(path);
  await expect(signedDirectory(directory)).rejects.toMatchObject({ code: 'IDENTITY_MISSING' });
});
