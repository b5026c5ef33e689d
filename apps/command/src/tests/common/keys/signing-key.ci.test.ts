import { readFileSync } from 'node:fs';
import { chmod, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { PassThrough } from 'node:stream';
import { newPassphrase, passphraseFor } from '@lic/common/src/keys/passphrase.ts';
import { spawnSync } from '@lic/support/children';
import { modeOf, TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { lic } from '../../../testing/lic.ts';

const identity = 'ed25519:gTl3Dqh9F19Wo1Rmw0x-zMuNipG07jeiXfYPW4_Js5Q';
const terms = {
  vendor: 'acme',
  licensee: 'Test',
  servers: [{ rank: 1, name: 'only', address: 'tcp://127.0.0.1:7411', key: identity }],
  features: [{ name: 'compare', version: '12.0', count: 25 }],
};

let directory: TemporaryDirectory;
beforeEach(async () => {
  directory = await TemporaryDirectory.make();
  await writeFile(directory.at('terms.json'), JSON.stringify(terms));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await directory[Symbol.asyncDispose]();
});

const sign = (key: string, ...more: readonly string[]) =>
  lic('sign', directory.at('terms.json'), '-k', directory.at('v', key), '-o', directory.at('a.lic'), ...more);
const inspect = () => lic('inspect', directory.at('a.lic'), '--key', directory.at('v', 'vendor.pub'));

it.each(['Ed25519', 'RSA-PSS'])('a private key for %s is protected by a passphrase', async (alg) => {
  vi.stubEnv('LIC_KEY_PASSPHRASE', 'Zwölf Boxkämpfer');
  expect(await lic('keygen', '-o', directory.at('v'), '--alg', alg, '--passphrase')).toMatchObject({ code: 0 });
  expect(await readFile(directory.at('v', 'vendor.key'), 'utf8')).toMatch(/^-----BEGIN ENCRYPTED PRIVATE KEY-----\n/);
  expect(await modeOf(directory.at('v', 'vendor.key'))).toBe(0o600);
  expect(await sign('vendor.key')).toMatchObject({ code: 0, stderr: '' });
  expect(await inspect()).toMatchObject({ code: 0, stdout: expect.stringContaining('good') });
  vi.stubEnv('LIC_KEY_PASSPHRASE', 'another');
  expect(await sign('vendor.key')).toMatchObject({ code: 2, stderr: expect.stringContaining('KEY_PASSPHRASE') });
});

it('LIC_KEY_PASSPHRASE alone protects no key, and keygen says so', async () => {
  vi.stubEnv('LIC_KEY_PASSPHRASE', 'secret');
  expect((await lic('keygen', '-o', directory.at('v'))).stderr).toContain('has no passphrase');
});

it("no private key is generated beside another key's public file", async () => {
  await lic('keygen', '-o', directory.at('v'));
  await rm(directory.at('v', 'vendor.key'));
  expect(await lic('keygen', '-o', directory.at('v'))).toMatchObject({ code: 2 });
  expect(await readdir(directory.at('v'))).toEqual(['.gitignore', 'vendor.pub']);
});

it.each(['vendor.key', 'vendor.pub'])('a license is not written over %s', async (name) => {
  await lic('keygen', '-o', directory.at('v'));
  const before = await readFile(directory.at('v', name), 'utf8');
  const { code, stderr } = await sign('vendor.key', '-o', directory.at('v', name));
  expect([code, stderr]).toEqual([2, expect.stringContaining('never overwritten')]);
  expect(await readFile(directory.at('v', name), 'utf8')).toBe(before);
});

it('swapped public and private keys are reported as such', async () => {
  vi.stubEnv('LIC_KEY_PASSPHRASE', 'secret');
  await lic('keygen', '-o', directory.at('v'), '--passphrase');
  const { code, stderr } = await sign('vendor.pub');
  expect([code, stderr]).toEqual([2, expect.stringMatching(/^lic: .* is a public key\./)]);
  expect((await sign('vendor.key', '--signer', 'true')).stderr).toContain('keep it secret');
  expect(await sign('vendor.pub', '--signer', '')).toMatchObject({ code: 2 });
});

const tool = 'openssl';
const openssl = (...args: readonly string[]) => spawnSync(tool, args, { encoding: 'utf8' });
const whyNoOpenssl = openssl('version').status === 0 ? '' : ' (needs openssl)';

it.skipIf(whyNoOpenssl !== '')(`a protected key round-trips through OpenSSL${whyNoOpenssl}`, async () => {
  vi.stubEnv('LIC_KEY_PASSPHRASE', 'secret');
  await lic('keygen', '-o', directory.at('v'), '--passphrase');
  const args = [
    '-in',
    directory.at('v', 'vendor.key'),
    '-passin',
    'pass:secret',
    '-out',
    directory.at('v', 'plain.key'),
  ];
  expect(openssl('pkey', ...args)).toMatchObject({ status: 0 });
  const again = ['-topk8', '-scrypt', '-in', directory.at('v', 'plain.key'), '-passout', 'pass:secret'];
  expect(openssl('pkcs8', ...again, '-out', directory.at('v', 'again.key'))).toMatchObject({ status: 0 });
  for (const key of ['plain.key', 'again.key']) {
    expect(await sign(key)).toMatchObject({ code: 0 });
    expect(await inspect()).toMatchObject({ code: 0 });
  }
});

it.skipIf(whyNoOpenssl !== '')(`the script in docs/sell/keys.md signs${whyNoOpenssl}`, async () => {
  await lic('keygen', '-o', directory.at('v'), '--alg', 'RSA-PSS');
  const page = readFileSync(new URL('../../../../../../docs/sell/keys.md', import.meta.url), 'utf8');
  const [, script = ''] = /```sh sign-with-hsm\n(.*?)```/s.exec(page) ?? [];
  await writeFile(directory.at('v', 'sign-with-hsm'), script, { mode: 0o755 });
  expect(await sign('vendor.pub', '--signer', `cd "${directory.at('v')}" && ./sign-with-hsm`)).toMatchObject({
    code: 0,
  });
  expect(await inspect()).toMatchObject({ code: 0 });
});

/** A fake terminal that types a line for each prompt. */
function terminal(...lines: readonly string[]) {
  const keyboard = Object.assign(new PassThrough(), { isTTY: true });
  const typing = [...lines];
  const written: string[] = [];
  vi.spyOn(process.stderr, 'write').mockImplementation((chunk) => {
    written.push(String(chunk));
    if (String(chunk).endsWith(': ')) setImmediate(() => keyboard.write(typing.shift() ?? ''));
    return true;
  });
  return { keyboard, written };
}

it('a passphrase is asked for at the terminal, and not shown', async () => {
  vi.stubEnv('LIC_KEY_PASSPHRASE', '');
  const { keyboard, written } = terminal('secret\r', 'one\r', 'one\r', 'one\r', 'two\r', '\r', '\u0003');
  try {
    expect(await passphraseFor('vendor.key', keyboard)).toBe('secret');
    expect(await newPassphrase(keyboard)).toBe('one');
    await expect(newPassphrase(keyboard)).rejects.toThrow('passphrases do not match');
    await expect(newPassphrase(keyboard)).rejects.toThrow('must not be empty');
    await expect(passphraseFor('vendor.key', keyboard)).rejects.toMatchObject({ code: 'INTERRUPTED' });
    expect(written.join('')).not.toMatch(/secret|one|two/);
  } finally {
    vi.restoreAllMocks();
  }
});

it('without a terminal, the error names the variable to set', async () => {
  vi.stubEnv('LIC_KEY_PASSPHRASE', '');
  await expect(passphraseFor('vendor.key', new PassThrough())).rejects.toMatchObject({
    code: 'KEY_PASSPHRASE',
    message: expect.stringContaining('Set LIC_KEY_PASSPHRASE'),
  });
});

it.skipIf(process.platform === 'win32')(
  'a key that others can read is used, with a warning that suggests chmod',
  async () => {
    await lic('keygen', '-o', directory.at('v'));
    expect(await sign('vendor.key')).toMatchObject({ code: 0, stderr: '' });
    await chmod(directory.at('v', 'vendor.key'), 0o640);
    const { code, stderr } = await sign('vendor.key', '--json');
    expect([code, stderr]).toEqual([0, expect.stringContaining(`chmod 600 ${directory.at('v', 'vendor.key')}`)]);
  },
);

/** A program that signs as an HSM would. It prints what `print` makes of the signature. */
async function signer(print: string): Promise<string> {
  const program = `
    const { readFileSync } = require('node:fs');
    const signature = require('node:crypto').sign(null, readFileSync(0), readFileSync(${JSON.stringify(directory.at('v', 'vendor.key'))}));
    process.stdout.write(${print});`;
  const path = directory.at(`hsm-${print.length}.cjs`);
  await writeFile(path, program);
  return `"${process.execPath}" "${path}"`;
}

it.each(['signature', `signature.toString('base64') + '\\n'`, `signature.toString('base64url')`])(
  'a program of the vendor signs, and prints %s',
  async (print) => {
    await lic('keygen', '-o', directory.at('v'));
    expect(await sign('vendor.pub', '--signer', await signer(print))).toMatchObject({ code: 0 });
    expect(await inspect()).toMatchObject({ code: 0 });
  },
);

it('a failing signing program is reported with its reason, and no license is written', async () => {
  await lic('keygen', '-o', directory.at('v'));
  const cases: readonly (readonly [string, string])[] = [
    ['exit 3', 'it exited with 3'],
    [await signer('signature.subarray(1)'), 'expected an Ed25519 signature by key'],
    [await signer(`'x'.repeat(100000)`), 'more than 65536 bytes'],
  ];
  for (const [command, why] of cases) {
    const { code, stderr } = await sign('vendor.pub', '--signer', command);
    expect([code, stderr]).toEqual([1, expect.stringContaining(why)]);
    expect(stderr).toContain('SIGNER_FAILED');
  }
  await expect(readFile(directory.at('a.lic'))).rejects.toMatchObject({ code: 'ENOENT' });
  expect(await sign('vendor.key', '--signer', 'true')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('BEGIN PRIVATE KEY'),
  });
});
