import { cp, mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { LogStore } from '@lic/interfaces';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { fileLogStore } from './file-log-store.ts';

let parent: string;
let directory: string;
let moved: string;
let store: LogStore;
let lastIndex: number;

const lost = async () => (await store.lostFiles?.())?.map((path) => basename(path));
const names = () => readdir(directory).catch(() => []);
const vote = { term: 1, votedFor: 'a' };
const record = Uint8Array.of(1);

/** Appends entries, of which a segment takes one. */
async function append(count: number): Promise<void> {
  for (let left = count; left > 0; left--)
    await store.write({
      vote,
      entries: [{ index: ++lastIndex, term: 1, kind: 'command', data: new Uint8Array(5_000) }],
    });
}

function snapshot(meanwhile?: () => Promise<void>): Promise<void> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    await meanwhile?.();
    yield record;
  }
  return store.saveSnapshot({ index: lastIndex, term: 1, config: record }, chunks(), Uint8Array.of(lastIndex));
}

async function replaceByCopy(): Promise<void> {
  await rename(directory, moved);
  await cp(moved, directory, { recursive: true });
}

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'lic-lost-'));
  directory = join(parent, 'log');
  moved = join(parent, 'moved');
  store = fileLogStore({ directory, segmentBytes: 8_192 });
  lastIndex = 0;
  await store.open();
  await append(2);
  await expect.poll(names, { interval: 5, timeout: 10_000 }).toContain('log-0000000003.seg');
  await store.saveOwner(record);
  await snapshot();
});

afterEach(async () => {
  await store.close();
  await rm(parent, { recursive: true });
});

it('reports nothing while it changes its files itself', async () => {
  const state = { isWorking: true };
  const work = async (): Promise<void> => {
    for (let round = 0; round < 3; round++) {
      for (let step = 0; step < 3; step++) {
        await append(2);
        await Promise.all([snapshot(), store.compact(lastIndex), store.saveOwner(record)]);
      }
      await store.resetTo({ index: lastIndex, term: 1, config: record });
      await store.wipe();
      lastIndex = 0;
    }
    await store.close();
  };
  const working = work().finally(() => (state.isWorking = false));
  while (state.isWorking) {
    expect(await lost()).toEqual([]);
    await new Promise(setImmediate);
  }
  await working;
});

describe.skipIf(process.platform === 'win32')('where open files can be moved, which Windows refuses', () => {
  it('reports each single file while it is away', async () => {
    const files = (await names()).filter((name) => !name.startsWith('lock.'));
    expect(files).toHaveLength(6);
    for (const name of files) {
      await rename(join(directory, name), moved);
      expect(await lost()).toEqual([name]);
      await rename(moved, join(directory, name));
    }
    expect(await lost()).toEqual([]);
  });

  it.each([
    ['removed', () => rm(directory, { recursive: true })],
    ['replaced by an empty one', () => rename(directory, moved).then(() => mkdir(directory))],
    ['replaced by a copy', replaceByCopy],
  ])('reports a directory that is %s, takes further writes, and changes no file there', async (_how, lose) => {
    await lose();
    const before = await names();
    expect(await lost()).toContain('log-0000000002.seg');
    await append(4);
    const blocked = { code: 'STORE_BLOCKED', retryable: true };
    await expect(snapshot()).rejects.toMatchObject(blocked);
    await expect(store.compact(2)).rejects.toMatchObject(blocked);
    await expect(store.resetTo({ index: 2, term: 1, config: record })).rejects.toMatchObject(blocked);
    await expect(store.saveOwner(record)).rejects.toMatchObject(blocked);
    await append(1);
    expect(await names()).toEqual(before);
  });

  it('gives up a snapshot during which the directory is replaced', async () => {
    await append(1);
    await expect.poll(names, { interval: 5, timeout: 10_000 }).toContain('log-0000000004.seg');
    await expect(snapshot(replaceByCopy)).rejects.toMatchObject({ code: 'STORE_BLOCKED' });
    expect((await names()).filter((name) => name.endsWith('.snap'))).toHaveLength(1);
  });

  it('is whole again once the directory is moved back', async () => {
    await rename(directory, moved);
    await append(1);
    await rename(moved, directory);
    expect(await lost()).toEqual([]);
    await append(2);
    await store.close();
    const contents = await store.open();
    expect(contents).toMatchObject({ vote, damage: undefined });
    expect(contents.entries.at(-1)?.index).toBe(lastIndex);
  });

  it.each([
    ['removed', () => rm(directory, { recursive: true }), false],
    ['replaced by a copy', replaceByCopy, true],
    ['left without its first segment', () => rm(join(directory, 'log-0000000001.seg')), true],
    ['left without its next segment', () => rm(join(directory, 'log-0000000003.seg')), true],
  ])('writes a directory again that is %s, with all that it has acknowledged', async (_how, lose, isCopied) => {
    await lose();
    await store.write({ vote: { term: 2, votedFor: 'b' } });
    const copy = await store.rewriteFiles?.();
    expect((await readdir(parent)).filter((name) => name.includes('aside'))).toEqual(
      isCopied ? [basename(`${copy}`)] : [],
    );
    expect(await lost()).toEqual([]);
    await expect(fileLogStore({ directory }).open()).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    await append(3);
    await snapshot();
    await rm(directory, { recursive: true });
    await store.rewriteFiles?.();
    await store.close();
    const contents = await store.open();
    expect(contents).toMatchObject({ vote, damage: undefined, snapshot: { index: 5 }, entries: { length: 5 } });
    expect([await store.readOwner(), contents.history]).toEqual([record, Uint8Array.of(5)]);
  });

  it('writes nothing in the place of a parent directory that is gone, as that of an unmounted disk', async () => {
    await rename(parent, `${parent}-away`);
    await mkdir(parent);
    await expect(store.rewriteFiles?.()).rejects.toMatchObject({ code: 'STORE_BLOCKED', retryable: true });
    expect(await readdir(parent)).toEqual([]);
    await rename(`${parent}-away`, parent);
    await append(1);
    expect(await lost()).toEqual([]);
  });

  it('keeps reporting a directory that is moved back after the open segments were full', async () => {
    await rename(directory, moved);
    await append(2);
    await rename(moved, directory);
    await append(1);
    expect(await lost()).toEqual(['log-0000000004.seg', 'log-0000000005.seg']);
  });
});
