import { describe, expect, it } from 'vitest';
import { type TestServer, TestTriad } from '../testing/test-triad.ts';
import { encodeMessage } from '../wire/codec.ts';
import { applyAfterMs } from './apply-timer.ts';

const code = (expected: string, fields: object = {}) => expect.objectContaining({ code: expected, ...fields });

describe('a leadership transfer', () => {
  it('makes the target the leader within milliseconds; no proposal is lost or in doubt', async () => {
    const triad = await TestTriad.start('transfer');
    const a = await triad.decided();
    const before = triad.world.nowMs;
    const proposals = ['one', 'two'].map((text) => a.consensus.propose(Buffer.from(text)));
    const transfer = a.consensus.transferControl('c');
    const held = a.consensus.propose(Buffer.from('held'));
    held.catch(() => {});
    expect((await triad.settled(Promise.all(proposals))).map(({ result }) => result)).toEqual(['1', '2']);
    await triad.settled(transfer);
    expect(triad.world.nowMs - before).toBeLessThan(50);
    await expect(held).rejects.toEqual(code('NOT_IN_CONTROL', { details: { leader: 'c' } }));
    expect((await triad.decided()).id).toBe('c');
    expect(a.events).toEqual(['gained 1', 'transferring c', 'lost 1']);
    expect(triad.server('c').events).toEqual(['gained 2']);
  });

  it.each([
    ['after its write in place', true, [false]],
    ['during its write in a thread', false, [true]],
  ])('is reported by a follower %s, and by the old leader before its write', async (_, syncsInPlace, expected) => {
    const triad = await TestTriad.start('transfer reported', { syncsInPlace });
    const a = await triad.decided();
    await triad.run(50);
    const c = triad.server('c');
    const isVoteDue = ({ disk }: TestServer): boolean => disk.image.vote?.term !== 2;
    const lost: boolean[] = [];
    const campaigned: boolean[] = [];
    a.consensus.on({ onControlLost: () => lost.push(isVoteDue(a)) });
    c.consensus.on({ onChange: ({ leader }) => leader === null && campaigned.push(isVoteDue(c)) });
    await triad.settled(a.consensus.transferControl('c'));
    expect({ lost, campaigned }).toEqual({ lost: [true], campaigned: expected });
  });

  it('makes the target apply its backlog while it waits for votes, and the third server after the election', async () => {
    const triad = await TestTriad.start('transfer backlog');
    const a = await triad.decided();
    await triad.run(50);
    const { index } = await triad.settled(a.consensus.propose(Buffer.from('one')));
    const statusOf = (id: string) => triad.server(id).consensus.status();
    await triad.until(() => ['b', 'c'].every((id) => statusOf(id).commitIndex === index));
    const committedMs = triad.world.nowMs;
    const transfer = a.consensus.transferControl('c');
    await triad.until(() => statusOf('c').appliedIndex >= index);
    expect(statusOf('c')).toMatchObject({ term: 2, leader: null });
    await triad.until(() => statusOf('b').appliedIndex >= index);
    expect(triad.world.nowMs - committedMs).toBeCloseTo(2 * applyAfterMs, 0);
    await transfer;
  });

  it('to a server that is down fails after one maximum election timeout, and held proposals continue', async () => {
    const triad = await TestTriad.start('transfer fails');
    const a = await triad.decided();
    triad.kill(triad.server('c'));
    const before = triad.world.nowMs;
    const transfer = a.consensus.transferControl('c');
    transfer.catch(() => {});
    const held = a.consensus.propose(Buffer.from('held'));
    await expect(triad.settled(transfer)).rejects.toEqual(code('TRANSFER_FAILED', { retryable: true }));
    expect(triad.world.nowMs - before).toBeLessThanOrEqual(1_100);
    expect(await triad.settled(held)).toMatchObject({ result: '1' });
    expect(a.events).toEqual(['gained 1', 'transferring c']);
  });

  it('to a drained server fails, and the leader keeps leadership', async () => {
    const triad = await TestTriad.start('transfer drained');
    const a = await triad.decided();
    triad.server('b').consensus.setElectable(false);
    await expect(triad.settled(a.consensus.transferControl('b'))).rejects.toEqual(code('TRANSFER_FAILED'));
    expect(a.consensus.status().state).toBe('in-control');
  });

  it('is refused at a follower and during another transfer; to itself it succeeds immediately', async () => {
    const triad = await TestTriad.start('transfer refused');
    const a = await triad.decided();
    await expect(triad.server('b').consensus.transferControl('c')).rejects.toEqual(code('NOT_IN_CONTROL'));
    await a.consensus.transferControl('a');
    const first = a.consensus.transferControl('c');
    await expect(a.consensus.transferControl('b')).rejects.toEqual(code('TRANSFER_FAILED'));
    await triad.settled(first);
  });

  it('back and forth under load loses nothing', { tags: 'slow' }, async () => {
    const triad = await TestTriad.start('back and forth');
    let applied = 0;
    for (let turn = 0; turn < 10; turn += 1) {
      const leader = await triad.decided();
      const to = leader.id === 'a' ? 'b' : 'a';
      const proposals = Array.from({ length: 20 }, (_, each) =>
        leader.consensus.propose(Buffer.from(`${turn}.${each}`)),
      );
      const transfer = leader.consensus.transferControl(to);
      applied += (await triad.settled(Promise.all(proposals))).length;
      await triad.settled(transfer);
    }
    await triad.decided();
    await triad.until(() => triad.servers.every((each) => each.machine.list.length === applied));
  });
});

describe('a command that a server can not prepare', () => {
  it('fences that server alone, which hands over first', async () => {
    const triad = await TestTriad.start('fenced');
    const a = await triad.decided();
    a.machine.refuses = 'other version';
    const proposal = a.consensus.propose(Buffer.from('other version'));
    await expect(triad.settled(proposal)).rejects.toEqual(code('UNKNOWN'));
    expect(a.consensus.status()).toMatchObject({ state: 'fenced', trouble: expect.stringContaining('entry 2') });
    const next = await triad.decided(200).catch(() => triad.server('b'));
    await triad.until(() => next.machine.list.length === 1);
    expect(a.machine.list).toEqual([]);
    expect(await triad.propose(next, 'x')).toBe('2');
    await triad.run(3_000);
    expect(a.consensus.status()).toMatchObject({ state: 'fenced', leader: next.id });
    await expect(a.consensus.propose(Buffer.from('x'))).rejects.toEqual(
      code('NOT_IN_CONTROL', { details: { leader: next.id } }),
    );
  });
});

describe('a violated invariant', () => {
  it('stops that server with a report, and the others continue', async () => {
    const triad = await TestTriad.start('invariant');
    const a = await triad.decided();
    const forged = encodeMessage({ type: 'round', term: 1, round: 1, commit: 0, acknowledged: [] });
    triad.hub.inject('b', 'a', forged);
    await triad.run(10);
    expect(a.consensus.status()).toMatchObject({
      state: 'fenced',
      trouble: expect.stringContaining('claims to be the leader of term 1'),
    });
    expect(a.events).toEqual(['gained 1', 'lost 1']);
    const next = await triad.decided(3_000).catch(() => triad.leader!);
    expect(await triad.propose(next, 'x')).toBe('1');
  });
});

describe('an emptied server (I8)', () => {
  it('neither votes nor counts for commits, but catches up', async () => {
    const triad = await TestTriad.start('emptied');
    const a = await triad.decided();
    await triad.propose(a, 'one');
    const c = triad.server('c');
    triad.kill(c);
    c.disk.wipe();
    c.member = { id: 'c', incarnation: 'c-2' };
    await triad.boot(c);
    await triad.until(() => c.machine.list.length === 1);
    expect(c.consensus.status().state).toBe('learner');
    triad.kill(triad.server('b'));
    const proposal = a.consensus.propose(Buffer.from('two'));
    await expect(triad.settled(proposal)).rejects.toEqual(code('UNKNOWN'));
    await triad.run(5_000);
    expect(triad.leader).toBeUndefined();
    expect(c.machine.list).toEqual(['one']);
  });
});
