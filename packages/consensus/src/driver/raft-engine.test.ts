import { silentLogger } from '@lic/interfaces';
import { MemoryPeerHub } from '@lic/replication';
import { createMemoryLogStore, createVirtualWorld, ListMachine, MemoryDisk } from '@lic/testkit';
import { expect, it } from 'vitest';
import { timing } from '../testing/test-triad.ts';
import { withDefaults } from './options.ts';
import { RaftEngine } from './raft-engine.ts';

const self = { id: 'a', incarnation: 'a-1' };

/** The engine of a single server that leads, and the indexes at which it has appended commands. */
async function leading() {
  const world = createVirtualWorld({ seed: 'engine' });
  const store = createMemoryLogStore(new MemoryDisk());
  const context = {
    runtime: world.runtime('a'),
    logger: silentLogger,
    network: new MemoryPeerHub().join('a'),
    store,
    contents: await store.open(),
    self,
    formation: { instance: 'test', members: [self] },
    timing,
    rankOf: () => 1,
  };
  const machine = new ListMachine();
  const appendedAt: number[] = [];
  const ignore = (): void => {};
  const engine = new RaftEngine(context, machine, withDefaults({}), {
    onSent: (index) => appendedAt.push(index),
    onApplied: ignore,
    onReads: ignore,
    onTransferFailed: ignore,
    onChange: ignore,
  });
  await world.run({ forMs: 10 });
  return { world, engine, machine, appendedAt };
}

it.each<[string, (engine: RaftEngine<string>) => unknown]>([
  ['suspended', (engine) => engine.suspend('wait')],
  ['fenced', (engine) => engine.fence('wrong')],
  ['stopped', (engine) => engine.stop()],
])('a leader that was %s refuses commands, reads and new members, and applies nothing', async (_, end) => {
  const { world, engine, machine, appendedAt } = await leading();
  expect(engine.append(Buffer.from('prepared'))).toBe(true);
  machine.prepare = () => new Promise((resolve) => void world.schedule(20, resolve));
  await world.run({ forMs: 10 });
  expect(engine.progress()).toMatchObject({ commitIndex: 2, appliedIndex: 1 });
  await end(engine);
  expect(engine.append(Buffer.from('late'))).toBe(false);
  expect(engine.read()).toBe(0);
  expect(engine.changeMembers([{ ...self, voter: true }])).toBe('this server is not in control');
  await world.run({ forMs: 200 });
  expect([appendedAt, machine.list]).toEqual([[2], []]);
});

it('a fenced server keeps showing the first reason', async () => {
  const { engine } = await leading();
  engine.fence('the cause');
  engine.fence('a consequence');
  expect([engine.state, engine.trouble]).toEqual(['fenced', 'the cause']);
});
