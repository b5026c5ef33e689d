import { LicError } from '@lic/interfaces';
import { createVirtualWorld, ListMachine, MemoryDisk } from '@lic/testkit';
import { AnswerDelay, delayedLogStore } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { SnapshotRestorer } from './snapshot-restorer.ts';

const blocked = new LicError('STORE_BLOCKED', 'EMFILE', { retryable: true });
const saved = Object.assign(new ListMachine(), { list: ['x'.repeat(2_500)], indexes: [2] });
const savedBytes = saved.hash().length;

/** A store with a snapshot of three chunks. Its first reads fail with `errors`, and each chunk takes `chunkMs`. */
async function setUp({ errors = [] as Error[], chunkMs = 0, isFollower = false, isEmpty = false } = {}) {
  const world = createVirtualWorld({ seed: 'restorer' });
  const runtime = world.runtime('a');
  const store = delayedLogStore(new MemoryDisk(), new AnswerDelay(world, onTestFinished));
  await store.open();
  if (!isEmpty) await store.saveSnapshot({ index: 2, term: 1, config: new Uint8Array(0) }, saved.snapshot());
  async function* slowly(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      runtime.work(chunkMs);
      yield chunk;
    }
  }
  const read = store.readSnapshot.bind(store);
  store.readSnapshot = async () => {
    const snapshot = await read();
    if (errors.length > 0) throw errors.shift()!;
    return snapshot && { ...snapshot, chunks: slowly(snapshot.chunks) };
  };
  const told: string[] = [];
  const machine = new ListMachine();
  const restorer = new SnapshotRestorer({
    machine,
    store,
    runtime,
    isFollower: () => isFollower,
    onWaiting: (why) => told.push(`waits: ${why}`),
    onRestored: (index, bytes) => told.push(`restored ${bytes} bytes at ${index}`),
  });
  const restore = async (): Promise<number> => (await Promise.all([restorer.restore(), world.run()]))[0];
  return { runtime, machine, restorer, restore, told };
}

it('a snapshot that cannot be read for now is tried each second, and restored once it can be', async () => {
  const { runtime, machine, restore, told } = await setUp({ errors: [blocked, blocked] });
  expect(await restore()).toBe(2);
  expect([machine.list, machine.restores, runtime.monotonic()]).toEqual([saved.list, 1, 2_000]);
  expect(told).toEqual(['waits: EMFILE', 'waits: EMFILE', 'waits: null', `restored ${savedBytes} bytes at 2`]);
});

it('a snapshot that is damaged is not tried again', async () => {
  const damaged = new LicError('SNAPSHOT_INVALID', 'A wrong checksum.');
  const { restore, told } = await setUp({ errors: [damaged] });
  await expect(restore()).rejects.toBe(damaged);
  expect(told).toEqual([]);
});

it('nothing is restored from a store without a snapshot', async () => {
  const { machine, restore, told } = await setUp({ isEmpty: true });
  expect([await restore(), machine.restores, told]).toEqual([0, 0, ['waits: null']]);
});

it.each([
  ['a follower spends a quarter of its time', true, 1_200],
  ['any other server spends all its time', false, 300],
])('%s on the restore', async (_, isFollower, tookMs) => {
  const { runtime, restore } = await setUp({ chunkMs: 100, isFollower });
  await restore();
  expect(runtime.monotonic()).toBe(tookMs);
});

it.each([
  ['succeeds', []],
  ['has to be repeated', [blocked]],
])('a server that stops is told nothing of a restore that %s', async (_, errors) => {
  const { restorer, restore, told } = await setUp({ errors: [...errors] });
  const restored = restore();
  restorer.stop();
  expect([await restored, told]).toEqual([0, []]);
});
