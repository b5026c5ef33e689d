import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { compare, InProcessTriad } from '../testing/in-process-triad.ts';
import { lic, type Printed } from '../testing/lic.ts';
import { editorErrors } from '../testing/schema-validator.ts';

afterEach(() => void vi.unstubAllEnvs());

/** The field `changed` of a command that has succeeded. */
function changedIn({ code, stdout, stderr }: Printed): unknown {
  expect([code, stdout + stderr]).toEqual([0, expect.any(String)]);
  return (JSON.parse(stdout) as { changed?: boolean }).changed;
}

const refusal = (text: string): object => ({ code: 2, stderr: expect.stringContaining(text) });

describe('on a server', () => {
  const named = { name: 'cad', version: '1', count: 2, named: { changesMax: 1, per: 'year' } };
  let triad: InProcessTriad;
  beforeAll(async () => {
    triad = await InProcessTriad.start([compare, named], {}, { isSingle: true });
  });
  afterAll(() => triad[Symbol.asyncDispose]());

  const at = (name: string): string => triad.folder.at(name);
  const changes = async (...args: readonly string[]): Promise<unknown> => changedIn(await triad.lic(...args, '--json'));

  /** Expects that a command succeeds without a change, and that the servers log no action for it. */
  async function expectRepeat(...args: readonly string[]): Promise<void> {
    const acts = async (): Promise<string> =>
      (await triad.lic('report', 'export')).stdout.match(/"kind":"act"/g)?.join() ?? '';
    const before = await acts();
    expect(before).not.toBe('');
    expect(await changes(...args)).toBe(false);
    expect(await acts()).toBe(before);
  }

  it('lic policy check signals a difference, and lic policy apply sends a policy only once', async () => {
    await writeFile(
      at('policy.yaml'),
      '$schema: policy.schema.json\r\npolicy: 1\r\nfeatures: { compare: { idle: 1h } }\r\n',
    );
    const check = async (...more: readonly string[]) =>
      (await triad.lic('policy', 'check', at('policy.yaml'), ...more)).code;
    expect([await check(), await check('--exit-code')]).toEqual([0, 3]);
    expect(await changes('policy', 'apply', at('policy.yaml'))).toBe(true);
    expect(await check('--exit-code')).toBe(0);
    await expectRepeat('policy', 'apply', at('policy.yaml'), '--if-revision', 'none');
    expect((await triad.lic('policy', 'show')).stdout).not.toContain('$schema');
    await appendFile(at('policy.yaml'), 'misspelled: 1\n');
    expect(await check('--exit-code')).toBe(1);
  });

  it('lic admin add -o keeps its secret and expiry, and refuses other access or a leftover file', async () => {
    const add = ['admin', 'add', 'ann', '--role', 'operator', '--expires', '90d', '-o', at('ann.secret')];
    expect(await changes(...add)).toBe(true);
    const secret = await readFile(at('ann.secret'), 'utf8');
    await expectRepeat(...add);
    expect(await triad.lic(...add, '--role', 'viewer')).toMatchObject(refusal('--secret-file'));
    for (const expires of ['1d', '365d'])
      expect(await triad.lic(...add, '--expires', expires)).toMatchObject(refusal('--secret-file'));
    // Only a regular file is read: a pipe would never end.
    expect(await triad.lic(...add, '-o', triad.folder.path)).toMatchObject(refusal('already exists'));
    await triad.lic('admin', 'remove', 'ann');
    expect(await triad.lic(...add)).toMatchObject(refusal('never overwritten'));
    expect(await readFile(at('ann.secret'), 'utf8')).toBe(secret);
  });

  it('lic admin add takes a secret from a file, however it was saved', async () => {
    const secret = '3f9a61c07be2d845a1907cfe62b3d58e';
    const add = ['admin', 'add', 'ben', '--expires', '1d', '--secret-file', at('ben.secret')];
    await writeFile(at('ben.secret'), secret);
    expect(await changes(...add)).toBe(true);
    for (const saved of [`\uFEFF${secret}\n`, Buffer.from(`\uFEFF${secret}\r\n`, 'utf16le')]) {
      await writeFile(at('ben.secret'), saved);
      await expectRepeat(...add);
    }
    expect(await triad.lic('admin', 'list', '--token-file', at('ben.secret'))).toMatchObject({ code: 0 });
    expect([await changes(...add, '--renew'), await changes(...add, '--role', 'operator')]).toEqual([true, true]);
  });

  it.each([
    ['3f9a61c07be2d845a1907cfe62b3d58', '32 to 256 characters'],
    [Array.from({ length: 125 }, (_, n) => n).join(''), '32 to 256 characters'],
    ['Password123!Password123!Password123!', 'repetitive'],
    ['abcabbacbcabccabacbbacabcbaacbca', 'repetitive'],
    ['correct horse battery staple and more', 'without spaces'],
    ['ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q', 'a key'],
  ])('lic admin add refuses the secret %s, and does not quote it', async (secret, why) => {
    await writeFile(at('weak.secret'), secret);
    const answer = await triad.lic('admin', 'add', 'cem', '--secret-file', at('weak.secret'));
    expect(answer).toMatchObject(refusal(why));
    expect(answer.stderr).not.toContain(secret);
  });

  it('lic name says whether the seat was assigned already, also in another spelling', async () => {
    expect([await changes('name', 'cad', 'ann'), await changes('name', 'cad', 'Ann')]).toEqual([true, false]);
    const move = ['name', 'cad', 'ben', '--free', 'ann'];
    expect([await changes(...move), await changes(...move)]).toEqual([true, false]);
  });

  it('lic license add and lic reload do not send active licenses', async () => {
    const file = await triad.sign([{ ...compare, name: 'merge' }]);
    expect(await changes('license', 'add', file)).toBe(true);
    await expectRepeat('license', 'add', file);
    await triad.lic('license', 'get', '-o', at('all.lic'));
    await expectRepeat('reload', at('all.lic'));
  });
});

it('lic init keeps edits and a renewed license, and refuses other input', async () => {
  await using site = await InProcessTriad.unconfigured();
  const config = site.at(1, 'config.yaml');
  expect(changedIn(await site.init(1, '--json'))).toBe(true);
  expect(editorErrors(config)).toEqual([]);
  await appendFile(config, 'logLevel: warn # for now\n');
  const edited = await readFile(config, 'utf8');
  expect(changedIn(await site.init(1, '--json'))).toBe(false);
  expect(await site.init(1, '--data', site.at(1, 'other'))).toMatchObject(refusal('other values for: data.'));

  const first = await readFile(site.folder.at('acme.lic'), 'utf8');
  const terms = JSON.parse(await readFile(site.folder.at('terms.json'), 'utf8')) as object;
  const supersedes = [(JSON.parse(first) as { id: string }).id];
  await writeFile(site.folder.at('renewal.json'), JSON.stringify({ ...terms, supersedes }));
  const renewal = site.folder.at('renewal.lic');
  await lic('sign', site.folder.at('renewal.json'), '-k', site.folder.at('vendor', 'vendor.key'), '-o', renewal);
  expect(await site.init(1, '--license', renewal)).toMatchObject(refusal('lic license add'));
  await writeFile(site.at(1, 'license.lic'), await readFile(renewal));
  expect(changedIn(await site.init(1, '--json'))).toBe(false);
  expect(await readFile(site.at(1, 'license.lic'))).toEqual(await readFile(renewal));
  expect(await readFile(config, 'utf8')).toBe(edited);
});

it('lic keygen keeps its key, and refuses another passphrase or none', async () => {
  await using directory = await TemporaryDirectory.make();
  const keygen = (...more: readonly string[]) => lic('keygen', '-o', directory.path, ...more);
  vi.stubEnv('LIC_KEY_PASSPHRASE', 'first');
  const made = await keygen('--passphrase', '--json');
  expect(changedIn(made)).toBe(true);
  expect(JSON.parse((await keygen('--passphrase', '--json')).stdout)).toEqual({
    ...JSON.parse(made.stdout),
    changed: false,
  });
  expect(await keygen()).toMatchObject(refusal('never overwritten'));
  vi.stubEnv('LIC_KEY_PASSPHRASE', 'second');
  expect(await keygen('--passphrase')).toMatchObject(refusal('KEY_PASSPHRASE'));
});

it('lic office init and lic office catalog keep the catalog, which an editor can check', async () => {
  await using directory = await TemporaryDirectory.make();
  const office = (...args: readonly string[]) => lic('office', ...args, '--office', directory.at('office'), '--json');
  const catalog = directory.at('office', 'catalog.yaml');
  expect(changedIn(await office('init', '--vendor', 'acme'))).toBe(true);
  expect(editorErrors(catalog)).toEqual([]);
  const edited = `${await readFile(catalog, 'utf8')}$schema: catalog.schema.json\n`;
  await writeFile(directory.at('next.yaml'), edited);
  const replace = async () => changedIn(await office('catalog', '--replace', directory.at('next.yaml')));
  expect([await replace(), await replace()]).toEqual([true, false]);
  expect(changedIn(await office('init', '--vendor', 'acme'))).toBe(false);
  expect(await office('init', '--vendor', 'globex')).toMatchObject(refusal('already exists'));
  expect(await readFile(catalog, 'utf8')).toBe(edited);
});

it('lic import gives YAML files their schemas, and an editor then marks what is left to fill in', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('acme.opt'), 'GROUP design ann\nMAX 2 compare GROUP design\nTIMEOUTALL 7200\n');
  await writeFile(directory.at('policy.schema.json'), '{"title":"of another program"}');
  await lic('import', 'flexnet-options', directory.at('acme.opt'), '-o', directory.at('policy.yaml'));
  expect(await readFile(directory.at('policy.schema.json'), 'utf8')).toContain('another program');
  expect(editorErrors(directory.at('policy.yaml'))).toEqual([]);
  await writeFile(
    directory.at('old.lic'),
    'SERVER lic1 001122334455 27000\nVENDOR acme\nFEATURE compare acme 12.0 permanent 5 SIGN=0\n',
  );
  for (const name of ['terms.yaml', 'terms.json'])
    await lic('import', 'flexnet', directory.at('old.lic'), '-o', directory.at(name));
  expect(editorErrors(directory.at('terms.yaml'))).toEqual([expect.stringContaining('/servers/0/key')]);
  expect(JSON.parse(await readFile(directory.at('terms.json'), 'utf8'))).not.toHaveProperty('$schema');
});
