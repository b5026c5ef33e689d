import { crc32 } from 'node:zlib';
import { type PeerId, type PeerLink, silentLogger } from '@lic/interfaces';
import { createMemoryLogStore, createVirtualWorld, ListMachine, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { Message, SnapshotChunk } from '../core/messages.ts';
import { CoreHarness, type CoreHarnessOptions } from '../harness/core-harness.ts';
import { harnessSnapshot } from '../harness/harness-entries.ts';
import { ack } from '../testing/core-messages.ts';
import { decodeMessage } from '../wire/codec.ts';
import { snapshotResendMs } from './snapshot-sender.ts';
import { SnapshotTransfers } from './snapshot-transfers.ts';

const meta = harnessSnapshot({ index: 9, term: 1 }, ['a', 'b', 'c']);

/** The transfers of server `a`, with its core and its store. It has a link to each server in `linked`. */
async function setUp(options: CoreHarnessOptions, linked: readonly PeerId[] = ['b', 'c']) {
  const world = createVirtualWorld({ seed: 'transfers' });
  const core = new CoreHarness(options);
  const disk = new MemoryDisk();
  const store = createMemoryLogStore(disk);
  await store.open();
  if (options.snapshot !== undefined) await store.saveSnapshot(meta, new ListMachine().snapshot());
  const sent: Message[] = [];
  const link = (peer: PeerId): PeerLink => ({
    peer,
    bootId: '1',
    send: (frame) => sent.push(decodeMessage(frame)) > 0,
    drained: () => Promise.resolve(),
    onFrame: () => {},
    onClose: () => {},
  });
  const transfers = new SnapshotTransfers({
    store,
    runtime: world.runtime('a'),
    logger: silentLogger,
    state: core.state,
    send: (_, message) => sent.push(message),
    linkTo: (peer) => (linked.includes(peer) ? link(peer) : undefined),
    step: (input) => core.step(input),
  });
  /** Runs, and returns the messages that were sent since the last call. */
  const pass = async (forMs = 0): Promise<Message[]> => {
    await world.settle();
    await world.run({ forMs });
    return sent.splice(0);
  };
  return { core, disk, transfers, pass };
}

type Server = Awaited<ReturnType<typeof setUp>>;

describe('a leader', () => {
  /** It has begun to send its snapshot to `c`. */
  async function sending(linked?: readonly PeerId[]): Promise<Server> {
    const progress = { b: { match: 10 }, c: { mode: 'snapshot' } } as const;
    const a = await setUp({ role: 'leader', term: 2, snapshot: meta, log: [2], commit: 10, progress }, linked);
    a.transfers.send('c');
    await a.pass();
    return a;
  }

  it('keeps the entries after a snapshot until the follower has it, and continues with them', async () => {
    const { core, transfers, pass } = await sending();
    transfers.endOld();
    expect(transfers.lowestSent).toBe(9);
    transfers.onReply('c', { type: 'snapshotReply', term: 2, index: 9, sequence: 1, ok: true });
    await pass();
    expect(transfers.lowestSent).toBe(Number.POSITIVE_INFINITY);
    expect(core.state.peers.get('c')).toMatchObject({ mode: 'probe', next: 10 });
  });

  it('tries again later if it has no link to the follower', async () => {
    const { core, transfers } = await sending([]);
    expect(transfers.lowestSent).toBe(Number.POSITIVE_INFINITY);
    expect(core.state.peers.get('c')).toMatchObject({ mode: 'probe', next: 1 });
  });

  it('sends one snapshot at a time to a follower', async () => {
    const { transfers, pass } = await sending();
    transfers.send('c');
    const once = await pass();
    expect([await pass(snapshotResendMs), transfers.lowestSent]).toEqual([once, 9]);
  });

  it.each<[string, (a: Server) => unknown]>([
    ['the link closes', ({ transfers }) => transfers.onLinkDown('c')],
    ['its term is over', ({ core }) => core.deliver('b', { type: 'newerTerm', term: 3 })],
    [
      'the follower is removed',
      ({ core }) => {
        core.changeMembers(['a', 'b']);
        for (const id of ['b', 'c']) core.deliver(id, ack(id, 11, 2));
      },
    ],
    ['it stops', ({ transfers }) => transfers.stop()],
  ])('ends a transfer when %s', async (_, act) => {
    const a = await sending();
    act(a);
    a.transfers.endOld();
    expect([await a.pass(snapshotResendMs), a.transfers.lowestSent]).toEqual([[], Number.POSITIVE_INFINITY]);
  });
});

describe('a follower', () => {
  const following = { term: 2, leader: 'b', log: [1, 1], commit: 1 };
  const data = Buffer.from('state');
  const first: SnapshotChunk = { type: 'snapshot', term: 2, meta, sequence: 0, checksum: null, data };
  const last: SnapshotChunk = { ...first, sequence: 1, checksum: crc32(data), data: new Uint8Array(0) };

  function receive(
    { transfers, pass }: Server,
    from: PeerId,
    changes: Partial<SnapshotChunk> = {},
  ): Promise<Message[]> {
    for (const chunk of [first, last]) transfers.onChunk(from, { ...chunk, ...changes });
    return pass();
  }

  it("replaces its log by the leader's snapshot", async () => {
    const a = await setUp(following);
    expect((await receive(a, 'b')).at(-1)).toMatchObject({ sequence: 1, ok: true });
    expect([a.disk.snapshotIndex, a.core.state.commit, a.core.log]).toEqual([9, 9, []]);
  });

  it.each<[string, PeerId, number, (core: CoreHarness) => void]>([
    ['from an earlier term', 'b', 1, () => {}],
    ['from a server that is not the leader', 'c', 2, () => {}],
    ['while it is suspended', 'b', 2, (core) => core.step({ kind: 'mute', reason: 'suspended' })],
    ['while its disk is full', 'b', 2, (core) => core.failWrite('full')],
  ])('ignores a snapshot %s', async (_, from, term, prepare) => {
    const a = await setUp(following);
    prepare(a.core);
    expect([await receive(a, from, { term }), a.disk.snapshotIndex, a.core.logTerms]).toEqual([[], 0, [1, 1]]);
  });

  it('refuses a snapshot that ends at its commit index', async () => {
    const a = await setUp(following);
    expect(await receive(a, 'b', { meta: { ...meta, index: 1 } })).toMatchObject([{ ok: false }, { ok: false }]);
    expect(a.disk.snapshotIndex).toBe(0);
  });

  it('refuses a second snapshot until its log is reset to the first', async () => {
    const a = await setUp({ ...following, disk: 'manual' });
    const newer = { meta: { ...meta, index: 20 } };
    await receive(a, 'b');
    expect(await receive(a, 'b', newer)).toMatchObject([{ ok: false }, { ok: false }]);
    expect(a.disk.snapshotIndex).toBe(9);
    a.core.finishWrite();
    await receive(a, 'b', newer);
    expect(a.disk.snapshotIndex).toBe(20);
  });

  it.each<[string, (a: Server) => void]>([
    [
      'another server leads',
      ({ core }) => core.deliver('c', { type: 'round', term: 3, round: 1, commit: 0, acknowledged: [] }),
    ],
    ['it is suspended', ({ transfers }) => transfers.abortReceiving('this server is suspended')],
    ['it stops', ({ transfers }) => transfers.stop()],
  ])('drops an incomplete snapshot immediately when %s', async (_, act) => {
    const a = await setUp(following);
    a.transfers.onChunk('b', first);
    await a.pass();
    act(a);
    a.transfers.endOld();
    expect([await a.pass(), a.disk.snapshotIndex]).toMatchObject([[{ ok: false }], 0]);
  });
});
