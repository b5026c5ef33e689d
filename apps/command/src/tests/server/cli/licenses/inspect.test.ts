import { readFile, writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lic } from '../../../../testing/lic.ts';

const keys = ['gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q', '7UkoxijRwsbq6QM4kFmVYSlZJzpcY_k2NsFGFKyHN9E'];
const serversWith = (key = keys[0]) => [{ rank: 1, name: 'only', address: 'tcp://lic1:7411', key: `ed25519:${key}` }];

let directory: TemporaryDirectory;
beforeAll(async () => {
  directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.path);
  await sign('base', { count: 20 });
  await sign('add-on', { count: 10, expiresAt: '2999-01-10' });
});
afterAll(() => directory[Symbol.asyncDispose]());

/** Signs the license `id` into the file of that name, unless `file` is given. */
async function sign(
  id: string,
  feature: object,
  { file = id, ...more }: { file?: string; [key: string]: unknown } = {},
) {
  const features = [{ name: 'cad', version: '1.0', count: 1, ...feature }];
  const terms = { vendor: 'acme', licensee: 'Test', servers: serversWith(), features, ...more };
  await writeFile(directory.at('terms'), JSON.stringify(terms));
  return lic('sign', directory.at('terms'), '-k', directory.at('vendor.key'), '-o', directory.at(file), '--id', id);
}

const inspect = (...args: readonly string[]) =>
  lic(
    'inspect',
    '--key',
    directory.at('vendor.pub'),
    ...args.map((one) => (one === '--json' ? one : directory.at(one))),
  );
const json = async (...files: readonly string[]) => JSON.parse((await inspect(...files, '--json')).stdout);
const textOf = (file: string) => readFile(directory.at(file), 'utf8');

describe('lic inspect', () => {
  it('shows the timeline of a set, from several files or from one', async () => {
    await writeFile(directory.at('both'), (await textOf('base')) + (await textOf('add-on')));
    for (const files of [['base', 'add-on'], ['both']])
      expect((await inspect(...files)).stdout).toMatch(/^cad +1\.0 +30 seats until 2999-01-10, then 20 permanently$/m);
    expect(await json('base', 'add-on')).toMatchObject({
      valid: true,
      hash: (await json('both')).hash,
      licenses: [{ file: directory.at('base'), superseded: false }, { license: { id: 'add-on' } }],
      timelines: [{ feature: 'cad', timeline: [{ count: 30, until: '2999-01-11T00:00:00.000Z' }, { count: 20 }] }],
    });
    expect(await json('base')).toMatchObject({ valid: true, verified: true, license: { id: 'base' } });
  });

  it('leaves out a superseded file, even if it names other servers', async () => {
    await sign('rehost', { count: 5 }, { supersedes: ['base'], servers: serversWith(keys[1]) });
    const { code, stdout } = await inspect('base', 'rehost');
    expect(code).toBe(0);
    expect(stdout).toMatch(/superseded by rehost.*1 of 2 licenses counts.* 5 seats permanently/s);
  });

  it('says why files are no set, and which of them is not valid', async () => {
    await sign('lease', { leaseSeconds: 20 });
    await sign('trial', { days: 30 }, { servers: [] });
    await writeFile(directory.at('forged'), (await textOf('add-on')).replace('"count": 10', '"count": 99'));
    expect(await inspect('base', 'lease')).toMatchObject({ code: 1, stdout: expect.stringContaining('leaseSeconds') });
    for (const other of ['base', 'trial'])
      expect(await json('base', other)).toMatchObject({ valid: false, code: 'LICENSE_SET' });
    expect(await json('base', 'forged')).toMatchObject({ code: 'LICENSE_SIGNATURE', file: directory.at('forged') });
    expect((await inspect('trial')).stdout).toMatch(/IF FIRST USED NOW\ncad +1\.0 +1 seat until/);
  });
});

describe('lic sign', () => {
  it('warns of an expiry in the past', async () => {
    expect(await sign('old', { expiresAt: '2020-12-31' })).toMatchObject({
      code: 0,
      stderr: 'Warning: These features have already expired: cad 1.0 (2020-12-31 UTC).\n',
    });
  });

  it('warns of overwriting another license, but not of correcting one', async () => {
    await writeFile(directory.at('out'), 'no license');
    const warnings = [];
    for (const id of ['A', 'A', 'B']) warnings.push((await sign(id, {}, { file: 'out' })).stderr);
    expect(warnings).toEqual([
      '',
      '',
      `Warning: Overwriting a different license in ${directory.at('out')}: A for Test.\n`,
    ]);
  });
});
