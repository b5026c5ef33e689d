import { MemoryDisk } from '@lic/replication/internal/in-memory';
import { createVirtualWorld } from '@lic/runtime/internal/virtual';
import { expect, test } from 'vitest';
import { delayedLogStore } from '../memory-log-store/delayed-log-store.ts';
import { AnswerDelay } from './answer-delay.ts';

function delayedList(seed = 1) {
  const world = createVirtualWorld({ seed });
  let check = (): void => {};
  const delay = new AnswerDelay(world, (given) => {
    check = given;
  });
  const items: number[] = [];
  const list = { add: async (item: number) => items.push(item), count: async () => items.length };
  delay.reads(list, 'count');
  delay.writes(list, 'add');
  return { world, delay, items, list, endTest: () => check() };
}

test('a write takes effect late, and fails a test that ends before it', async () => {
  const { items, list, endTest } = delayedList();
  const adding = list.add(7);
  expect(items).toEqual([]);
  expect(endTest).toThrow('pending writes: add.');
  await adding;
  const counting = list.count();
  expect(endTest).not.toThrow();
  expect(await counting).toBe(1);
});

test('a log store keeps the order of its late writes, which are pending until they are done or refused', async () => {
  const { world, delay, endTest } = delayedList();
  const disk = new MemoryDisk();
  const store = delayedLogStore(disk, delay);
  await store.open();
  const write = (index: number) =>
    store.write({ entries: [{ index, term: 1, kind: 'command', data: Uint8Array.of(1) }] });
  const writing = Promise.all([1, 2, 3, 4, 5].map(write));
  await world.settle();
  expect(disk.entryAt(1)).toBeUndefined();
  expect(endTest).toThrow('pending writes: write');
  await writing;
  disk.isFull = true;
  await expect(write(6)).rejects.toMatchObject({ code: 'STORE_FULL' });
  expect(endTest).not.toThrow();
});

test('calls take no virtual time', async () => {
  const { world, items, list } = delayedList();
  async function fill(): Promise<void> {
    while ((await list.count()) < 20) await list.add(world.nowMs);
  }
  world.schedule(5, () => void fill());
  world.schedule(6, () => {});
  await world.run();
  expect(items).toEqual(Array.from({ length: 20 }, () => 5));
});

test('the seed decides the order of concurrent calls', async () => {
  async function orderOf(seed: number): Promise<number[]> {
    const { items, list } = delayedList(seed);
    await Promise.all(Array.from({ length: 10 }, (_, item) => list.add(item)));
    return items;
  }
  expect(await orderOf(1)).toEqual(await orderOf(1));
  expect(await orderOf(1)).not.toEqual(await orderOf(2));
});
