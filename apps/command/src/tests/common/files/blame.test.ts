// An error says that a file is missing or wrong only if it is.

import fs, { writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { asConfigError } from '@lic/common/src/config/as-config-error.ts';
import { loadOrMakeIdentity, readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { listServers } from '@lic/common/src/remote/server-list.ts';
import { errorMessage } from '@lic/interfaces';
import { isTransient } from '@lic/runtime/internal/system-errors';
import { writeBackup } from '@lic/server/src/backup/backup-file.ts';
import { readRecord } from '@lic/server/src/site/local-site.ts';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

let directory: TemporaryDirectory;

beforeEach(async () => {
  directory = await TemporaryDirectory.make();
});
afterEach(async () => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  await directory[Symbol.asyncDispose]();
});

/** Makes a call fail, after it has succeeded `times` times. */
function fail(call: 'open' | 'stat' | 'readFile', code: string, times = 0): void {
  const real = fs[call] as (...args: unknown[]) => Promise<never>;
  let calls = 0;
  vi.spyOn(fs, call).mockImplementation((...args: unknown[]) =>
    calls++ < times ? real(...args) : Promise.reject(Object.assign(new Error(code), { code, syscall: call })),
  );
  syncBuiltinESMExports();
}

const failureOf = (work: Promise<unknown>) => work.then(() => 'no failure', errorMessage);
const asIdentity = (reading: Promise<unknown>) => asConfigError('identity', 'identity.key', 'a key file', reading);

it.each([
  ['a bug', new TypeError('x is not a function')],
  ['a failed system call', Object.assign(new Error('uv_interface_addresses'), { code: 'ERR_SYSTEM_ERROR' })],
])('%s is not reported as a mistake in the configuration', async (_, error) => {
  await expect(asIdentity(Promise.reject(error))).rejects.toBe(error);
});

it.each(['EMFILE', 'ENOMEM', 'EACCES', 'EIO'])('%s does not call for another identity key', async (code) => {
  const { path } = await loadOrMakeIdentity(directory.path);
  fail('open', code);
  expect(await failureOf(asIdentity(readIdentity(path)))).toMatch(/^[^;]*identity: The key file .* can't be read/);
  expect(await failureOf(loadOrMakeIdentity(directory.path))).toMatch(/^The key file .* can't be read/);
  expect(await failureOf(readVendorKey(path))).toMatch(/^The key file .* can't be read/);
});

it('a shortage stays transient if the path of the secret is not shown', async () => {
  fail('open', 'EMFILE');
  const error = await readIdentity(directory.at('unusual')).catch((thrown: unknown) => thrown);
  expect(isTransient(error)).toBe(true);
  expect(errorMessage(error)).not.toContain('Specify');
});

it('an unreadable file is not called "not a backup"', async () => {
  await writeFile(directory.at('backup'), 'x');
  fail('stat', 'EIO', 1);
  const writing = writeBackup(directory.at('backup'), (async function* () {})(), async () => {});
  expect(await failureOf(writing)).toMatch(/can't be read.*EIO/);
});

it('an unreadable directory is not called "not a triad"', async () => {
  fail('readFile', 'EACCES');
  expect(await failureOf(listServers({ dir: directory.path }))).not.toContain('is not a triad');
});

it('an unreadable record of lic setup does not count as absent', async () => {
  await writeFile(directory.at('setup.json'), '{}');
  fail('stat', 'EIO');
  fail('open', 'EIO');
  expect(await failureOf(readRecord(directory.at('config.yaml')))).toMatch(/can't be read: EIO/);
});
