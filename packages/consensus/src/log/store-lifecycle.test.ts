import type { FileSystem, LogStore } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { type FileLogStoreOptions, fileLogStore } from './file-log-store.ts';
import { segmentName } from './segment-files.ts';
import { SimulatedMachine } from './testing/simulated-machine.ts';
import { meta, saveSnapshot } from './testing/stored-log.ts';
import { StrictMachine, writeOf } from './testing/strict-machine.ts';

const record = Uint8Array.of(1);
const final = { code: 'STORE_FAILED', retryable: false };
const blocked = { code: 'STORE_BLOCKED', retryable: true };

/** Begins to save a snapshot, whose only chunk waits for `finish`. */
function beginSnapshot(store: LogStore, index: number): { readonly saved: Promise<void>; readonly finish: () => void } {
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  async function* chunks(): AsyncGenerator<Uint8Array> {
    await finished;
    yield Uint8Array.of(index);
  }
  return { saved: store.saveSnapshot(meta(index), chunks()), finish };
}

it.for<[unknown, string]>([
  [undefined, 'expected an object'],
  [null, 'expected an object'],
  ['data/log', 'expected an object'],
  [{}, 'directory'],
  [{ directory: '' }, 'directory'],
  [{ directory: 'log', segmentBytes: 0.5 }, 'segmentBytes'],
  [{ directory: 'log', runtime: {} }, 'runtime'],
  [{ directory: 'log', runtime: null }, 'runtime'],
  [{ directory: 'log', fileSystem: { makeFolder: true } }, 'fileSystem'],
  [{ directory: 'log', process: 7 }, 'process'],
])('the options %j are refused with "%s"', ([options, problem]) => {
  expect(() => fileLogStore(options as FileLogStoreOptions)).toThrow(
    expect.objectContaining({ code: 'OPTION_INVALID', message: expect.stringContaining(`fileLogStore: ${problem}`) }),
  );
});

describe('closing', () => {
  it.for([false, true])('during the opening releases the directory (opened twice: %s)', async (isOpenedTwice) => {
    const machine = new StrictMachine();
    const store = machine.makeStore();
    const opening = store.open();
    const second = isOpenedTwice ? store.open().catch((error: unknown) => error) : undefined;
    await store.close();
    await opening;
    if (isOpenedTwice) expect(await second).toMatchObject({ code: 'STORE_MISUSE' });
    await expect(store.write(writeOf(1))).rejects.toMatchObject({ code: 'STORE_CLOSED' });
    await expect(machine.makeStore().open()).resolves.toMatchObject({ damage: undefined });
  });

  it('does not wait for the preparation of a whole segment', async () => {
    const machine = new StrictMachine();
    const store = machine.makeStore(2 ** 24);
    await store.open();
    await store.close();
    expect(machine.disk.usedBytes).toBeLessThan(2 ** 22);
  });

  it('waits for every snapshot that was called before, and refuses later ones immediately', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8, 8, 8);
    const first = saveSnapshot(store, 1);
    const second = beginSnapshot(store, 2);
    await first;
    await machine.world.settle();
    const closing = store.close();
    await expect(saveSnapshot(store, 3)).rejects.toMatchObject({ code: 'STORE_CLOSED' });
    await machine.world.settle();
    await expect(machine.makeStore().open()).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    second.finish();
    await Promise.all([second.saved, closing]);
    expect(await store.open()).toMatchObject({ snapshot: { index: 2 } });
  });
});

describe('a snapshot', () => {
  it("that is being saved delays neither the owner's record nor writes", async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    beginSnapshot(store, 1);
    await machine.world.run({ forMs: 1_000 });
    const { isDone } = await machine.runNewestFirst(async () => {
      await store.saveOwner(record);
      await store.write(writeOf(2));
    });
    expect(isDone).toBe(true);
  });

  it('is not saved if the disk has failed while it waited for an earlier one', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8, 8);
    machine.failNext('sync', /^snapshot/, 'EIO');
    const outcomes = await Promise.allSettled([saveSnapshot(store, 1), saveSnapshot(store, 2)]);
    expect(outcomes).toMatchObject([{ reason: final }, { reason: final }]);
  });

  it('is closed once it has been read', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    await saveSnapshot(store, 1);
    const before = machine.disk.handles;
    for await (const chunk of (await store.readSnapshot())?.chunks ?? []) expect(chunk).toEqual(Uint8Array.of(1));
    expect(machine.disk.handles).toBe(before);
  });
});

describe('lost files', () => {
  it('block a wipe', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.disk.lose(segmentName(2));
    await expect(store.wipe()).rejects.toMatchObject(blocked);
    expect(machine.disk.names()).toContain(segmentName(1));
  });

  it.for([
    ['excuse a missing path', 'saveOwner', 'ENOENT', blocked],
    ['do not excuse an I/O error', 'saveOwner', 'EIO', final],
    ['do not excuse a wipe that has begun', 'wipe', 'ENOENT', final],
  ] as const)('that go during an operation %s', async ([, operation, code, refusal]) => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.disk.faults.inject({
      code,
      meets: ({ kind }) => {
        if (kind === 'syncFolder') machine.disk.lose(segmentName(1));
        return kind === 'syncFolder';
      },
    });
    await expect(operation === 'wipe' ? store.wipe() : store.saveOwner(record)).rejects.toMatchObject(refusal);
    const [outcome] = await Promise.allSettled([store.write(writeOf(2))]);
    expect(outcome.status).toBe(refusal.retryable ? 'fulfilled' : 'rejected');
  });

  it("are not reported if the directory can't be listed for now", async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.disk.faults.hasNoHandles = true;
    await expect(store.lostFiles?.()).rejects.toMatchObject({ code: 'EMFILE' });
  });

  it('do not include a file that is created while the directory is listed', async () => {
    const machine = new SimulatedMachine();
    const inner = machine.disk.fileSystem();
    let meanwhile = (): Promise<void> => Promise.resolve();
    const list: FileSystem['list'] = (directory) => inner.list(directory).finally(meanwhile);
    const store = machine.makeStore({ ...inner, list });
    await store.open();
    meanwhile = () => store.saveOwner(record);
    expect(await store.lostFiles?.()).toEqual([]);
  });
});

describe("the owner's record", () => {
  async function closedWithOwner() {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    await store.saveOwner(record);
    await store.close();
    return { machine, store };
  }

  it.for([true, false])('stays after a wipe only on request (%s)', async (keepsOwner) => {
    const { store } = await closedWithOwner();
    await store.open();
    await store.wipe({ keepsOwner });
    expect(await store.readOwner()).toEqual(keepsOwner ? record : undefined);
  });

  it('may be empty', async () => {
    const store = await new StrictMachine().storeWith();
    await store.saveOwner(new Uint8Array(0));
    await store.close();
    await store.open();
    expect(await store.readOwner()).toEqual(new Uint8Array(0));
  });

  it('is not taken for damaged after a temporary error', async () => {
    const { machine, store } = await closedWithOwner();
    machine.failNext('read', /^owner/, 'ENOMEM');
    await expect(store.open()).rejects.toMatchObject(blocked);
  });

  it('is refused in an unknown format', async () => {
    const { machine, store } = await closedWithOwner();
    machine.disk.restore('owner.rec', machine.disk.read('owner.rec').fill(2, 8, 9));
    await expect(store.open()).rejects.toMatchObject({ code: 'STORE_VERSION', details: { found: 2 } });
  });
});

describe('a copy', () => {
  it('can be kept of a damaged store', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    await store.close();
    machine.disk.restore(segmentName(1), machine.disk.read(segmentName(1)).subarray(0, 10));
    expect((await store.open()).damage).toMatchObject({ file: segmentName(1), offset: 10 });
    expect(await store.keepCopy?.('aside-1', { isAutomatic: true })).toMatch(/store-aside-1-auto1$/);
  });

  it.for([
    ['ENOSPC', 'STORE_FULL', 'No space left'],
    ['EIO', 'STORE_BLOCKED', "can't be written"],
  ] as const)('that fails with %s is %s, and may be tried again', async ([cause, code, words]) => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.failNext('write', /./, cause);
    const message = expect.stringContaining(words);
    await expect(store.keepCopy?.('aside')).rejects.toMatchObject({ code, retryable: true, message });
  });

  it('for which there is no room may be tried again', async () => {
    const machine = new StrictMachine();
    const store = await machine.storeWith(8);
    machine.disk.isFull = true;
    await expect(store.checkRoom?.('copy')).rejects.toMatchObject({ code: 'STORE_FULL', retryable: true });
  });
});
