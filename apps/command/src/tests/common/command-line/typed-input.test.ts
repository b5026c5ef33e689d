import { readFile, writeFile } from 'node:fs/promises';
import { moment } from '@lic/common/src/command-line/options.ts';
import { durationSchema } from '@lic/common/src/config/duration.ts';
import { readPem } from '@lic/common/src/files/read-file.ts';
import { readTermsFile } from '@lic/common/src/keys/license-input.ts';
import { parseLicense } from '@lic/core';
import { readSlurmConfig } from '@lic/jobs/src/slurm/slurm-config.ts';
import { protocolLimits } from '@lic/protocol/internal';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

it.each([
  ['borrow cad --until 02.01.2027', '2027-01-02 or 2027-02-01'],
  ['borrow cad --until 2027-04-31', 'no such day'],
  ['report --from 2027-04-31T08:00Z', 'no such day'],
  ['issue acme --renew 1/2/2027', '2027-02-01 or 2027-01-02'],
  ['login --activation keys.example.test', 'must begin with https://'],
  ['consume render --count 5.000', '5000 or 5'],
  ['checkout cad --wait 3.600', '3600 or 3.6'],
])('refuses lic %s', async (args, why) => {
  expect(await lic(...args.split(' '))).toMatchObject({ code: 2, stderr: expect.stringContaining(why) as string });
});

it.each([
  ['run --feature cad --wait 172800 -- true', 125],
  ['book --feature cad --wait 172800 -- true', 125],
  ['checkout cad --wait 86400.5', 2],
])('refuses lic %s in seconds', async (args, code) => {
  const why = new RegExp(`'--wait <seconds>'.* expected seconds from 0 to ${protocolLimits.waitMsMax / 1_000} `);
  expect(await lic(...args.split(' '))).toMatchObject({ code, stderr: expect.stringMatching(why) as string });
});

it.each(['2027-01-02', '2027-01-02 18:00', '2027-1-2', 'Jan 2 2027', '12/24/2026 6:00 PM', '2027-01-02T18:00+01:00'])(
  'reads --until %s as JavaScript does',
  (text) => {
    expect(moment(text)).toEqual(new Date(text));
  },
);

it('refuses a duration with a thousands separator', () => {
  expect(durationSchema().parse('1.500s')).toBe(1_500);
  expect(durationSchema().safeParse('3.600ms').error?.message).toContain('3600 or 3.6');
});

it("accepts lmstat's long options with one dash", async () => {
  expect(await lic('lmstat', '-lm', '-vd', '-v')).toMatchObject({ code: 0, stderr: '' });
});

it.each(['features:\n  - count: 5.000', '{ "features":\n[{ "count": 5.000 }] }'])(
  'refuses the terms %j',
  async (text) => {
    await using directory = await TemporaryDirectory.make();
    await writeFile(directory.at('terms'), text);
    await expect(readTermsFile(directory.at('terms'))).rejects.toThrow('line 2: 5.000 may mean 5000 or 5');
  },
);

it("says how to write a date in Slurm's configuration", async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('slurm.yaml'), 'vendors: { acme: { licenses: { cad: { releasedAt: 02.01.2027 } } } }');
  await expect(readSlurmConfig(directory.at('slurm.yaml'))).rejects.toThrow('got "02.01.2027"; expected a date');
});

it('reads a certificate in UTF-16', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('ca.pem'), '\uFEFF-----BEGIN', 'utf16le');
  expect(await readPem(directory.at('ca.pem'))).toEqual(Buffer.from('-----BEGIN'));
});

it('counts CR CR LF as one line end where it names a guessed encoding', async () => {
  await using directory = await TemporaryDirectory.make();
  const lines = [
    'SERVER lic1 00aa11bb22cc',
    'VENDOR acmed',
    '',
    'FEATURE plot acmed 4.0 permanent 3 NOTICE="Löwenzahn"',
  ];
  await writeFile(directory.at('a.lic'), lines.join('\r\r\n'), 'latin1');
  const { stdout, stderr } = await lic('import', 'flexnet', directory.at('a.lic'));
  expect(stdout + stderr).toMatch(/\b4\b.*not in UTF-8/);
  await expect(readTermsFile(directory.at('a.lic'))).rejects.toThrow('see line 4.');
});

it('signs what a catalog says, or refuses it', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const office = ['--office', directory.at('office')];
  await lic('office', 'init', '--vendor', 'acme', ...office);
  await lic('keygen', '-o', directory.path);
  let orders = 0;
  const issue = async (field: string, encoding: BufferEncoding, space = ' ') => {
    const features = `[{ name: cad, version: "1", ${field} }]`;
    await writeFile(
      directory.at('office/catalog.yaml'),
      `${encoding === 'utf16le' ? '\uFEFF' : ''}# Größen\nvendor: acme\nproducts:\n${space}p: { features: ${features} }`,
      encoding,
    );
    const out = directory.at(`${++orders}.lic`);
    const order = [`c${orders}`, '--trial', '30d', '--product', 'p=1', '-k', directory.at('vendor.key'), '-o', out];
    const { code, stderr } = await lic('issue', ...order, ...office);
    return code === 0 ? parseLicense(await readFile(out)).features[0]?.vendorData : stderr;
  };
  expect(await issue('vendorData: Größe=XL', 'latin1')).toContain('Windows-1252');
  expect(await issue('count: 5.000', 'utf8')).toContain('line 4: 5.000 may mean 5000 or 5');
  expect(await issue('vendorData: Größe=XL', 'utf16le')).toBe('Größe=XL');
  expect(await issue('vendorData: XL', 'latin1')).toBe('XL');
  expect(await issue('vendorData: "#1 Größe"', 'latin1')).toContain('Windows-1252');
  expect(await issue('vendorData: XL', 'utf8', '\u00a0')).toBe('XL');
  expect(await issue('vendorData: XL', 'latin1', '\u00a0')).toContain('Windows-1252');
});
