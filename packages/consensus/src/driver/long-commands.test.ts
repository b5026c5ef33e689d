import { describe, expect, it } from 'vitest';
import { type TestServer, TestTriad } from '../testing/test-triad.ts';

/** Makes the commands that need preparing block a server's event loop. */
function slowDown({ machine, runtime }: TestServer, forMs: number): void {
  const apply = machine.apply.bind(machine);
  machine.apply = (index, command) => {
    if (Buffer.from(command).includes('slow:')) runtime.work(forMs);
    return apply(index, command);
  };
}

async function startSlow(leaderMs: number, followersMs: number): Promise<readonly [TestTriad, TestServer]> {
  const triad = await TestTriad.start(`${leaderMs} and ${followersMs}`);
  const leader = await triad.decided();
  await triad.run(250);
  for (const server of triad.servers) slowDown(server, server === leader ? leaderMs : followersMs);
  return [triad, leader];
}

describe('a command that blocks the servers for longer than an election timeout', () => {
  it.each([
    [800, 800],
    [1_600, 400],
    [400, 1_600],
    [10_000, 5_000],
    [5_000, 10_000],
  ])('causes no election if the leader needs %i ms and the followers %i ms', async (leaderMs, followersMs) => {
    const [triad, leader] = await startSlow(leaderMs, followersMs);
    await triad.settled(leader.consensus.propose(Buffer.from('slow:reload')));
    await triad.run(leaderMs + followersMs + 2_000);
    expect(leader.events).toEqual(['gained 1']);
    expect(triad.servers.map(({ machine }) => machine.list)).toEqual(Array(3).fill(['slow:reload']));
    expect(triad.servers.map(({ consensus }) => consensus.status().term)).toEqual([1, 1, 1]);
  });

  it('causes no election while later appends are in flight, and no follower counts as lost', async () => {
    const [triad, leader] = await startSlow(2_000, 2_100);
    const reload = leader.consensus.propose(Buffer.from('slow:reload'));
    await triad.run(1.5);
    const next = leader.consensus.propose(Buffer.from('next'));
    await triad.settled(reload);
    expect(leader.consensus.status().peers.map(({ active }) => active)).toEqual([true, true]);
    await triad.settled(next);
    await triad.run(2_000);
    expect(leader.events).toEqual(['gained 1']);
  });

  it.each([
    ['killed', 100],
    ['frozen', 3_500],
  ])('delays the replacement of a leader that is %s afterwards by less than %i ms', async (how, withinMs) => {
    const [triad, leader] = await startSlow(2_000, 2_000);
    await triad.settled(leader.consensus.propose(Buffer.from('slow:reload')));
    await triad.run(2_200);
    if (how === 'killed') triad.kill(leader);
    else leader.runtime.pause();
    await triad.until(() => triad.server('b').events.includes('gained 2'), withinMs);
  });
});
