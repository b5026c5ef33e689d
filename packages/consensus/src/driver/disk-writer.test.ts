import { LicError, type LogEntry } from '@lic/interfaces';
import { createMemoryLogStore, createVirtualWorld, ListMachine, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { WriteRequest } from '../core/inputs.ts';
import { DiskWriter, fullDiskRetryMs } from './disk-writer.ts';

const meta = { index: 5, term: 2, config: new Uint8Array(0) };
const vote = { term: 2, votedFor: 'b' };
const entry = (index: number): LogEntry => ({ index, term: 2, kind: 'command', data: Uint8Array.of(index) });
const request = (parts: Partial<WriteRequest>): WriteRequest => ({
  id: 1,
  reset: null,
  vote: null,
  entries: [],
  ...parts,
});

/** A writer on a store with a snapshot at `meta`. `told` has its events, and what was on disk at each success. */
async function setUp() {
  const world = createVirtualWorld({ seed: 'disk writer' });
  const runtime = world.runtime('a');
  const disk = new MemoryDisk();
  const store = createMemoryLogStore(disk, { runtime, syncMs: 2 });
  await store.open();
  await Promise.all([store.saveSnapshot(meta, new ListMachine().snapshot()), world.run()]);
  const told: object[] = [];
  const writer = new DiskWriter(store, runtime, {
    onStored: (id) => {
      const { base, entries, vote: stored } = disk.image;
      told.push({ id, base: base.index, term: stored.term, entries: entries.map(({ index }) => index) });
    },
    onTrouble: (state, _, cause) => told.push({ state, cause }),
  });
  return { world, disk, store, writer, told };
}

describe('a write', () => {
  it.each([
    ['a vote', { vote }, { base: 0, term: 2, entries: [] }],
    ['entries', { entries: [entry(1), entry(2)] }, { base: 0, term: 0, entries: [1, 2] }],
    ['a reset', { reset: meta }, { base: 5, term: 0, entries: [] }],
    ['a reset, a vote and entries', { reset: meta, vote, entries: [entry(6)] }, { base: 5, term: 2, entries: [6] }],
  ])('of %s is reported once all of it is on disk', async (_, parts, stored) => {
    const { world, writer, told } = await setUp();
    writer.write(request(parts), false);
    await world.run();
    expect(told).toEqual([{ id: 1, ...stored }]);
  });

  it('has failed if its reset has, although its vote is on disk', async () => {
    const { world, disk, writer, told } = await setUp();
    writer.write(request({ reset: { ...meta, index: 4 }, vote }), false);
    await world.run();
    expect(disk.image.vote).toEqual(vote);
    expect(told).toEqual([{ state: 'failed', cause: { code: 'DISK_FAILED' } }]);
  });

  it('must not overtake another one', async () => {
    const { writer } = await setUp();
    writer.write(request({ vote }), false);
    expect(() => writer.write(request({ id: 2, entries: [entry(1)] }), false)).toThrow('write 2 overtakes write 1');
  });

  it('that a full disk has refused is repeated as a whole, and is not in flight meanwhile', async () => {
    const { world, disk, writer, told } = await setUp();
    disk.failNext('STORE_FULL');
    writer.write(request({ reset: meta, vote, entries: [entry(6)] }), true);
    await world.run({ forMs: fullDiskRetryMs });
    expect(told.splice(0)).toEqual([{ state: 'full', cause: { code: 'DISK_FULL' } }]);
    expect(writer.writingSinceMs).toBe(null);
    await world.run();
    expect(told).toEqual([{ id: 1, base: 5, term: 2, entries: [6] }]);
  });

  const noSpace = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  it.each([
    ['an error of the store', new LicError('STORE_FAILED', 'The sync failed.'), {}],
    ['an unknown error', Object.assign(new Error('unknown'), { retryable: true }), {}],
    [
      'a sync without space',
      new LicError('STORE_FAILED', 'The sync failed.', { cause: noSpace }),
      { values: { reason: 'noSpace' } },
    ],
  ])('is never repeated after %s', async (_, error, values) => {
    const { world, store, writer, told } = await setUp();
    store.write = () => Promise.reject(error);
    writer.write(request({ vote }), false);
    await world.run({ forMs: 3 * fullDiskRetryMs });
    expect(told).toEqual([{ state: 'failed', cause: { code: 'DISK_FAILED', ...values } }]);
  });
});

describe('a stopped writer', () => {
  it.each([false, true])('does not report the write in flight (full disk: %s)', async (isFull) => {
    const { world, disk, writer, told } = await setUp();
    disk.isFull = isFull;
    writer.write(request({ vote }), false);
    writer.stop();
    await world.run({ forMs: 10 });
    expect(told).toEqual([]);
  });

  it('does not repeat a refused write', async () => {
    const { world, disk, writer } = await setUp();
    disk.failNext('STORE_FULL');
    writer.write(request({ vote }), false);
    await world.run({ forMs: 10 });
    writer.stop();
    await world.run();
    expect(disk.image.vote.term).toBe(0);
  });
});
