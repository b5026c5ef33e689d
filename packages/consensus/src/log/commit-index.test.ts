import { setImmediate } from 'node:timers/promises';
import type { LogEntry } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { fileLogStore } from './file-log-store.ts';
import { SimulatedMachine } from './testing/simulated-machine.ts';

const entry = (index: number, term = 1): LogEntry => ({ index, term, kind: 'command', data: Uint8Array.of(index) });
const meta = (index: number) => ({ index, term: 1, config: new Uint8Array(0) });
const noChunks = async function* (): AsyncGenerator<Uint8Array> {};

/** A store with three entries, each of which was committed after it was written. */
async function withThreeCommits() {
  const machine = new SimulatedMachine();
  const store = machine.makeStore();
  await store.open();
  for (const index of [1, 2, 3]) {
    await store.write({ entries: [entry(index)] });
    store.noteCommit?.(index);
  }
  // The simulated disk needs only microtasks for the seal.
  await setImmediate();
  return { machine, store };
}

describe('the commit index', () => {
  it('survives a kill, and then also a power cut', async () => {
    const { machine } = await withThreeCommits();
    machine.kill();
    expect(await machine.makeStore().open()).toMatchObject({ commitIndex: 3 });
    machine.cutPower();
    expect(await machine.makeStore().open()).toMatchObject({ commitIndex: 3 });
  });

  it('costs no sync, so a power cut leaves that of the last batch', async () => {
    const { machine } = await withThreeCommits();
    machine.cutPower();
    expect(await machine.makeStore().open()).toMatchObject({ commitIndex: 2 });
  });

  it('is durable after the store was closed', async () => {
    const { machine, store } = await withThreeCommits();
    await store.close();
    machine.cutPower();
    expect(await machine.makeStore().open()).toMatchObject({ commitIndex: 3 });
  });
});

describe('the history', () => {
  it('is saved with a snapshot, and removed by a wipe', async () => {
    const { machine, store } = await withThreeCommits();
    await store.saveSnapshot(meta(2), noChunks(), Uint8Array.of(7));
    await store.saveSnapshot(meta(3), noChunks());
    machine.cutPower();
    const next = machine.makeStore();
    expect(await next.open()).toMatchObject({ history: Uint8Array.of(7) });
    await next.wipe();
    await next.close();
    expect(Object.keys(await machine.makeStore().open())).toEqual(['vote', 'snapshot', 'entries', 'damage']);
  });

  it('is left out if it is damaged, and the store stays usable', async () => {
    const { machine, store } = await withThreeCommits();
    await store.saveSnapshot(meta(2), noChunks(), Uint8Array.of(7));
    await store.close();
    machine.disk.flip('history.rec', 20);
    const { history, damage } = await machine.makeStore().open();
    expect({ history, damage }).toEqual({ history: undefined, damage: undefined });
  });
});

it('a copy survives a wipe and a power cut, and opens as the store did', async () => {
  const { machine, store } = await withThreeCommits();
  await store.saveSnapshot(meta(2), noChunks(), Uint8Array.of(7));
  await store.saveOwner(Uint8Array.of(9));
  const directory = (await store.keepCopy?.('aside')) ?? '';
  await store.wipe();
  machine.cutPower();
  const copy = fileLogStore({ directory, fileSystem: machine.disk.fileSystem(), process: machine.disk.process() });
  expect(await copy.open()).toMatchObject({
    entries: [{ index: 1 }, { index: 2 }, { index: 3 }],
    snapshot: { index: 2 },
    commitIndex: 3,
    history: Uint8Array.of(7),
    damage: undefined,
  });
  expect([directory, await copy.readOwner()]).toEqual(['/store-aside', Uint8Array.of(9)]);
});
