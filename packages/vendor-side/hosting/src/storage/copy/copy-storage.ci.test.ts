import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger as logger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { directoryPlace } from '../directory/directory-place.ts';
import { customerLayoutOf } from '../directory/layout.ts';
import { openDirectoryStorage } from '../directory-storage.ts';
import { bytesOf, runEngine } from '../testing/running-engine.ts';
import { copyStorage } from './copy-storage.ts';
import type { LockedPlace, StoragePlace } from './storage-place.ts';

const createdAtMs = 1_000;
/** It has several pieces, and spans batches. */
const largeUsage = Buffer.from(Array.from({ length: 300_000 }, (_, line) => `${line}\n`).join(''));

/** Serves a directory for a moment, and commits to the customer `a`. */
async function serve(path: string, commands: readonly string[] = [], nowMs = 9_000) {
  const storage = await openDirectoryStorage(path, { runtime: { ...runtime, now: () => nowMs }, logger });
  const engine = await runEngine(storage.customer('a').consensus());
  await engine.commit(commands);
  await engine.consensus.stop();
  await storage.close();
  return { list: engine.machine.list, lossNoticedAtMs: storage.lossNoticedAtMs };
}

async function newPaths() {
  const parent = await mkdtemp(join(tmpdir(), 'lic-hosting-'));
  onTestFinished(() => rm(parent, { recursive: true, force: true }));
  const source = join(parent, 'source');
  await serve(source, ['one', 'two'], createdAtMs);
  const { usage } = customerLayoutOf(source, 'a');
  await mkdir(usage);
  await writeFile(join(usage, 'large'), largeUsage);
  await writeFile(join(usage, 'empty'), '');
  return { source, target: join(parent, 'target'), other: join(parent, 'other') };
}

const at = (path: string): StoragePlace => directoryPlace(path, runtime);
const move = (from: StoragePlace, to: StoragePlace) => copyStorage(from, to, { runtime, isMove: true });
const backUp = (from: StoragePlace, to: StoragePlace) => copyStorage(from, to, { runtime, isMove: false });

function altered(path: string, alter: (place: LockedPlace) => Partial<LockedPlace>): StoragePlace {
  const place = at(path);
  return { ...place, change: (work) => place.change((locked) => work({ ...locked, ...alter(locked) })) };
}

/** Places that together fail at their change with this number. */
function failingAt(step: number): (path: string) => StoragePlace {
  let steps = 0;
  const unlessDue = async (change: () => Promise<void>): Promise<void> => {
    if (++steps === step) throw new Error('The power has failed.');
    await change();
  };
  return (path) =>
    altered(path, (place) => ({
      setState: (state) => unlessDue(() => place.setState(state)),
      clear: () => unlessDue(() => place.clear()),
      add: (items) => unlessDue(() => place.add(items)),
    }));
}

it('moves there and back without a recovery, and a retired place names the new one', async () => {
  const { source, target } = await newPaths();
  expect(await move(at(source), at(target))).toEqual({ customers: 1, damaged: [], isRestore: false });
  await expect(serve(source)).rejects.toMatchObject({ code: 'STORE_MOVED', details: { movedTo: target } });
  expect(await serve(target, ['three'])).toEqual({ list: ['one', 'two', 'three'], lossNoticedAtMs: createdAtMs });
  await rm(join(customerLayoutOf(target, 'a').usage, 'empty'));

  await move(at(target), at(source));
  await expect(serve(target)).rejects.toMatchObject({ code: 'STORE_MOVED' });
  expect(await serve(source)).toEqual({ list: ['one', 'two', 'three'], lossNoticedAtMs: createdAtMs });
  const { usage } = customerLayoutOf(source, 'a');
  expect(largeUsage.equals(await readFile(join(usage, 'large')))).toBe(true);
  await expect(readFile(join(usage, 'empty'))).rejects.toMatchObject({ code: 'ENOENT' });
});

it('never lets an interrupted move serve its target, and finishes it when it is repeated', async () => {
  const sourceStates = new Set<string | undefined>();
  for (let step = 1; ; step++) {
    const { source, target } = await newPaths();
    const failing = failingAt(step);
    if ((await move(failing(source), failing(target)).catch(() => undefined)) !== undefined) break;
    if (step > 1) await expect(serve(target)).rejects.toMatchObject({ code: 'STORE_INCOMPLETE' });
    const state = await at(source).read(async (place) => place.state?.kind);
    sourceStates.add(state);
    const { list } = state === 'live' ? await serve(source, ['meanwhile']) : { list: ['one', 'two'] };

    expect(await move(at(source), at(target))).toMatchObject({ customers: 1, isRestore: false });
    expect(await serve(target)).toEqual({ list, lossNoticedAtMs: createdAtMs });
  }
  expect(sourceStates).toEqual(new Set(['live', 'retired']));
});

it('lets neither another source nor a duplicate take the place of an unfinished move', async () => {
  const { source, target, other } = await newPaths();
  const unfinishable = altered(target, (place) => ({
    setState: (state) => (state.kind === 'live' ? Promise.reject(new Error('No power.')) : place.setState(state)),
  }));
  await expect(move(at(source), unfinishable)).rejects.toMatchObject({ code: 'STORE_INCOMPLETE' });
  await cp(target, `${target}2`, { recursive: true });
  await expect(move(at(source), at(`${target}2`))).rejects.toMatchObject({ code: 'STORE_MOVED' });
  await serve(other);
  await expect(backUp(at(other), at(target))).rejects.toMatchObject({ code: 'STORE_NOT_EMPTY' });
});

it('keeps a backup restored when it is moved', async () => {
  const { source, target, other } = await newPaths();
  await backUp(at(source), at(target));
  expect(await move(at(target), at(other))).toMatchObject({ isRestore: true });
  expect(await serve(other, [], 5_000)).toMatchObject({ lossNoticedAtMs: 5_000 });
});

it('notices a target that returns other bytes, and leaves the source in use', async () => {
  const { source, target } = await newPaths();
  const faulty = altered(target, (place) => ({
    add: (items) => place.add(items.map((item) => (item.kind === 'usage' ? { ...item, bytes: bytesOf('?') } : item))),
  }));
  await expect(move(at(source), faulty)).rejects.toThrow('for the customer a');
  expect(await serve(source)).toMatchObject({ lossNoticedAtMs: createdAtMs });
});

it('refuses to move a source that is in use, or has a damaged log', async () => {
  const { source, target } = await newPaths();
  const storage = await openDirectoryStorage(source, { runtime, logger });
  await expect(move(at(source), at(target))).rejects.toMatchObject({ code: 'STORE_IN_USE' });
  await storage.close();
  const { log } = customerLayoutOf(source, 'a');
  const bytes = await readFile(log);
  bytes.write('?', bytes.indexOf('two'));
  await writeFile(log, bytes);
  await expect(move(at(source), at(target))).rejects.toThrow('The log of a is damaged');
  expect(await at(source).read(async ({ state }) => state?.kind)).toBe('live');
});

it('overwrites nothing', async () => {
  const { source, target, other } = await newPaths();
  await backUp(at(source), at(target));
  await expect(backUp(at(source), at(target))).rejects.toMatchObject({ code: 'STORE_NOT_EMPTY' });
  await mkdir(other);
  await writeFile(join(other, 'notes'), 'mine');
  await expect(backUp(at(source), at(other))).rejects.toMatchObject({ code: 'STORE_NOT_EMPTY' });
  await expect(backUp(at(source), at(join(source, 'inside')))).rejects.toThrow('is inside');
  await expect(backUp(at(`${source}-typo`), at(other))).rejects.toThrow('contains no hosted seats');
});
