import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { createVirtualWorld } from '@lic/testkit';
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

/** A writer on virtual time. Each pause between its attempts takes `pauseMs`, in which its thread is idle or blocked. */
function pausingWriter(directory: string, pauseMs: number, onPause: () => 'idle' | 'blocked') {
  const world = createVirtualWorld({ seed: 1 });
  const thread = world.runtime('desk');
  const setTimer: Runtime['setTimer'] = (ms, fire, options) => {
    if (options?.keepAlive === false) return thread.setTimer(ms, fire);
    if (onPause() === 'blocked') thread.work(pauseMs);
    return runtime.setTimer(0, () => void world.run({ forMs: pauseMs }).then(fire));
  };
  const access = { mode: 0o644, makeDirectory: async () => {} };
  const clock = { ...runtime, monotonic: () => thread.monotonic(), setTimer };
  return { world, file: new SharedFile(join(directory, 'store'), access, clock) };
}

test.for([
  ['idle', 3, /^Other processes kept .* locked for 60 s/],
  ['blocked', 7, /^This program's thread was blocked/],
] as const)(
  'a writer that is %s and never gets the lock gives up after %i pauses',
  async ([state, pauses, message]) => {
    const directory = testDirectory();
    let writers = 0;
    const nextWriter = () => {
      rmSync(join(directory, `.store.draft.elsewhere-1.${writers}`), { force: true });
      writeFileSync(join(directory, `.store.draft.elsewhere-1.${++writers}`), '');
      return state;
    };
    nextWriter();
    const { file } = pausingWriter(directory, patienceMs.min + 1, nextWriter);
    const error = { code: 'STORE_IN_USE', message: expect.stringMatching(message) };
    await expect(file.update(async () => '')).rejects.toMatchObject(error);
    expect(writers - 1).toBe(pauses);
  },
);

test('a draft with content is left to its slow writer, but not forever', async () => {
  const directory = testDirectory();
  writeFileSync(join(directory, '.store.draft.elsewhere-1.x'), 'being synced');
  const { file, world } = pausingWriter(directory, 1_000, () => 'idle');
  await file.update(async () => '');
  expect(world.nowMs).toBe(20_000);
});

test('the mode does not depend on the umask', async ({ skip, onTestFinished }) => {
  skip(process.platform === 'win32', 'needs Unix');
  const [directory, umask] = [testDirectory(), process.umask(0o077)];
  onTestFinished(() => void process.umask(umask));
  await writer(directory).update(async () => '');
  expect(statSync(join(directory, 'store')).mode & 0o777).toBe(0o644);
});
