import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { lic } from '../../../testing/lic.ts';

const value = '0123456789abcdef'.repeat(4);
const sale = ['sell', 'acme', '--product', 'studio=1', '--for', '6m'];

beforeEach(async () => {
  const directory = await TemporaryDirectory.make();
  const before = process.cwd();
  process.chdir(directory.path);
  vi.stubEnv('LIC_OFFICE', 'office');
  await lic('office', 'init', '--vendor', 'vendor');
  return async () => {
    process.chdir(before);
    await directory[Symbol.asyncDispose]();
  };
});

afterEach(() => void vi.unstubAllEnvs());

const allFiles = () => readdirSync('.', { recursive: true, encoding: 'utf8' }).sort();

describe("the office's secret", () => {
  it.each([
    [sale],
    [['office', 'key', 'acme']],
    [['office', 'orders']],
    [['office', 'serve', '-k', 'missing.key', '--listen', '127.0.0.1:0']],
  ])('is refused as a value by %j, in the option and in the variable', async (command) => {
    const files = allFiles();
    const byOption = await lic(...command, '--secret', value);
    vi.stubEnv('LIC_OFFICE_SECRET', `"${value}"\n`);
    const byVariable = await lic(...command);
    for (const printed of [byOption, byVariable]) {
      expect(printed).toMatchObject({ code: 2, stderr: expect.stringContaining('the path of a file') });
      expect(JSON.stringify(printed)).not.toContain(value);
    }
    expect(allFiles()).toEqual(files);
  });

  it('is not shown when an office that has one gets it in the place of any path', async () => {
    await lic(...sale);
    const secret = readFileSync('office/office.secret', 'utf8').trim();
    for (const option of ['--secret', '--office']) {
      const printed = await lic('office', 'key', 'acme', option, secret, '--json');
      expect(printed.code).toBe(2);
      expect(JSON.stringify(printed)).not.toContain(secret);
    }
  });

  it('is read with a warning from the file that 0.6.0 has named after a value', async () => {
    await lic(...sale);
    renameSync('office/office.secret', value);
    const printed = await lic('office', 'key', 'acme', '--secret', value);
    expect(printed).toMatchObject({ code: 0, stderr: expect.stringContaining('Rename the file') });
    expect(JSON.stringify(printed)).not.toContain(value);
  });

  it('is announced when a command writes it into an empty file', async () => {
    writeFileSync('empty', '');
    expect((await lic(...sale, '--secret', 'empty')).stderr).toContain('Note: Created empty');
    expect((await lic('office', 'key', 'acme', '--secret', 'empty')).stderr).toBe('');
  });
});

describe('another secret in the place of its file', () => {
  const serve = ['office', 'serve', '--listen', '127.0.0.1:0'];

  it("is not shown if it is the vendor's private key", async () => {
    await lic('keygen', '-o', '.');
    const key = readFileSync('vendor.key', 'utf8');
    for (const signer of [[], ['--signer', 'sign']]) {
      const printed = await lic(...serve, '-k', key, ...signer);
      expect(printed.code).toBe(2);
      expect(printed.stderr).not.toContain('-----BEGIN');
    }
  });

  it("is not shown if it is the secret of an identity provider's client", async () => {
    const printed = await lic(
      ...[...serve, '-k', 'vendor.key', '--staff-listen', '127.0.0.1:0', '--staff-url', 'https://office.example'],
      ...['--sign-in-issuer', 'https://login.example', '--sign-in-client-id', 'lic', '--sign-in-role', 'admin=owners'],
      ...['--sign-in-client-secret-file', 'sesame'],
    );
    expect(printed).toMatchObject({ code: 2, stderr: expect.stringContaining('--sign-in-client-secret-file') });
    expect(printed.stderr).not.toContain('sesame');
  });
});

it.each(['', ' '])('takes variables with the value %j for unset', async (empty) => {
  for (const name of ['LIC_OFFICE', 'LIC_OFFICE_SECRET', 'LIC_OFFICE_TOKEN']) vi.stubEnv(name, empty);
  mkdirSync('other');
  process.chdir('other');
  const created = await lic('office', 'init', '--vendor', 'vendor');
  expect(created).toMatchObject({ code: 0, stdout: expect.not.stringContaining('--office') });
  expect(await lic(...sale)).toMatchObject({ code: 0, stderr: expect.stringContaining('Created office.secret') });
});

describe('a place on another machine', () => {
  it.each(['vault:backup', 'ops@vault:backup/office', 'dbname=sales host=pg1', 'postgres:/typo', 's3://bucket/office'])(
    'is refused before anything is created or closed: %s',
    async (place) => {
      const files = allFiles();
      const commands = [
        ['office', 'copy', 'office', place],
        ['office', 'copy', 'office', place, '--move'],
        ['office', 'copy', place, 'new'],
        ['office', 'init', '--vendor', 'vendor', '--office', place],
        [...sale, '--office', place],
      ];
      for (const command of commands) {
        expect(await lic(...command)).toMatchObject({ code: 2, stderr: expect.stringContaining('postgres://') });
      }
      expect(allFiles()).toEqual(files);
      expect((await lic(...sale)).code).toBe(0);
    },
  );

  it.skipIf(process.platform === 'win32').each(['ops@vault:backup/office', 'dbname=sales host=pg1'])(
    'is a directory as ./%s, and an office there opens without the dot (except on Windows, which forbids the colon)',
    async (name) => {
      expect((await lic('office', 'copy', 'office', `./${name}`, '--move')).code).toBe(0);
      expect((await lic(...sale, '--office', name)).code).toBe(0);
      expect((await lic('office', 'copy', name, 'back', '--move')).code).toBe(0);
    },
  );
});

it('creates nothing under the name of a variable that was not expanded', async () => {
  const files = allFiles();
  const commands = [
    ['office', 'init', '--vendor', 'vendor', '--office', '$DATABASE_URL'],
    ['office', 'copy', 'office', '$DATABASE_URL'],
    [...sale, '--secret', '$SECRET_FILE'],
  ];
  for (const command of commands)
    expect(await lic(...command)).toMatchObject({ code: 2, stderr: expect.stringContaining('unexpanded variable') });
  expect(allFiles()).toEqual(files);
});
