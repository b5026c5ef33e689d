import { generateKeyPairSync } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { fixedModes } from '@lic/support/fixed-modes';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { failAt } from '../testing/failing-files.ts';
import { loadOrMakeIdentity, makeVendorKey, readVendorKey, writeNew } from './key-files.ts';
import { openProtectedKey } from './protected-key.ts';

it.each(['vendor.key', 'vendor.pub'])('no part of a key pair is left if %s cannot be written', async (name) => {
  await using directory = await TemporaryDirectory.make();
  failAt(directory.at(name), name === 'vendor.key' ? 'open' : 'chmod', 'ENOSPC');
  await expect(makeVendorKey(directory.path, 'Ed25519')).rejects.toMatchObject({ code: 'ENOSPC' });
  expect(readdirSync(directory.path)).toEqual(['.gitignore']);
});

it('a failed attempt to write a key leaves the file that is there', async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('vendor.key');
  await writeFile(path, 'old');
  await expect(writeNew(path, 'new', 'private')).rejects.toThrow('keys are never overwritten');
  failAt(path, 'open', 'EMFILE');
  await expect(writeNew(path, 'new', 'private')).rejects.toMatchObject({ code: 'EMFILE' });
  expect(await readFile(path, 'utf8')).toBe('old');
});

it('a damaged identity key is reported, and not replaced', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('identity.key'), 'damaged');
  await expect(loadOrMakeIdentity(directory.path)).rejects.toThrow(/^The key file .*identity\.key can't be used/);
  expect(await readFile(directory.at('identity.key'), 'utf8')).toBe('damaged');
});

it('a vendor key that names no file may be a mistyped key', async () => {
  await using directory = await TemporaryDirectory.make();
  await expect(readVendorKey(directory.at('vendor.pub'))).rejects.toThrow('is neither a key');
});

it('a protected key opens only with its passphrase', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  const format = { format: 'pem', type: 'pkcs8' } as const;
  const pem = privateKey.export({ ...format, cipher: 'aes-256-cbc', passphrase: 'right' }).toString();
  expect(await openProtectedKey(pem, 'right')).toBe(privateKey.export(format));
  await expect(openProtectedKey(pem, 'wrong')).rejects.toMatchObject({ code: 'KEY_PASSPHRASE' });
});

it.skipIf(process.platform === 'win32')(
  "a file system without permissions takes a server's identity, but a vendor key only with a passphrase",
  { tags: 'slow' },
  async () => {
    await using directory = await TemporaryDirectory.make();
    using _ = await fixedModes(0o777);
    await expect(makeVendorKey(directory.path, 'Ed25519')).rejects.toMatchObject({ code: 'SECRET_PATH_UNSAFE' });
    expect(readdirSync(directory.path)).toEqual([]);
    await makeVendorKey(directory.path, 'Ed25519', async () => 'a long passphrase');
    await loadOrMakeIdentity(directory.path);
    expect(readdirSync(directory.path).sort()).toEqual(['.gitignore', 'identity.key', 'vendor.key', 'vendor.pub']);
  },
);
