import { type Runtime, type SnapshotMeta, silentLogger } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createMemoryLogStore, createVirtualWorld, MemoryDisk } from '@lic/testkit';
import { expect, it } from 'vitest';
import { Snapshotting } from './snapshotting.ts';

const commandBytes = 1_000;

interface Options {
  readonly phase?: number;
  readonly keepEntries?: number;
}

/** Snapshotting of a state machine whose snapshots are these chunks, and the indexes of the saved snapshots. */
async function setUp(
  snapshot: (runtime: Runtime) => AsyncIterable<Uint8Array>,
  { phase = 0, keepEntries = 0 }: Options = {},
) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const store = createMemoryLogStore(new MemoryDisk(), { runtime });
  const opening = store.open();
  await world.run({ forMs: 10 });
  await opening;
  const saved: number[] = [];
  const snapshotting = new Snapshotting({
    machine: {
      prepare: () => undefined,
      apply: () => undefined,
      snapshot: () => snapshot(runtime),
      restore: () => Promise.resolve(),
      hash: () => '',
    },
    store,
    runtime,
    logger: silentLogger,
    snapshotEntries: 100,
    snapshotBytes: Number.POSITIVE_INFINITY,
    keepEntries,
    phase,
    metaAt: (index): SnapshotMeta => ({ index, term: 1, config: new Uint8Array(0) }),
    lowestSent: () => Number.POSITIVE_INFINITY,
    onSaved: ({ index }) => saved.push(index),
    onCompact: () => {},
  });
  return { world, snapshotting, saved };
}

/** Applies entries one by one. Returns the indexes at which a state machine of that size was saved. */
async function savedAt(
  machineBytes: number,
  entries: number,
  { phase = 0, isRestored = false } = {},
): Promise<readonly number[]> {
  const whole = async function* (): AsyncGenerator<Uint8Array> {
    yield new Uint8Array(machineBytes);
  };
  const { world, snapshotting, saved } = await setUp(whole, { phase, keepEntries: entries });
  if (isRestored) snapshotting.restored(0, machineBytes);
  for (let index = 1; index <= entries; index++) {
    snapshotting.count(commandBytes);
    snapshotting.maybe(index);
    await world.run({ forMs: 1 });
  }
  return saved;
}

it('takes a snapshot after the configured number of entries', async () => {
  expect(await savedAt(1_000_000, 450)).toEqual([100, 200, 300, 400]);
});

it('takes them at other times than the other servers', async () => {
  expect(await savedAt(1_000_000, 250, { phase: 1 / 4 })).toEqual([25, 125, 225]);
});

it('takes a large one only once the log has grown by a quarter of it', { tags: 'slow' }, async () => {
  expect(await savedAt(1_200_000, 1_000)).toEqual([100, 400, 700, 1_000]);
});

it('staggers large snapshots among servers that started from the same one', { tags: 'slow' }, async () => {
  const saved = [0, 1 / 3, 2 / 3].map((phase) => savedAt(1_200_000, 1_000, { phase, isRestored: true }));
  expect(await Promise.all(saved)).toEqual([
    [300, 600, 900],
    [400, 700, 1_000],
    [500, 800],
  ]);
});

it('leaves half of the time to commands, until the server stops', async () => {
  const slow = async function* (runtime: Runtime): AsyncGenerator<Uint8Array> {
    for (let chunk = 0; chunk < 10; chunk++) {
      await sleep(runtime, 100);
      yield new Uint8Array(1);
    }
  };
  const { world, snapshotting, saved } = await setUp(slow);
  snapshotting.maybe(100);
  await world.run({ forMs: 1_900 });
  expect(saved).toEqual([]);
  await world.run({ forMs: 200 });
  expect(saved).toEqual([100]);

  snapshotting.stop();
  snapshotting.maybe(200);
  await world.run({ forMs: 1_100 });
  expect(saved).toEqual([100, 200]);
});
