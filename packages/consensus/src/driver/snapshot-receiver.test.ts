import { crc32 } from 'node:zlib';
import { type LogStore, type SnapshotMeta, silentLogger } from '@lic/interfaces';
import { createVirtualWorld, MemoryDisk, type VirtualWorld } from '@lic/testkit';
import { AnswerDelay, delayedLogStore } from '@lic/testkit/internal';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { SnapshotChunk, SnapshotReply } from '../core/messages.ts';
import { encodeConfiguration } from '../wire/configuration.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { snapshotIdleMsMax } from './snapshot-sender.ts';

const meta: SnapshotMeta = {
  index: 9,
  term: 2,
  config: encodeConfiguration([{ id: 'a', incarnation: 'a-1', voter: true }]),
};
const contents = ['one', 'two', 'three'].map((text) => Buffer.from(text));
const whole = Buffer.concat(contents);

const chunk = (sequence: number, fields: Partial<SnapshotChunk> = {}): SnapshotChunk => ({
  type: 'snapshot',
  term: 2,
  meta,
  sequence,
  checksum: null,
  data: contents[sequence] ?? new Uint8Array(0),
  ...fields,
});

let world: VirtualWorld;
let disk: MemoryDisk;
let store: LogStore;
let replies: (SnapshotReply & { to: string })[];
let received: SnapshotMeta[];
let receiver: SnapshotReceiver;

beforeEach(async () => {
  world = createVirtualWorld({ seed: 'receiver' });
  disk = new MemoryDisk();
  store = delayedLogStore(disk, new AnswerDelay(world, onTestFinished));
  await store.open();
  replies = [];
  received = [];
  receiver = new SnapshotReceiver({
    store,
    runtime: world.runtime('c'),
    logger: silentLogger,
    reply: (to, reply) => replies.push({ ...reply, to }),
    onReceived: (of) => received.push(of),
  });
});

async function settle(): Promise<void> {
  await world.run({ forMs: 0 });
}

async function stored(): Promise<string | undefined> {
  const snapshot = await store.readSnapshot();
  if (snapshot === undefined) return undefined;
  const parts: Uint8Array[] = [];
  for await (const part of snapshot.chunks) parts.push(part);
  return Buffer.concat(parts).toString();
}

/** Delivers the chunks of `b` from `first` on, and the checksum. */
function sendFrom(first: number): void {
  for (let sequence = first; sequence < contents.length; sequence++) receiver.onChunk('b', chunk(sequence), true);
  receiver.onChunk('b', chunk(contents.length, { checksum: crc32(whole) }), true);
}

describe('a snapshot that is received', () => {
  it('is durable before it is reported, and each chunk is acknowledged after its write', async () => {
    for (const sequence of [0, 1, 2]) receiver.onChunk('b', chunk(sequence), true);
    expect(replies).toEqual([]);
    await settle();
    expect(replies.map((reply) => reply.sequence)).toEqual([0, 1, 2]);
    expect(received).toEqual([]);
    receiver.onChunk('b', chunk(3, { checksum: crc32(whole) }), true);
    await settle();
    expect(received).toEqual([meta]);
    expect(replies.at(-1)).toMatchObject({ to: 'b', sequence: 3, ok: true, index: 9 });
    expect(await stored()).toBe('onetwothree');
  });

  it('with a wrong checksum is refused, and nothing is stored', async () => {
    for (const sequence of [0, 1, 2]) receiver.onChunk('b', chunk(sequence), true);
    receiver.onChunk('b', chunk(3, { checksum: crc32(whole) ^ 1 }), true);
    await settle();
    expect(replies.at(-1)).toMatchObject({ ok: false });
    expect(received).toEqual([]);
    expect(await stored()).toBeUndefined();
  });

  it('accepts no chunk out of order or twice', async () => {
    for (const sequence of [0, 2, 0, 1, 1, 2]) receiver.onChunk('b', chunk(sequence), true);
    receiver.onChunk('b', chunk(3, { checksum: crc32(whole) }), true);
    receiver.onChunk('b', chunk(3, { checksum: crc32(whole) }), true);
    await settle();
    expect(await stored()).toBe('onetwothree');
    expect(received).toEqual([meta]);
  });

  it.each([
    ['another server', 'c', meta],
    ['a snapshot at another index', 'b', { ...meta, index: 10 }],
    ['a snapshot of another term', 'b', { ...meta, term: 1 }],
  ])('refuses a stray chunk of %s, and continues', async (_, from, other) => {
    receiver.onChunk('b', chunk(0), true);
    receiver.onChunk(from, chunk(1, { meta: other, data: Buffer.from('stray') }), true);
    expect(replies).toMatchObject([{ to: from, index: other.index, ok: false }]);
    sendFrom(1);
    await settle();
    expect(await stored()).toBe('onetwothree');
  });

  it('takes no data after its checksum', async () => {
    sendFrom(0);
    receiver.onChunk('b', chunk(3, { data: Buffer.from('unchecked') }), true);
    await settle();
    expect(await stored()).toBe('onetwothree');
  });

  it('acknowledges a repeated chunk only once it is written', async () => {
    for (const sequence of [0, 0]) receiver.onChunk('b', chunk(sequence), true);
    expect(replies).toEqual([]);
    await settle();
    replies.length = 0;
    receiver.onChunk('b', chunk(0), true);
    expect(replies).toMatchObject([{ sequence: 0, ok: true }]);
    sendFrom(1);
    await settle();
  });

  it('continues while no leader is known', async () => {
    receiver.onChunk('b', chunk(0), true);
    receiver.onLeader(null);
    sendFrom(1);
    await settle();
    expect(received).toEqual([meta]);
  });

  it('is aborted once its sender is silent for too long, so that the store is free again', async () => {
    for (const sequence of [0, 1]) {
      receiver.onChunk('b', chunk(sequence), true);
      await world.run({ forMs: snapshotIdleMsMax - 1 });
    }
    expect(replies.every(({ ok }) => ok)).toBe(true);
    await world.run({ forMs: 1 });
    expect(replies.at(-1)).toMatchObject({ ok: false });
    await store.close();
  });

  it('is not aborted while it is complete and waits for a slow disk', async () => {
    const endStall = disk.stall();
    const written = store.write({ vote: { term: 2, votedFor: null } });
    await settle();
    sendFrom(0);
    await world.run({ forMs: 2 * snapshotIdleMsMax });
    endStall();
    await written;
    await settle();
    expect(received).toEqual([meta]);
  });

  it.each([
    ['is aborted', false],
    ['is refused by the store', true],
  ])('and %s leaves no timer that would keep the process alive', async (_, isClosed) => {
    if (isClosed) await store.close();
    receiver.onChunk('b', chunk(0), true);
    if (!isClosed) receiver.abort('this server is stopping');
    await settle();
    expect(replies.at(-1)).toMatchObject({ ok: false });
    const { events } = world;
    await world.run({ forMs: snapshotIdleMsMax });
    expect(world.events).toBe(events);
  });

  it('is aborted when the log has caught up by other means', async () => {
    receiver.onChunk('b', chunk(0), true);
    receiver.onChunk('b', chunk(0), false);
    replies.length = 0;
    sendFrom(1);
    expect(replies.map(({ ok }) => ok)).toEqual([false, false, false]);
    await settle();
    expect(await stored()).toBeUndefined();
  });

  it('tells a sender that restarts how much is on disk', async () => {
    for (const sequence of [0, 1]) receiver.onChunk('b', chunk(sequence), true);
    await settle();
    replies.length = 0;
    receiver.onChunk('b', chunk(0), true);
    expect(replies).toMatchObject([{ sequence: 1, ok: true }]);
    receiver.abort('the test has ended');
    await settle();
  });

  it('can restart half-way, once the store has finished with the first attempt', async () => {
    receiver.onChunk('b', chunk(0), true);
    receiver.onChunk('c', chunk(0), true);
    expect(replies).toMatchObject([{ to: 'c', ok: false }]);
    await settle();
    for (const sequence of [0, 1, 2]) receiver.onChunk('c', chunk(sequence), true);
    receiver.onChunk('c', chunk(3, { checksum: crc32(whole) }), true);
    await settle();
    expect(received).toEqual([meta]);
    expect(await stored()).toBe('onetwothree');
  });

  it('is aborted when the leader changes, and leaves no store operation pending', async () => {
    receiver.onChunk('b', chunk(0), true);
    receiver.onLeader('b');
    receiver.onLeader(null);
    receiver.onChunk('b', chunk(1), true);
    receiver.onLeader('c');
    await settle();
    receiver.onChunk('b', chunk(2), true);
    expect(replies.at(-1)).toMatchObject({ sequence: 2, ok: false });
    await settle();
    await store.close();
    expect(received).toEqual([]);
  });

  it('that is not above the commit index is not stored', async () => {
    receiver.onChunk('b', chunk(0), false);
    await settle();
    expect(received).toEqual([meta]);
    expect(replies).toMatchObject([{ ok: false }]);
    expect(await stored()).toBeUndefined();
  });
});
