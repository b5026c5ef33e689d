import type { PeerId } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { type TestServer, TestTriad, type TestTriadOptions } from '../testing/test-triad.ts';
import { isReportFrame } from './history-report.ts';

/** A triad that is down, and a function that restores the disks of b and c to their state after one command. */
async function copied(seed: string, options: TestTriadOptions = {}) {
  const triad = await TestTriad.start(seed, { witnessWaitMs: 300, keepEntries: 0, ...options });
  const [a, b, c] = triad.servers as [TestServer, TestServer, TestServer];
  await triad.propose(await triad.decided(), 'shared');
  await triad.run(200);
  const copies = [b, c].map((server) => ({ server, copy: server.disk.clone() }));
  const killAll = (): void => {
    for (const server of triad.servers) if (server.isUp) triad.kill(server);
  };
  const rollBack = (): void => {
    killAll();
    for (const { server, copy } of copies) server.disk.rollback(copy);
  };
  const boot = async (...servers: TestServer[]): Promise<void> => {
    for (const server of servers) await triad.boot(server);
  };
  return { triad, a, b, c, killAll, rollBack, boot };
}

/** The commands in a server's log, applied or not. */
function commandsOf({ machine, consensus }: TestServer): string[] {
  return [
    ...machine.list,
    ...(consensus.unappliedCommands?.() ?? []).map((command) => Buffer.from(command).toString()),
  ];
}

function cutOff(triad: TestTriad, from: PeerId, to: PeerId): () => void {
  triad.hub.silence(from, to);
  return () => triad.hub.unsilence(from, to);
}

/** From now on, these servers neither send nor read reports, like 0.4.0. */
function withoutReports(triad: TestTriad): void {
  const join = triad.hub.join.bind(triad.hub);
  triad.hub.join = (id) => {
    const network = join(id);
    const channel: typeof network.channel = (name) => ({
      onLink: (listener) =>
        network.channel(name).onLink((link) => {
          const send = link.send.bind(link);
          link.send = (frame) => isReportFrame(frame) || send(frame);
          listener(link);
        }),
    });
    return { ...network, channel };
  };
}

describe('after two disks were restored from older copies', () => {
  it('the longest log is elected, although nobody knew that its last entry was committed', async () => {
    const { triad, a, b, c, rollBack, boot } = await copied('unknown commit');
    await triad.settled(a.consensus.transferControl('b'));
    await triad.decided();
    const heals = [cutOff(triad, 'a', 'b'), cutOff(triad, 'c', 'b')];
    b.consensus.propose(Buffer.from('last')).catch(() => {});
    await triad.run(50);
    rollBack();
    for (const heal of heals) heal();
    a.disk.image.commitIndex = 0;
    await boot(a);
    a.consensus.setElectable(false);
    await boot(b, c);
    await triad.until(() => triad.servers.every(({ machine }) => machine.list.includes('last')));
  });

  it('an uncommitted tail is replaced, although the leader has entries of the same index and term', async () => {
    const { triad, a, b, c, killAll, rollBack, boot } = await copied('equal tail');
    killAll();
    await boot(a, b, c);
    await triad.propose(await triad.decided(), 'lost');
    rollBack();
    a.disk.image.commitIndex = 2;
    await boot(b, c);
    await triad.propose(await triad.decided(), 'kept');
    expect(triad.leader?.consensus.status()).toMatchObject({ term: 2, lastIndex: 4 });
    expect(a.disk.image.entries.at(-1)).toMatchObject({ term: 2, index: 4 });
    await boot(a);
    await triad.run(1_000);
    expect(a.machine.list).toEqual(['shared', 'kept']);
  });

  it.each([
    ['entries', {}, 1],
    ['entries below its commit index', {}, 0],
    ['a snapshot', { snapshotEntries: 2 }, 0],
  ])(
    'a server keeps its commands when a leader without reports sends %s',
    { tags: 'slow' },
    async (_, options, more) => {
      const { triad, a, b, c, rollBack, boot } = await copied('released leader', options);
      for (const text of ['one', 'two', 'three']) await triad.propose(a, text);
      await triad.run(200);
      rollBack();
      withoutReports(triad);
      await boot(b, c);
      const leader = await triad.decided();
      for (let count = 0; count < 1 + 5 * more; count++) await triad.propose(leader, 'other');
      await boot(a);
      await triad.run(5_000);
      expect(commandsOf(a)).toEqual(['shared', 'one', 'two', 'three']);
      expect(a.consensus.status()).toMatchObject({
        state: 'fenced',
        histories: [{ id: leader.id, relation: 'other' }],
        localLog: { refusedLeader: leader.id },
      });
    },
  );

  it.each([
    ['sends reports', (): void => {}],
    ['sends no reports', withoutReports],
  ])(
    'a server whose snapshot has no history is no standby of a leader that lacks its entries and %s',
    { tags: 'slow' },
    async (_, change) => {
      const { triad, a, b, c, rollBack, boot } = await copied('no history', { snapshotEntries: 8 });
      const texts = Array.from({ length: 20 }, (_, at) => `command ${at}`);
      for (const text of texts) await triad.propose(a, text);
      await triad.run(200);
      rollBack();
      a.disk.image.history = undefined;
      change(triad);
      await boot(b, c);
      const leader = await triad.decided();
      await boot(a);
      await triad.run(5_000);
      const refusing = { state: 'fenced', localLog: { refusedLeader: leader.id } };
      expect(a.consensus.status()).toMatchObject(refusing);
      expect(leader.consensus.status().peers.filter(({ hasMatchedTerm }) => !hasMatchedTerm)).toMatchObject([
        { id: 'a' },
      ]);

      // The leader's log outgrows that of the third server, and is compacted.
      for (let count = 0; count < 40; count++) await triad.propose(leader, 'other');
      await triad.run(5_000);
      expect(a.consensus.status()).toMatchObject(refusing);
      expect(commandsOf(a)).toEqual(['shared', ...texts]);

      for (const server of [b, c]) triad.kill(server);
      await triad.run(100);
      expect(a.consensus.status()).toMatchObject({ state: 'isolated', trouble: null });
    },
  );

  it('a leader that was resumed with its memory is recognized by the data of an entry', async () => {
    const { triad, a, b, c, killAll, rollBack } = await copied('same run');
    const bootWithSameRun = async (...servers: TestServer[]): Promise<void> => {
      const runtime = triad.world.runtime.bind(triad.world);
      triad.world.runtime = (name) =>
        Object.assign(runtime(name), { random: (count: number) => new Uint8Array(count) });
      for (const server of servers) await triad.boot(server);
    };
    killAll();
    await bootWithSameRun(a, b, c);
    await triad.propose(await triad.decided(), 'one');
    await triad.run(200);
    rollBack();
    await bootWithSameRun(b, c);
    const leader = await triad.decided();
    for (const text of ['other', 'more']) await triad.propose(leader, text);
    await triad.run(200);
    await bootWithSameRun(a);
    await triad.run(5_000);
    expect(commandsOf(a)).toEqual(['shared', 'one']);
    expect([a.consensus.status().state, triad.leader?.id]).toEqual(['fenced', leader.id]);
  });
});
