import { writeFile } from 'node:fs/promises';
import { readTermsFile } from '@lic/common/src/keys/license-input.ts';
import { parseTerms } from '@lic/core';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

const key = 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q';
const yaml = `vendor: acme
licensee: Köln GmbH
servers: [{ rank: 1, name: only, address: "tcp://lic1:7411", key: "${key}" }]
features: [{ name: cad, version: "1.0", count: 5 }]
`;
const json = JSON.stringify({
  vendor: 'acme',
  licensee: 'Köln GmbH',
  servers: [{ rank: 1, name: 'only', address: 'tcp://lic1:7411', key }],
  features: [{ name: 'cad', version: '1.0', count: 5 }],
});

it.each([
  ['TERMS.YAML', yaml],
  ['terms.yaml.txt', yaml],
  ['terms', yaml],
  ['terms.json', `\uFEFF\r\n${json}`],
  ['terms.yaml', json],
  ['flow.yaml', `{ ${yaml.trim().split('\n').join(', ')} }`],
])('reads %s by its content, whatever the file name', async (name, text) => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at(name), text);
  expect(parseTerms(await readTermsFile(directory.at(name)))).toEqual(JSON.parse(json));
});

it('locates JSON errors, and refuses input that would exhaust memory', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const bomb = ['a: &a [x, x, x, x, x, x, x, x, x]', ...[...'bcdefghi'].map(bombLine)].join('\n');
  for (const [name, text, why] of [
    ['terms.json', json.replace(',', ';'), /line 1, column \d+/],
    ['terms.json', json.replace('"licensee"', '"vendor":"x","licensee"'), /vendor/],
    ['terms.yaml', bomb, /LICENSE_INVALID/],
    ['deep.yaml', '['.repeat(100_000), /LICENSE_INVALID/],
  ] as const) {
    await writeFile(directory.at(name), text);
    const { code, stderr } = await lic('sign', directory.at(name), '-k', 'none', '-o', directory.at('a.lic'));
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(why) });
    expect(stderr).not.toContain('    at ');
  }
});

function bombLine(name: string, at: number): string {
  const before = 'abcdefgh'[at];
  return `${name}: &${name} [${Array.from({ length: 9 }, () => `*${before}`).join(', ')}]`;
}

it('refuses to sign terms with placeholders', async () => {
  await using directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.path);
  for (const [field, text] of [
    ['licensee', json.replace('Köln GmbH', 'FILL IN: the name of the licensee')],
    ['features[0].vendorData', json.replace('"count":5', '"count":5,"vendorData":"Fill in"')],
  ] as const) {
    await writeFile(directory.at('terms.json'), text);
    const signed = await lic(
      'sign',
      directory.at('terms.json'),
      '-k',
      directory.at('vendor.key'),
      '-o',
      directory.at('a.lic'),
    );
    expect(signed).toMatchObject({ code: 1, stderr: expect.stringContaining(`${field}: not filled in`) });
  }
});

it('warns of a host id that lic identity never prints', async () => {
  await using directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.path);
  const [real, terms] = ['host:m0123456789abcdef', JSON.parse(json)];
  const warns = async (changes: object): Promise<boolean> => {
    await writeFile(directory.at('terms'), JSON.stringify({ ...terms, ...changes }));
    const { stderr } = await lic(
      'sign',
      directory.at('terms'),
      '-k',
      directory.at('vendor.key'),
      '-o',
      directory.at('a'),
    );
    return stderr.includes('Warning: The hostId');
  };
  for (const hostId of [real, '00:1A:2B:3C:4D:5E', real.toUpperCase(), real.slice(0, -1)])
    expect(await warns({ servers: [], hostId })).toBe(hostId !== real);
  expect(await warns({ servers: [{ ...terms.servers[0], hostId: 'ANY' }] })).toBe(true);
});
