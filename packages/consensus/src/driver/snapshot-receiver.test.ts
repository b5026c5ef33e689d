import { crc32 } from 'node:zlib';
import { type LogStore, type SnapshotMeta, silentLogger } from '@lic/interfaces';
import { createVirtualWorld, MemoryDisk, type VirtualWorld } from '@lic/testkit';
import { AnswerDelay, delayedLogStore } from '@lic/testkit/internal';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { SnapshotChunk, SnapshotReply } from '../core/messages.ts';
import { encodeConfiguration } from '../wire/configuration.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';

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
let store: LogStore;
let replies: (SnapshotReply & { to: string })[];
let received: SnapshotMeta[];
let receiver: SnapshotReceiver;

beforeEach(async () => {
  world = createVirtualWorld({ seed: 'receiver' });
  store = delayedLogStore(new MemoryDisk(), new AnswerDelay(world, onTestFinished));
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
