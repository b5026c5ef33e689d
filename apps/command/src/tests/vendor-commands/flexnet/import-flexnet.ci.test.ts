import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { openLicense } from '@lic/client';
import { fileLicenseStore } from '@lic/client/node';
import { parseLicense, type Terms } from '@lic/core';
import { combineLicenses } from '@lic/core/internal';
import type { ImportNote } from '@lic/flexnet';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

const license = [
  '# Floating seats for Müller',
  'SERVER lic1.example.com 0011aabbccdd 27000',
  'VENDOR acmed',
  'FEATURE compare acmed 2.0 31-dec-2999 10 BORROW=48 NOTICE="Licensed to Müller GmbH" SIGN=0',
  'INCREMENT compare acmed 2.0 permanent 5 BORROW=48 SN=7 SIGN=0',
].join('\r\n');

it('writes terms that can be signed once the key is filled in, and loaded together', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('flexnet.lic'), license, 'latin1');
  const written = await lic('import', 'flexnet', directory.at('flexnet.lic'), '-o', directory.at('terms.json'));
  expect(written).toMatchObject({ code: 0, stdout: expect.stringMatching(/terms-2\.json .* -o acme-2\.lic/) });
  expect(written.stderr).toMatch(/line 5 {2}SN: /);
  expect(written.stderr).toMatch(/lines 4, 5 {2}SIGN: /);

  await lic('keygen', '-o', directory.at('vendor'));
  const identity = JSON.parse((await lic('identity', '-o', directory.at('server'), '--json')).stdout) as {
    key: string;
  };
  const signed = [];
  for (const name of ['terms', 'terms-2']) {
    const sign = () =>
      lic('sign', directory.at(`${name}.json`), '-k', directory.at('vendor', 'vendor.key'), '-o', directory.at(name));
    // Terms that no server could serve are not signed. The refusal names the field.
    expect(await sign()).toMatchObject({ code: 1, stderr: expect.stringContaining('servers[0].key') });
    const terms = JSON.parse(await readFile(directory.at(`${name}.json`), 'utf8')) as Terms;
    const servers = terms.servers.map((server) => ({ ...server, key: identity.key }));
    await writeFile(directory.at(`${name}.json`), JSON.stringify({ ...terms, servers }));
    expect(await sign()).toMatchObject({ code: 0 });
    signed.push(parseLicense(await readFile(directory.at(name), 'utf8')));
  }
  expect(signed[0]?.licensee).toBe('Müller GmbH');
  expect(combineLicenses(signed).features.map(({ count, expiresAt }) => [count, expiresAt])).toEqual([
    [5, undefined],
    [10, '2999-12-31'],
  ]);
});

it('converts a node-locked file to a single seat, which opens once the host id is filled in', async ({ skip }) => {
  await using directory = await TemporaryDirectory.make();
  const [file, terms, seat] = [directory.at('flexnet.lic'), directory.at('terms.json'), directory.at('seat.lic')];
  await writeFile(file, 'FEATURE draft acmed 3.0 permanent uncounted HOSTID=0a1b2c3d4e5f NOTICE="Licensed to Example"');
  expect(await lic('import', 'flexnet', file, '-o', terms)).toMatchObject({ code: 0 });
  await lic('keygen', '-o', directory.at('vendor'));
  const sign = () => lic('sign', terms, '-k', directory.at('vendor', 'vendor.key'), '-o', seat);
  expect(await sign()).toMatchObject({ code: 1, stderr: expect.stringContaining('hostId: not filled in') });

  const identity = await lic('identity', '-o', directory.at('machine'), '--json');
  const { hostId } = JSON.parse(identity.stdout) as { hostId?: string | null };
  skip(!hostId, 'this machine has no host id');
  await writeFile(terms, (await readFile(terms, 'utf8')).replace(/FILL IN.*"/, `${hostId}"`));
  expect(await sign()).toMatchObject({ code: 0 });
  await using opened = await openLicense({
    text: await readFile(seat, 'utf8'),
    vendorKey: (await readFile(directory.at('vendor', 'vendor.pub'), 'utf8')).trim(),
    store: fileLicenseStore(directory.at('store')),
  });
  expect(await opened.checkout('draft')).toMatchObject({ feature: 'draft', version: '3.0' });
});

it('prints all seats or none, and merges those that have started', async () => {
  await using directory = await TemporaryDirectory.make();
  const file = directory.at('flexnet.lic');
  await writeFile(file, license);
  const refusal = expect.stringContaining('need 2 licenses');
  expect(await lic('import', 'flexnet', file)).toEqual({ code: 2, stdout: '', stderr: refusal });
  await writeFile(file, [2019, 2020].map((year) => `INCREMENT f d 1.0 permanent 2 START=1-jan-${year}`).join('\n'));
  expect((JSON.parse((await lic('import', 'flexnet', file)).stdout) as Terms).features).toMatchObject([{ count: 4 }]);
});

it('neither signs nor sells a feature whose restriction lic cannot express', async () => {
  await using directory = await TemporaryDirectory.make();
  const [file, terms, out] = [directory.at('flexnet.lic'), directory.at('terms.json'), directory.at('out.lic')];
  await writeFile(file, 'FEATURE f acmed 1.0 permanent 0 HOSTID=ANY PLATFORMS=x64_n NOTICE="Licensed to Example"');
  await lic('import', 'flexnet', file, '-o', terms);
  await lic('keygen', '-o', directory.at('vendor'));
  const refusal = 'features[0].vendorData: not filled in';
  const signed = await lic('sign', terms, '-k', directory.at('vendor', 'vendor.key'), '-o', out);
  expect(signed).toMatchObject({ code: 1, stderr: expect.stringContaining(refusal) });
  const { features } = JSON.parse(await readFile(terms, 'utf8')) as Terms;
  const catalog = JSON.stringify({ vendor: 'acmed', products: { classic: { features } } });
  const office = ['--office', directory.at('office')];
  await lic('office', 'init', '--vendor', 'acmed', ...office);
  await writeFile(directory.at('office', 'catalog.yaml'), catalog);
  const order = ['example', '--trial', '30d', '--product', 'classic=1', '-k', directory.at('vendor', 'vendor.key')];
  expect((await lic('issue', ...order, '-o', out, ...office)).stderr).toContain(refusal);
  expect(existsSync(out)).toBe(false);
});

it('prints terms and notes as one line of JSON', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('flexnet.lic'), `${license}\r\nFEATURE broken`);
  const { code, stdout, stderr } = await lic('import', 'flexnet', directory.at('flexnet.lic'), '--json');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  const { terms, moreTerms, notes } = JSON.parse(stdout) as Record<'terms', Terms> &
    Record<'moreTerms', readonly Terms[]> &
    Record<'notes', readonly ImportNote[]>;
  expect(terms.features).toMatchObject([{ name: 'compare', version: '2.0', count: 5 }]);
  expect(moreTerms[0]?.features).toMatchObject([{ name: 'compare', count: 10, expiresAt: '2999-12-31' }]);
  expect(notes).toContainEqual({ line: 5, keyword: 'SN', why: expect.any(String) });
  expect(notes).toContainEqual({ line: 6, keyword: 'FEATURE', why: expect.any(String) });
});

it('counts a line that several files have once, and refuses a wrong file among them', async () => {
  await using directory = await TemporaryDirectory.make();
  const [may, june, other] = [directory.at('may.lic'), directory.at('june.lic'), directory.at('other.txt')];
  const seats = (serial: number) => `INCREMENT plot acmed 1.0 permanent 4 SN=${serial} SIGN=AB0${serial}\n`;
  await writeFile(may, `SERVER a ANY\n${seats(1)}`);
  await writeFile(june, `${seats(2)}\n${seats(1)}`);
  await writeFile(other, 'Dear customer');
  const { stdout, stderr } = await lic('import', 'flexnet', may, june);
  expect((JSON.parse(stdout) as Terms).features).toMatchObject([{ name: 'plot', count: 8 }]);
  expect(stderr).toContain(`line 3 of ${june}  INCREMENT: This line was omitted, because it repeats line 2 of ${may}.`);
  const refusal = expect.stringContaining(`${other} is not a FlexNet license file`);
  expect(await lic('import', 'flexnet', may, other)).toEqual({ code: 2, stdout: '', stderr: refusal });
});

it('exits with 2 for a file that is not FlexNet’s, and for none', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('terms.json'), '{"vendor": "acme"}');
  for (const name of ['terms.json', 'missing.lic'])
    expect(await lic('import', 'flexnet', directory.at(name))).toMatchObject({ code: 2, stdout: '' });
});

it.each([
  ['an LM-X license file', 'FEATURE mesh\n{\n  VENDOR=EXAMPLE COUNT=3\n}\n'],
  ['an RLM license file', '# für uns\nLICENSE example mesh 2.0 permanent 3 sig=0\n'],
  ['an RLM options file', 'EXCLUDE mesh user eve\nEXCLUDE mesh internet_group lab\n'],
])('refuses %s by name, and writes nothing', async (kind, text) => {
  await using directory = await TemporaryDirectory.make();
  const [file, out] = [directory.at('other'), directory.at('out')];
  await writeFile(file, text, 'latin1');
  const named = expect.stringContaining(`${file} is ${kind}`);
  for (const command of [['flexnet'], ['flexnet-options'], ['flexnet-options', '--license', file]])
    expect(await lic('import', ...command, file, '-o', out)).toEqual({ code: 2, stdout: '', stderr: named });
  expect(existsSync(out)).toBe(false);
  expect(await lic('inspect', file)).toMatchObject({ code: 1, stdout: named });
  expect(JSON.parse((await lic('inspect', file, '--json')).stdout)).toMatchObject({ valid: false, message: named });
});

it('tells whoever inspects a FlexNet license how it is converted', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('flexnet.lic'), license, 'latin1');
  expect((await lic('inspect', directory.at('flexnet.lic'))).stdout).toMatch(/a FlexNet license.*lic import flexnet/);
});

it('writes no terms without a feature, and says why each line was omitted', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('flexnet.lic'), 'SERVER a ANY\nFEATURE mesh acmed 1.0 never 3\n');
  const printed = await lic('import', 'flexnet', directory.at('flexnet.lic'), '-o', directory.at('terms.json'));
  expect(printed).toEqual({ code: 2, stdout: '', stderr: expect.stringMatching(/line 2 .*never.*no terms/s) });
  expect(existsSync(directory.at('terms.json'))).toBe(false);
});
