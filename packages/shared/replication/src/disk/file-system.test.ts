import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OpenFile } from '@lic/interfaces';
import { systemErrorKind } from '@lic/runtime/internal/system-errors';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { asBusyError, nodeFileSystem } from './file-system.ts';

let directory: string;
let file: OpenFile;
/** How long each call seems to take, ms. */
let tookMs: number;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lic-files-'));
  tookMs = 0.3;
  let now = 0;
  const monotonic = (): number => {
    now += tookMs;
    return now;
  };
  file = await nodeFileSystem({ monotonic }).open(join(directory, 'log'), 'create');
});

afterEach(async () => {
  await file.close();
  await rm(directory, { recursive: true });
});

/** Whether a sync finished synchronously, and not on a thread. */
async function isInPlace(options?: { readonly inPlace: boolean }): Promise<boolean> {
  let isDone = false;
  const syncing = file.sync(options).then(() => {
    isDone = true;
  });
  for (let turn = 0; turn < 10; turn++) await Promise.resolve();
  const wasDone = isDone;
  await syncing;
  return wasDone;
}

describe('an inline sync', () => {
  it('runs on the event loop once the disk is known to be fast', async () => {
    expect(await isInPlace({ inPlace: true })).toBe(false);
    expect(await isInPlace({ inPlace: true })).toBe(true);
    expect(await isInPlace({ inPlace: false })).toBe(false);
    expect(await isInPlace()).toBe(false);
  });

  it('moves to the thread pool after a slow sync, until the disk is fast again', async () => {
    await isInPlace({ inPlace: true });
    tookMs = 1_000;
    expect(await isInPlace({ inPlace: true })).toBe(true);
    tookMs = 0.3;
    expect(await isInPlace({ inPlace: true })).toBe(false);
    let threads = 1;
    while (!(await isInPlace({ inPlace: true }))) threads++;
    expect(threads).toBeLessThan(100);
  });

  it("rejects with the system's error", async () => {
    await isInPlace({ inPlace: true });
    await file.close();
    await expect(file.sync({ inPlace: true })).rejects.toMatchObject({ code: 'EBADF' });
    file = await nodeFileSystem().open(join(directory, 'log'), 'read');
  });
});

describe('on Windows', () => {
  it('no directory is synced, since that is refused there', async () => {
    const onWindows = nodeFileSystem(undefined, 'win32');
    await onWindows.makeFolder(join(directory, 'new', 'log'));
    // On any other platform the missing directory would be an error.
    await onWindows.syncFolder(join(directory, 'gone'));
    expect(await onWindows.list(join(directory, 'new'))).toEqual(['log']);
  });

  it.each(['EPERM', 'EACCES'])('%s is temporary, since another program may hold the file briefly', (code) => {
    const error = Object.assign(new Error(code), { code });
    expect([systemErrorKind(error), systemErrorKind(asBusyError(error))]).toEqual(['final', 'passing']);
  });
});

it('recreates a directory whose parents could not be synced, so that the next attempt syncs them', async () => {
  const fileSystem = nodeFileSystem();
  const path = join(directory, 'a', 'b');
  const failing = { ...fileSystem, syncFolder: () => Promise.reject(new Error('EMFILE')) };
  await expect(failing.makeFolder(path)).rejects.toThrow('EMFILE');
  expect(await fileSystem.list(directory)).toEqual(['log']);
  const synced: string[] = [];
  await { ...fileSystem, syncFolder: async (each: string) => void synced.push(each) }.makeFolder(path);
  expect(synced).toEqual([join(directory, 'a'), directory]);
});
