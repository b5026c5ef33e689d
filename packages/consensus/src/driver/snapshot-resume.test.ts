import { crc32 } from 'node:zlib';
import { type PeerLink, type SnapshotMeta, silentLogger } from '@lic/interfaces';
import { createMemoryLogStore, createVirtualWorld, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { SnapshotChunk } from '../core/messages.ts';
import { decodeMessage } from '../wire/codec.ts';
import { encodeConfiguration } from '../wire/configuration.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { SnapshotSender, snapshotReadsInFlightMax } from './snapshot-sender.ts';

const config = encodeConfiguration([{ id: 'a', incarnation: 'a-1', voter: true }]);
const meta: SnapshotMeta = { index: 9, term: 2, config };
const pieceCount = 20;

/** Leader `a` with a snapshot of 20 pieces, and `c`, on a link of one millisecond that loses what it is told to. */
async function setUp({ pieceBytes = 0, bytesPerMs = Infinity } = {}) {
  const world = createVirtualWorld({ seed: 'snapshot resume' });
  const runtime = world.runtime('a');
  const from = createMemoryLogStore(new MemoryDisk(), { runtime, syncMs: 1 });
  const into = createMemoryLogStore(new MemoryDisk(), { runtime, syncMs: 1 });
  const opened = Promise.all([from.open(), into.open()]);
  await world.settle();
  await opened;
  const chunks = async function* () {
    for (let each = 0; each < pieceCount; each += 1) yield Buffer.from(`piece ${each};`.padEnd(pieceBytes));
  };
  const saved = from.saveSnapshot(meta, chunks());
  await world.run({ forMs: 50 });
  await saved;

  const sent: number[] = [];
  const received: SnapshotMeta[] = [];
  let sender: SnapshotSender | undefined;
  let isLost: (sequence: number) => boolean = () => false;
  const receiver = new SnapshotReceiver({
    store: into,
    runtime,
    logger: silentLogger,
    reply: (_, reply) => runtime.setTimer(1, () => sender?.onReply(reply)),
    onReceived: (of) => received.push(of),
  });
  const ends: string[] = [];
  let linkFreeAt = 0;
  const begin = () => {
    const link: PeerLink = {
      peer: 'c',
      bootId: '1',
      send: (frame) => {
        const chunk = decodeMessage(frame) as SnapshotChunk;
        sent.push(chunk.sequence);
        linkFreeAt = Math.max(linkFreeAt, runtime.monotonic()) + frame.length / bytesPerMs;
        const delayMs = linkFreeAt - runtime.monotonic() + 1;
        if (!isLost(chunk.sequence)) runtime.setTimer(delayMs, () => receiver.onChunk('a', chunk, true));
        return true;
      },
      drained: async () => {},
      onFrame: () => {},
      onClose: () => {},
    };
    sender = new SnapshotSender({
      store: from,
      runtime,
      link,
      term: 2,
      onSent: (index) => ends.push(`sent ${index}`),
      onFailed: (why) => ends.push(why),
    });
    return sender;
  };
  const stored = async () => {
    const parts: Uint8Array[] = [];
    const snapshot = await into.readSnapshot();
    for await (const part of snapshot?.chunks ?? []) parts.push(part);
    return Buffer.concat(parts).toString().split(';').length - 1;
  };
  const lose = (lost: typeof isLost) => {
    isLost = lost;
  };
  return { world, sent, received, ends, receiver, begin, stored, lose };
}

describe('a snapshot transfer', () => {
  it('keeps few chunks in flight, and sends each once', async () => {
    const { world, sent, received, ends, begin, stored } = await setUp();
    begin();
    await world.run({ forMs: 200 });
    expect(sent).toEqual(Array.from({ length: pieceCount + 1 }, (_, at) => at));
    expect([received, ends, await stored()]).toEqual([[meta], ['sent 9'], pieceCount]);
  });

  it.each([1_000, 256])('sends nothing twice on a link of %i kbit/s', async (kbitPerSecond) => {
    const { world, sent, ends, begin, stored } = await setUp({
      pieceBytes: 256 * 1_024,
      bytesPerMs: kbitPerSecond / 8,
    });
    begin();
    await world.run({ until: () => ends.length > 0, forMs: 200_000 });
    expect([ends, await stored()]).toEqual([['sent 9'], pieceCount]);
    expect(sent).toEqual([...new Set(sent)]);
  });

  it('resumes after a broken link without resending what is on disk', async () => {
    const { world, sent, received, ends, begin, stored, lose } = await setUp();
    const first = begin();
    await world.run({ until: () => sent.length > 10, forMs: 200 });
    const before = sent.length;
    lose(() => true);
    first.fail('the link closed');
    await world.run({ forMs: 1_000 });
    lose(() => false);
    begin();
    await world.run({ forMs: 200 });
    const again = sent.slice(before);
    expect(again[0]).toBe(0);
    expect(again[1]).toBeGreaterThanOrEqual(before - snapshotReadsInFlightMax - 1);
    expect(sent.length).toBeLessThanOrEqual(pieceCount + 2 + snapshotReadsInFlightMax);
    expect([received, ends, await stored()]).toEqual([[meta], ['the link closed', 'sent 9'], pieceCount]);
  });

  it.each([0, 7, pieceCount])('survives the loss of chunk %i', async (lost) => {
    const { world, sent, received, ends, begin, stored, lose } = await setUp();
    const isFirst = () => sent.filter((sequence) => sequence === lost).length === 1;
    lose((sequence) => sequence === lost && isFirst());
    begin();
    await world.run({ forMs: 3_000 });
    expect([received, ends, await stored()]).toEqual([[meta], ['sent 9'], pieceCount]);
    expect(sent.length).toBeLessThanOrEqual(pieceCount + 2 + snapshotReadsInFlightMax);
  });

  it('is aborted by the receiver after 10 s of silence, and by the sender without answers', async () => {
    const { world, ends, begin, stored, lose, receiver, received } = await setUp();
    lose((sequence) => sequence > 5);
    begin();
    await world.run({ forMs: 15_000 });
    expect(ends).toEqual(['the peer stopped responding']);
    lose(() => false);
    begin();
    await world.run({ forMs: 200 });
    expect([received, await stored()]).toEqual([[meta], pieceCount]);
    receiver.abort('over');
  });

  it('is restarted by a new leader', async () => {
    const { world, received, receiver, begin, stored, lose } = await setUp();
    lose((sequence) => sequence > 5);
    const first = begin();
    await world.run({ forMs: 100 });
    first.fail('over');
    receiver.onLeader(null);
    receiver.onLeader('b');
    await world.run({ forMs: 100 });
    const other = {
      type: 'snapshot',
      term: 3,
      meta,
      sequence: 0,
      checksum: null,
      data: Buffer.from('other;'),
    } as const;
    receiver.onChunk('b', other, true);
    await world.run({ forMs: 100 });
    receiver.onChunk('b', { ...other, sequence: 1, checksum: crc32(other.data), data: new Uint8Array(0) }, true);
    await world.run({ forMs: 100 });
    expect([received, await stored()]).toEqual([[meta], 1]);
  });
});
