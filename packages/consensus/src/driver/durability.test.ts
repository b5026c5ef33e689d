import { createMemoryLogStore, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { TestTriad } from '../testing/test-triad.ts';
import { BlockedMachine, commit, keepingLogger, watchedTriad } from './triad.test.fixture.ts';

describe('a server whose write has not finished', () => {
  it('does not acknowledge it, so nothing is applied or answered until a second disk has the command', async () => {
    const { triad, a, b, c } = await watchedTriad();
    b.disk.stall();
    const end = c.disk.stall();
    const proposal = a.consensus.propose(Buffer.from('x'));
    await triad.run(300);
    expect(triad.servers.flatMap(({ machine }) => machine.list)).toEqual([]);
    end();
    expect(await triad.settled(proposal, 10)).toEqual({ index: 2, result: '1' });
  });

  it('does not send its vote', async () => {
    const { triad, a, c, sent } = await watchedTriad();
    const end = c.disk.stall();
    sent.length = 0;
    triad.kill(a);
    await triad.run(300);
    expect(c.consensus.status().term).toBe(2);
    expect(sent.filter(({ message }) => message.type === 'voteReply')).toEqual([]);
    end();
    expect((await triad.decided(20)).id).toBe('b');
    expect(c.disk.image.vote).toEqual({ term: 2, votedFor: 'b' });
  });
});

describe('the stored commit index', () => {
  it('includes a command before its caller is answered', async () => {
    const { triad, a } = await watchedTriad();
    const stored: (number | undefined)[] = [];
    a.consensus.on({ onApplied: () => stored.push(a.disk.image.commitIndex) });
    await commit(triad, 2);
    expect(stored).toEqual([2, 3]);
  });

  it('includes no entry that is only on this disk', async () => {
    const { triad, a } = await watchedTriad();
    triad.hub.hold('a');
    a.consensus.propose(Buffer.from('x')).catch(() => {});
    await triad.run(20);
    expect(a.disk.image).toMatchObject({ commitIndex: 1, entries: [{ index: 1 }, { index: 2 }] });
  });

  it('includes no entry that is only on the other disks', async () => {
    const { triad, a } = await watchedTriad();
    const end = a.disk.stall();
    await triad.propose(a, 'x');
    expect(a.disk.image.commitIndex).toBe(1);
    end();
    await triad.until(() => a.disk.image.commitIndex === 2, 10);
  });
});

describe('a write', () => {
  it.each([
    ['a', false],
    ['b', true],
  ])('may block the event loop of a follower, but not that of the leader: %s', async (id, mayBlock) => {
    const triad = new TestTriad('in place');
    const store = createMemoryLogStore(new MemoryDisk());
    await store.open();
    const write = store.write.bind(store);
    let inPlace: boolean | undefined;
    store.write = (request) => {
      inPlace = request.inPlace;
      return write(request);
    };
    for (const server of triad.servers) await triad.boot(server, undefined, server.id === id ? { store } : {});
    await triad.propose(await triad.decided(), 'x');
    expect(inPlace).toBe(mayBlock);
  });

  it('that a full disk keeps refusing is logged once, and shown with its cause', async () => {
    const { triad, c } = await watchedTriad();
    const logger = keepingLogger();
    triad.kill(c);
    await triad.boot(c, undefined, { logger });
    c.disk.isFull = true;
    await commit(triad, 1);
    await triad.run(1_100);
    expect(logger.lines).toEqual(['error: the disk no longer accepts writes']);
    expect(c.consensus.status().troubleCause).toEqual({ code: 'DISK_FULL' });
  });

  it('that replaces the log by a snapshot is repeated before the server takes a snapshot of its own', async () => {
    const { triad, c } = await watchedTriad({ snapshotEntries: 6, keepEntries: 0 });
    triad.kill(c);
    // The leader's snapshot is at entry 6, and that of the third server is due at entry 10.
    await commit(triad, 10);
    await triad.boot(c);
    await triad.until(() => c.disk.snapshotIndex > 0);
    const end = c.disk.stall();
    await triad.until(() => c.machine.list.length === 10);
    c.disk.failNext('STORE_FULL');
    end();
    await triad.run(1_100);
    expect(c.consensus.status().trouble).toBe(null);
    expect(c.disk.entryAt(11)).toBeDefined();
  });
});

describe('a server with a damaged log', () => {
  it('uses none of its entries and supports no candidate, although no peer remembers what it had', async () => {
    const { triad, b, c, sent } = await watchedTriad({ witnessWaitMs: 50 });
    await commit(triad, 3);
    for (const server of triad.servers) triad.kill(server);
    c.disk.damage();
    sent.length = 0;
    await triad.boot(b);
    await triad.boot(c);
    await triad.run(1_200);
    const replies = sent.filter(({ from, message }) => from === 'c' && message.type === 'preVoteReply');
    expect(replies).toContainEqual(expect.objectContaining({ message: expect.objectContaining({ granted: false }) }));
    expect(b.consensus.status().term).toBe(1);
    expect(c.consensus.status()).toMatchObject({ state: 'learner', lastIndex: 0 });
    expect(c.consensus.unappliedCommands?.()).toBe(null);
  });
});

describe('a server whose disk has failed', () => {
  it('confirms no read, also while it retries to read its snapshot', async () => {
    const { triad, a, b, c } = await watchedTriad({ snapshotEntries: 3 });
    await commit(triad, 3);
    triad.kill(c);
    await triad.boot(c, new BlockedMachine());
    c.disk.failNext('STORE_FAILED');
    await commit(triad, 1);
    await triad.run(1_000);
    triad.kill(b);
    await expect(triad.settled(a.consensus.readBarrier())).rejects.toMatchObject({ code: 'NO_QUORUM' });
  });
});

describe('a server whose stored data breaks an invariant', () => {
  it('does not restore its snapshot either', async () => {
    const { triad, c } = await watchedTriad({ snapshotEntries: 3 });
    await commit(triad, 3);
    triad.kill(c);
    c.disk.image.vote = { term: 0, votedFor: null };
    await triad.boot(c);
    await triad.run(200);
    expect(c.disk.snapshotIndex).toBeGreaterThan(0);
    expect(c.consensus.status().trouble).toContain('but the stored term is 0');
    expect(c.machine.list).toEqual([]);
  });
});
