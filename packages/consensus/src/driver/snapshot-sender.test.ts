import type { PeerLink } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createMemoryLogStore, createVirtualWorld, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { SnapshotChunk, SnapshotReply } from '../core/messages.ts';
import { harnessSnapshot } from '../harness/harness-entries.ts';
import { decodeMessage } from '../wire/codec.ts';
import { SnapshotSender, snapshotIdleMsMax, snapshotResendMs } from './snapshot-sender.ts';

const meta = harnessSnapshot({ index: 9, term: 2 }, ['a', 'b', 'c']);

/** A sender that has begun a snapshot of `reads` pieces. The test plays the peer, and drains a congested link. */
async function begin({ reads = 10, readBytes = 1, isCongested = false, closeMs = 0 } = {}) {
  const world = createVirtualWorld({ seed: 'sender' });
  const runtime = world.runtime('a');
  // A leader has usually run for longer than any timeout.
  await world.run({ forMs: 60_000 });
  const file = { isOpen: false };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    file.isOpen = true;
    try {
      for (let read = 0; read < reads; read++) yield new Uint8Array(readBytes);
      if (closeMs > 0) await sleep(runtime, closeMs);
    } finally {
      file.isOpen = false;
    }
  }
  const store = createMemoryLogStore(new MemoryDisk());
  store.readSnapshot = () => Promise.resolve(reads === 0 ? undefined : { meta, chunks: chunks() });
  const sent: number[] = [];
  const drains: (() => void)[] = [];
  const link: PeerLink = {
    peer: 'c',
    bootId: '1',
    send: (frame) => {
      sent.push((decodeMessage(frame) as SnapshotChunk).sequence);
      return !isCongested;
    },
    drained: () => new Promise((resolve) => void drains.push(resolve)),
    onFrame: () => {},
    onClose: () => {},
  };
  const ends: string[] = [];
  const sender = new SnapshotSender({
    store,
    runtime,
    link,
    term: 2,
    onSent: (index) => ends.push(`sent ${index}`),
    onFailed: (why) => ends.push(why),
  });
  /** Runs, and returns the sequence numbers of the chunks that were sent since the last call. */
  const pass = async (forMs = 0): Promise<number[]> => {
    await world.settle();
    await world.run({ forMs });
    return sent.splice(0);
  };
  const reply = (sequence: number, fields: Partial<SnapshotReply> = {}): Promise<number[]> => {
    sender.onReply({ type: 'snapshotReply', term: 2, index: meta.index, sequence, ok: true, ...fields });
    return pass();
  };
  const drain = (): Promise<number[]> => {
    for (const resolve of drains.splice(0)) resolve();
    return pass();
  };
  return { world, sender, first: await pass(), pass, reply, drain, ends, file };
}

describe('a snapshot that is sent', () => {
  it('waits for the first reply, then keeps four reads in flight', async () => {
    const { first, reply } = await begin();
    expect([first, await reply(0), await reply(2)]).toEqual([[0], [1, 2, 3, 4], [5, 6]]);
  });

  it('skips the chunks that the peer has from an earlier attempt', async () => {
    const { reply } = await begin();
    expect(await reply(6)).toEqual([7, 8, 9, 10]);
  });

  it('is cut into chunks of 32 KiB', async () => {
    const { reply } = await begin({ reads: 1, readBytes: 64 * 1_024 });
    expect(await reply(0)).toEqual([1, 2]);
  });

  it('counts as sent only when the peer has acknowledged the checksum of this snapshot', async () => {
    const { reply, ends } = await begin({ reads: 2 });
    await reply(1);
    await reply(2, { index: meta.index - 1 });
    expect(ends).toEqual([]);
    await reply(2);
    expect(ends).toEqual(['sent 9']);
  });

  it('waits for a congested link after each chunk', async () => {
    const { reply, drain } = await begin({ reads: 3, isCongested: true });
    expect([await reply(0), await drain(), await drain(), await drain()]).toEqual([[], [1], [2], [3]]);
  });

  it('repeats only the chunks that are not acknowledged', async () => {
    const { reply, pass } = await begin();
    await reply(0);
    await reply(2);
    await reply(1);
    expect(await pass(snapshotResendMs)).toEqual([3, 4, 5, 6]);
  });

  it('takes as long as the peer makes progress, and fails once it only repeats itself', async () => {
    const { reply, pass, ends } = await begin();
    for (const sequence of [0, 1, 1]) {
      await pass(snapshotIdleMsMax - 1);
      await reply(sequence);
    }
    expect(ends).toEqual([]);
    await pass(1);
    expect(ends).toEqual(['the peer stopped responding']);
  });

  it('fails if the peer never replies', async () => {
    const { pass, ends } = await begin();
    await pass(snapshotIdleMsMax);
    expect(ends).toEqual(['the peer stopped responding']);
  });

  it('fails immediately if the peer rejects it', async () => {
    const { reply, ends } = await begin({ reads: 1 });
    await reply(1, { ok: false });
    expect(ends).toEqual(['the peer rejected it']);
  });

  it('fails if the store has none', async () => {
    expect((await begin({ reads: 0 })).ends).toEqual(['there is no valid snapshot in the store']);
  });

  it.each([
    ['waits for a reply', { reads: 10 }],
    ['has read the last chunk', { reads: 1, closeMs: 5 }],
    ['has sent the checksum', { reads: 1 }],
  ])('and fails while it %s ends once, closes the file and sends nothing more', async (_, options) => {
    const { world, sender, reply, pass, ends, file } = await begin(options);
    sender.fail('the link closed');
    sender.fail('this server is stopping');
    expect([await pass(5), file.isOpen, await reply(1)]).toEqual([[], false, []]);
    // No timer is left that would keep a stopped server's process alive.
    const { events } = world;
    expect([await pass(2 * snapshotIdleMsMax), world.events, ends]).toEqual([[], events, ['the link closed']]);
  });
});
