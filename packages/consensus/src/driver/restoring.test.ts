import { sleep } from '@lic/runtime/internal/async';
import { ListMachine } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { TestTriad } from '../testing/test-triad.ts';
import { BlockedMachine, commit, keepingLogger, watchedTriad } from './triad.test.fixture.ts';

/** A triad that is down after four commands. Each server has a snapshot. */
async function downWithSnapshots() {
  const watched = await watchedTriad({ snapshotEntries: 3, keepEntries: 0 });
  await commit(watched.triad, 4);
  for (const server of watched.triad.servers) watched.triad.kill(server);
  return watched;
}

describe('a snapshot that is unreadable for now', () => {
  it('makes a leader hand over, say why, and keep acknowledging, until it can be read', async () => {
    const { triad, a, b, c } = await downWithSnapshots();
    const machine = new BlockedMachine();
    const logger = keepingLogger();
    await triad.boot(a, machine, { logger });
    for (const server of [b, c]) await triad.boot(server);
    await triad.until(() => b.consensus.status().leader === 'a');
    expect(await triad.decided(1_100)).toBe(b);
    expect(a.consensus.status()).toMatchObject({ state: 'standby', trouble: 'Too many open files.' });
    expect(logger.lines).toEqual(['warn: could not read the latest snapshot']);
    triad.kill(c);
    expect(await triad.propose(b, 'by two')).toBe('5');
    machine.error = undefined;
    await triad.until(() => machine.list.length === 5);
    expect(a.consensus.status().trouble).toBe(null);
  });

  it('keeps a single server from serving only until it can be read', async () => {
    const triad = await TestTriad.start('single', { count: 1, snapshotEntries: 3 });
    const a = await triad.decided();
    await commit(triad, 4);
    triad.kill(a);
    const machine = new BlockedMachine();
    await triad.boot(a, machine);
    await triad.run(1_500);
    await expect(a.consensus.readBarrier()).rejects.toMatchObject({ code: 'NOT_IN_CONTROL' });
    machine.error = undefined;
    expect(await triad.propose(await triad.decided(), 'more')).toBe('5');
  });

  it('leaves the unapplied commands unknown', async () => {
    const { triad, a } = await watchedTriad({ snapshotEntries: 3, keepEntries: 0 });
    await commit(triad, 7);
    triad.kill(a);
    const machine = new BlockedMachine();
    await triad.boot(a, machine);
    for (const other of ['b', 'c']) triad.hub.close('a', other);
    expect(a.consensus.unappliedCommands?.()).toBe(null);
    machine.error = undefined;
    await triad.until(() => machine.list.length > 0);
    const unapplied = a.consensus.unappliedCommands?.()?.map((command) => Buffer.from(command).toString());
    expect([machine.list, unapplied]).toEqual([[...'12345'], [...'67']]);
  });
});

describe('lic recover', () => {
  it('fails and changes nothing while the snapshot is unreadable for now', async () => {
    const { triad, b } = await downWithSnapshots();
    const before = b.disk.clone().image;
    await expect(triad.boot(b, new BlockedMachine(), { isRecovering: true })).rejects.toThrow('Too many open files.');
    expect(b.disk.image).toEqual(before);
  });

  it('keeps the members of a server that refuses its own snapshot, and fences it', async () => {
    const { triad, b } = await downWithSnapshots();
    const before = b.disk.clone().image;
    const machine = new BlockedMachine();
    machine.error = new Error('unknown version');
    await triad.boot(b, machine, { isRecovering: true });
    await triad.run(500);
    expect(b.consensus.status()).toMatchObject({ state: 'fenced', trouble: expect.stringMatching(/unknown version/) });
    expect(b.disk.image).toEqual(before);
  });
});

describe('a snapshot of large commands', () => {
  const chunkMs = 20;

  /** Restarts server `a` of `count`, after stopping `others`. Returns the share of time that its restore works. */
  async function workShare(count: number, others: readonly string[]): Promise<number> {
    const triad = await TestTriad.start('large commands', { count, snapshotBytes: 5_000 });
    const a = await triad.decided();
    await commit(triad, 1, 5_000);
    expect(a.disk.snapshotIndex).toBe(2);
    for (const id of ['a', ...others]) triad.kill(triad.server(id));
    await triad.run(50);
    let workMs = 0;
    const slowly = async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        await sleep(a.runtime, chunkMs);
        workMs += chunkMs;
        yield chunk;
      }
    };
    const machine = new ListMachine();
    const restore = machine.restore.bind(machine);
    machine.restore = (chunks) => restore(slowly(chunks));
    const begunMs = triad.world.nowMs;
    await triad.boot(a, machine);
    await triad.until(() => machine.restores === 1);
    return workMs / (triad.world.nowMs - begunMs);
  }

  it('is restored with pauses by a follower', async () => {
    expect(await workShare(3, [])).toBeLessThan(0.5);
  });

  it('is restored without pauses by a leader, and by a server that knows none', async () => {
    expect(await workShare(1, [])).toBeCloseTo(1);
    expect(await workShare(3, ['b', 'c'])).toBeCloseTo(1);
  });
});
