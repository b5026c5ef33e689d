import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { createRaftCore } from '../core/core.ts';
import { initialState } from '../core/initial-state.ts';
import type { Ready } from '../core/inputs.ts';
import { timing } from '../testing/test-triad.ts';
import { ReadyLoop } from './ready-loop.ts';

/** The loop of an idle single server that leads. Its disk and its state machine answer immediately. */
async function leading() {
  const world = createVirtualWorld({ seed: 'ready loop' });
  const self = { id: 'a', incarnation: 'a-1' };
  const config = { self, timing, witnessWaitMs: 0 };
  const start = { vote: { term: 0, votedFor: null }, entries: [], members: [self], now: 0, seed: 1, position: 0 };
  const core = createRaftCore(config, initialState(config, start));
  const performed: Ready[] = [];
  const errors: unknown[] = [];
  const hooks = { onReady: (_: Ready): void => {} };
  const loop = new ReadyLoop(core, world.runtime('a'), {
    perform: (ready) => {
      hooks.onReady(ready);
      performed.push(ready);
      if (ready.write !== null) loop.step({ kind: 'stored', id: ready.write.id });
      for (const { index } of ready.committed) loop.step({ kind: 'applied', index });
      return false;
    },
    onWake: () => {},
    onError: (error) => {
      errors.push(error);
      loop.stop();
    },
  });
  loop.schedule();
  await world.run({ forMs: 10 });
  performed.length = 0;
  const propose = (): number => loop.ask('propose', () => core.propose(new Uint8Array(1)), 0);
  const written = (): number[][] =>
    performed.flatMap(({ write }) => (write === null ? [] : [write.entries.map(({ index }) => index)]));
  return { world, core, loop, performed, errors, hooks, propose, written };
}

describe('the loop', () => {
  it('carries out the inputs of one event-loop iteration, and all that follows from them, in the next one', async () => {
    const { world, core, propose, written } = await leading();
    expect([propose(), propose(), propose()]).toEqual([2, 3, 4]);
    expect(written()).toEqual([]);
    const { events } = world;
    await world.run({ forMs: 10 });
    expect(written()).toEqual([[2, 3, 4]]);
    expect(core.state.applied).toBe(4);
    expect(world.events - events).toBe(1);
  });

  it('flushes immediately on request, but never while it carries out earlier work', async () => {
    const { loop, performed, hooks, propose, written } = await leading();
    hooks.onReady = ({ committed }) => {
      if (committed[0]?.index !== 2) return;
      propose();
      loop.flushNow();
    };
    propose();
    loop.flushNow();
    expect(written()).toEqual([[2], [3]]);
    expect(performed.flatMap(({ committed }) => committed.map(({ index }) => index))).toEqual([2, 3]);
  });

  it('reports an error in carrying out the work, and does not continue with what that work has caused', async () => {
    const { world, errors, hooks, propose, written } = await leading();
    const error = new Error('broken');
    hooks.onReady = () => {
      propose();
      throw error;
    };
    propose();
    await world.run({ forMs: 500 });
    expect([errors, written()]).toEqual([[error], []]);
  });

  it('reports an error in a call, names the call among its inputs, and gives the fallback answer', async () => {
    const { loop, errors } = await leading();
    const error = new Error('broken');
    const fail = (): string => {
      throw error;
    };
    expect(loop.ask('changeMembers', fail, 'refused')).toBe('refused');
    expect(errors).toEqual([error]);
    expect(loop.inputs.at(-1)).toBe('10 ms, changeMembers');
  });
});

describe('a stopped loop', () => {
  it('accepts no proposal, read or input, and leaves no timer', async () => {
    const { world, core, loop, propose } = await leading();
    loop.stop();
    const { events } = world;
    const before = structuredClone(core.state);
    expect([propose(), loop.read()]).toEqual([0, 0]);
    loop.step({ kind: 'mute', reason: 'suspended' });
    await world.run({ forMs: 500 });
    expect(core.state).toEqual(before);
    expect(world.events).toBe(events);
  });

  it('drops the work that was scheduled', async () => {
    const { world, loop, performed, propose } = await leading();
    propose();
    loop.stop();
    await world.run({ forMs: 500 });
    expect(performed).toEqual([]);
  });

  it('drops the work that follows from the flush in which it was stopped, and leaves no timer', async () => {
    const { world, loop, hooks, propose, written } = await leading();
    hooks.onReady = () => {
      propose();
      loop.stop();
    };
    loop.flushNow();
    const { events } = world;
    await world.run({ forMs: 500 });
    expect([written(), world.events]).toEqual([[], events]);
  });
});
