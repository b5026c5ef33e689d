import type { Runtime } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { type TestServer, TestTriad } from '../testing/test-triad.ts';

const code = (expected: string, fields: object = {}) => expect.objectContaining({ code: expected, ...fields });

describe('a full disk', () => {
  it('makes the leader hand over and report it; it rejoins once there is space', async () => {
    const triad = await TestTriad.start('full');
    const a = await triad.decided();
    a.disk.isFull = true;
    const proposal = a.consensus.propose(Buffer.from('x'));
    await expect(triad.settled(proposal)).rejects.toEqual(code('UNKNOWN'));
    const next = await triad.decided(300);
    expect(next.id).not.toBe('a');
    expect(a.consensus.status().trouble).toMatch(/space|full/i);
    await triad.propose(next, 'y');
    await triad.run(3_000);
    expect(a.consensus.status()).toMatchObject({ state: 'standby', leader: next.id });
    a.disk.isFull = false;
    await triad.until(() => a.machine.list.length === next.machine.list.length);
    expect(a.consensus.status().trouble).toBe(null);
    expect(a.machine.list).toEqual(next.machine.list);
  });

  it('of a follower interrupts nothing', async () => {
    const triad = await TestTriad.start('full stand-by');
    const a = await triad.decided();
    triad.server('c').disk.isFull = true;
    expect(await triad.propose(a, 'x')).toBe('1');
    await triad.run(3_000);
    expect(a.events).toEqual(['gained 1']);
    expect(triad.server('c').consensus.status().trouble).not.toBe(null);
  });

  it('never acknowledges: with only two servers nothing is committed', async () => {
    const triad = await TestTriad.start('full of two');
    const a = await triad.decided();
    triad.kill(triad.server('b'));
    triad.server('c').disk.isFull = true;
    await expect(triad.settled(a.consensus.propose(Buffer.from('x')))).rejects.toEqual(code('UNKNOWN'));
    expect(a.machine.list).toEqual([]);
  });
});

describe('a disk that fails', () => {
  it('makes the leader hand over, and keeps it from voting until it restarts', async () => {
    const triad = await TestTriad.start('failed');
    const a = await triad.decided();
    a.disk.failNext('STORE_FAILED');
    await expect(triad.settled(a.consensus.propose(Buffer.from('x')))).rejects.toEqual(code('UNKNOWN'));
    const next = await triad.decided(300);
    expect(next.id).not.toBe('a');
    expect(a.consensus.status().trouble).not.toBe(null);
    expect(a.consensus.status().troubleCause).toEqual({ code: 'DISK_FAILED' });
    triad.kill(triad.servers.find((each) => each !== a && each !== next)!);
    await triad.run(5_000);
    expect(triad.leader).toBeUndefined();
    triad.kill(a);
    await triad.boot(a);
    // A server that starts waits 10 s for the second peer to answer its rollback check.
    expect((await triad.decided(15_000)).machine.list.length).toBeLessThanOrEqual(1);
  });
});

describe('a disk that hangs', () => {
  it('shows in the status of a follower, during the write and after it', async () => {
    const triad = await TestTriad.start('hanging stand-by');
    const a = await triad.decided();
    const { disk, consensus } = triad.server('c');
    await triad.run(200);
    const end = disk.stall();
    await triad.propose(a, 'x');
    await triad.run(3_000);
    const { writingSinceMs, ...during } = consensus.status().localLog!;
    expect(during).toMatchObject({ isConfirmed: true, leaderCommitIndex: a.consensus.status().commitIndex });
    end();
    await triad.until(() => consensus.status().localLog?.writingSinceMs === null);
    const { startedMs, endedMs } = consensus.status().localLog!.lastWrite!;
    expect(startedMs).toBe(writingSinceMs);
    expect(endedMs - startedMs).toBeGreaterThan(2_900);
  });

  it('makes the leader step down after one election timeout', async () => {
    const triad = await TestTriad.start('hangs');
    const a = await triad.decided();
    const end = a.disk.stall();
    const proposal = a.consensus.propose(Buffer.from('x'));
    // The two others have it on their disks, so it is committed without this one's.
    expect(await triad.settled(proposal)).toMatchObject({ result: '1' });
    await triad.until(() => triad.leader !== undefined && triad.leader !== a, 1_500);
    end();
    await triad.until(() => a.consensus.status().state === 'standby');
  });
});

/** A busy event loop: each iteration takes `iterationMs`. */
function withIterationsOf(iterationMs: number, runtime: Runtime): Runtime {
  return {
    now: () => runtime.now(),
    monotonic: () => runtime.monotonic(),
    random: (byteCount) => runtime.random(byteCount),
    setTimer: (delayMs, callback, options) => runtime.setTimer(Math.max(iterationMs, delayMs), callback, options),
  };
}

describe('a follower', () => {
  it('acknowledges as soon as its write is done, so a client waits one event-loop iteration, not two', async () => {
    const iterationMs = 10;
    const triad = await TestTriad.start('busy stand-by');
    await triad.decided();
    const [a, b, c] = triad.servers as [TestServer, TestServer, TestServer];
    triad.kill(b);
    await triad.boot(b, undefined, { runtime: withIterationsOf(iterationMs, triad.world.runtime('busy')) });
    await triad.run(2_000);
    triad.kill(c);
    // A round may already have scheduled the iteration that a command waits for, so the longest wait counts.
    let longestMs = 0;
    for (let each = 0; each < 3; each += 1) {
      await triad.run(3 * iterationMs);
      const begunMs = triad.world.nowMs;
      await triad.propose(a, 'x');
      longestMs = Math.max(longestMs, triad.world.nowMs - begunMs);
    }
    expect(longestMs).toBeGreaterThanOrEqual(iterationMs);
    expect(longestMs).toBeLessThan(2 * iterationMs);
  });
});

describe('a damaged log', () => {
  it('makes the server a learner that reports the location, neither votes nor acknowledges, and knows the leader', async () => {
    const triad = await TestTriad.start('damaged');
    const a = await triad.decided();
    await triad.propose(a, 'x');
    const c = triad.server('c');
    triad.kill(c);
    c.disk.damage({ file: '0001.log', offset: 4096, what: 'Bad checksum.' });
    await triad.boot(c);
    await triad.run(1_000);
    const trouble = expect.stringMatching(/0001\.log.*4096.*Bad checksum/);
    expect(c.consensus.status()).toMatchObject({ state: 'learner', leader: 'a', trouble });
    expect(c.consensus.status().troubleCause).toMatchObject({ code: 'LOG_DAMAGED', values: { offset: 4096 } });
    triad.kill(triad.server('b'));
    await triad.run(5_000);
    expect(triad.leader).toBeUndefined();
  });
});

describe('an older copy of a disk (I8)', () => {
  it('is detected from what the peers know; its server has no vote and says why', async () => {
    const triad = await TestTriad.start('older copy');
    const a = await triad.decided();
    const c = triad.server('c');
    await triad.propose(a, 'one');
    await triad.run(100);
    const copy = c.disk.clone();
    await triad.propose(a, 'two');
    await triad.run(300);
    triad.kill(c);
    c.disk.rollback(copy);
    // Not even the leader that has the acknowledgement at first hand needs to be there.
    triad.kill(a);
    await triad.boot(c);
    await triad.run(15_000);
    expect(c.consensus.status()).toMatchObject({ state: 'learner', trouble: expect.stringContaining('older copy') });
    expect(c.consensus.status().troubleCause?.code).toBe('LOG_OUTDATED');
    expect(triad.leader).toBeUndefined();
    await triad.boot(a);
    expect((await triad.decided(15_000)).machine.list).toEqual(['one', 'two']);
  });
});
