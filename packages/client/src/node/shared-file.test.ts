import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runtime } from '@lic/runtime';
import { expect, test } from 'vitest';
import { testDirectory } from '../testing/test-directory.ts';
import { draftMsMax, patienceMs, SharedFile } from './shared-file.ts';

/** A writer whose clock moves by `stepMs` whenever it is read. */
function writer(directory: string, stepMs = 0): SharedFile {
  let nowMs = 0;
  return new SharedFile(
    join(directory, 'store'),
    { mode: 0o644, makeDirectory: async () => {} },
    { ...runtime, monotonic: () => (nowMs += stepMs) },
  );
}

test('concurrent writers lose no update, and leave no temporary file', async () => {
  const directory = testDirectory();
  await Promise.all(Array.from({ length: 16 }, () => writer(directory).update(async (text = '') => `${text}x`)));
  expect(await writer(directory).read()).toHaveLength(16);
  expect(readdirSync(directory)).toEqual(['store']);
});

test('a writer that stalls is overtaken, and begins again', async () => {
  const directory = testDirectory();
  await writer(directory).update(async (text) => {
    if (text === undefined) await writer(directory, draftMsMax).update(async () => 'quick');
    return `${text} slow`;
  });
  expect(await writer(directory).read()).toBe('quick slow');
});

test('a writer that never gets the lock gives up', async () => {
  const directory = testDirectory();
  writeFileSync(join(directory, '.store.draft.elsewhere-1.x'), '');
  await expect(writer(directory, 3 * patienceMs.min).update(async () => '')).rejects.toMatchObject({
    code: 'STORE_IN_USE',
  });
});

test('a draft with content is left to its slow writer, but not for good', async () => {
  const directory = testDirectory();
  writeFileSync(join(directory, '.store.draft.elsewhere-1.x'), 'being synced');
  let nowMs = 0;
  const setTimer = (_: number, fire: () => void) => {
    nowMs += 1_000;
    return runtime.setTimer(0, fire);
  };
  const access = { mode: 0o644, makeDirectory: async () => {} };
  await new SharedFile(join(directory, 'store'), access, { ...runtime, monotonic: () => nowMs, setTimer }).update(
    async () => '',
  );
  expect(nowMs).toBe(20_000);
});

test('the mode does not depend on the umask', async ({ skip, onTestFinished }) => {
  skip(process.platform === 'win32', 'needs Unix');
  const [directory, umask] = [testDirectory(), process.umask(0o077)];
  onTestFinished(() => void process.umask(umask));
  await writer(directory).update(async () => '');
  expect(statSync(join(directory, 'store')).mode & 0o777).toBe(0o644);
});
