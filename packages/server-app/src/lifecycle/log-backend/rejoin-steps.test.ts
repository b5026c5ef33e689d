import type { LogStore } from '@lic/interfaces';
import { createVirtualWorld, MemoryDisk, SimulatedDisk } from '@lic/testkit';
import { AnswerDelay, delayedLogStore, delayFiles } from '@lic/testkit/internal';
import { expect, it, onTestFinished, vi } from 'vitest';
import { decodeDirectoryRecord, encodeDirectoryRecord } from '../../cluster/forming/directory-record.ts';
import { withStore } from './directory-restarts.ts';
import { openForRejoin, restartRejoined } from './rejoin-steps.ts';

const chosen = { instance: 'new', server: 'cedar' };
const recordFiles = ['2027-01-01-000000000001.jsonl', 'aside-damaged.jsonl'];
const vote = { term: 7, votedFor: null };
const failure = new Error('The disk has failed.');

/** A stopped server with a log and usage files, which is about to rejoin. */
async function stoppedServer() {
  const delay = AnswerDelay.withoutWorld(onTestFinished);
  const logDisk = new MemoryDisk();
  const copies: MemoryDisk[] = [];
  const keepCopy = vi.fn(async (name: string) => {
    await delay.wait('write');
    copies.push(logDisk.clone());
    return name;
  });
  const store: LogStore = Object.assign(delayedLogStore(logDisk, delay), { keepCopy });
  await withStore(store, async () => {
    await store.write({ vote });
    await store.saveOwner(encodeDirectoryRecord({ incarnation: 'old' }));
  });
  const usageDisk = new SimulatedDisk();
  const usage = { fileSystem: delayFiles(usageDisk.fileSystem(), delay), folder: '/usage' };
  for (const name of [...recordFiles, 'notes.txt']) await usage.fileSystem.open(`/usage/${name}`, 'create');
  await usage.fileSystem.syncFolder('/usage');
  const runtime = createVirtualWorld({ seed: 1 }).runtime('ash');
  const { prepare } = restartRejoined(store, runtime, { why: '', rejoining: { ...chosen, copyName: 'noon' } });
  return { logDisk, usageDisk, copies, keepCopy, store, usage, prepare };
}

const recordOn = ({ image }: MemoryDisk) => decodeDirectoryRecord(image.owner as Uint8Array);

it('keeps the log and the usage records, and starts with neither', async () => {
  const { logDisk, usageDisk, copies, store, usage, prepare } = await stoppedServer();
  await prepare();
  expect(copies.map((copy) => [copy.image.vote, recordOn(copy)])).toEqual([[vote, { incarnation: 'old' }]]);
  expect(await openForRejoin(store, usage)).toMatchObject({ vote: { term: 0 } });
  expect(recordOn(logDisk)).toEqual({ incarnation: expect.not.stringMatching(/^old$/), rejoining: chosen });
  usageDisk.crash();
  expect(await usageDisk.fileSystem().list('/usage/records-noon')).toEqual(recordFiles);
  expect(await usageDisk.fileSystem().list('/usage')).toContain('notes.txt');
});

it('empties the log only once', async () => {
  const { store, prepare } = await stoppedServer();
  await prepare();
  await openForRejoin(store, undefined);
  await store.write({ vote });
  await store.close();
  expect(await openForRejoin(store, undefined)).toMatchObject({ vote });
});

it('keeps the log in use if it could not be copied', async () => {
  const { keepCopy, store, usage, prepare } = await stoppedServer();
  keepCopy.mockRejectedValueOnce(failure);
  await expect(prepare()).rejects.toBe(failure);
  expect(await openForRejoin(store, usage)).toMatchObject({ vote });
});

it('makes no second copy if it has to write its record again', async () => {
  const { logDisk, copies, prepare } = await stoppedServer();
  logDisk.failNext('STORE_FULL');
  await expect(prepare()).rejects.toMatchObject({ code: 'STORE_FULL' });
  await prepare();
  expect(copies).toHaveLength(1);
  expect(recordOn(logDisk).rejoining).toEqual({ ...chosen, copyName: 'noon' });
});

it.each([
  ['makeFolder', '/usage/records-noon'],
  ['rename', '/usage/aside-damaged.jsonl'],
  ['syncFolder', '/usage/records-noon'],
  ['syncFolder', '/usage'],
] as const)('finishes at the next start if %s fails for %s', async (method, failingPath) => {
  const { logDisk, store, usage, prepare } = await stoppedServer();
  await prepare();
  const failing = (path: string, to: string) =>
    path === failingPath ? Promise.reject(failure) : usage.fileSystem[method](path, to);
  const fileSystem = { ...usage.fileSystem, [method]: failing };
  await expect(openForRejoin(store, { ...usage, fileSystem })).rejects.toBe(failure);
  expect(logDisk.image.vote).toEqual(vote);
  await store.close();
  expect(await openForRejoin(store, usage)).toMatchObject({ vote: { term: 0 } });
  expect(await usage.fileSystem.list('/usage/records-noon')).toEqual(recordFiles);
});

it.each(['wipe', 'saveOwner', 'close'] as const)('does not start if the store fails in %s', async (method) => {
  const { store, usage, prepare } = await stoppedServer();
  await prepare();
  store[method] = () => Promise.reject(failure);
  await expect(openForRejoin(store, usage)).rejects.toBe(failure);
});
