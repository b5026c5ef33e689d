import { LicError, type LogStore, type Runtime, type SnapshotMeta, silentLogger } from '@lic/interfaces';
import { snapshotAgeMsMax } from '@lic/replication/internal';
import { sleep } from '@lic/runtime/internal/async';
import { dayMs } from '@lic/runtime/internal/durations';
import { createMemoryLogStore, createVirtualWorld, MemoryDisk } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { harnessLog } from '../harness/harness-entries.ts';
import { Snapshotting, type SnapshottingParts } from './snapshotting.ts';

const commandBytes = 1_000;
const metaAt = (index: number): SnapshotMeta => ({ index, term: 1, config: new Uint8Array(0) });

type Options = Partial<
  Pick<SnapshottingParts<undefined>, 'phase' | 'keepEntries' | 'snapshotBytes' | 'lowestSent' | 'onDue'>
>;

const ofSize = (bytes: number) =>
  async function* (): AsyncGenerator<Uint8Array> {
    yield new Uint8Array(bytes);
  };

/** Snapshotting of a state machine whose snapshots are these chunks, and the indexes of the saved snapshots. */
async function setUp(snapshot: (runtime: Runtime) => AsyncIterable<Uint8Array>, options: Options = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const disk = new MemoryDisk();
  const store = createMemoryLogStore(disk, { runtime });
  const opening = store.open();
  await world.run({ forMs: 10 });
  await opening;
  const saved: number[] = [];
  const compacted: number[] = [];
  const warnings: string[] = [];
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
    logger: { ...silentLogger, warn: (text) => warnings.push(text) },
    snapshotEntries: 100,
    snapshotBytes: Number.POSITIVE_INFINITY,
    keepEntries: 0,
    phase: 0,
    metaAt,
    lowestSent: () => Number.POSITIVE_INFINITY,
    onDue: () => {},
    onSaved: ({ index }) => saved.push(index),
    onCompact: (through) => compacted.push(through),
    ...options,
  });
  /** The state machine has reached `index`, with commands of this size since the last call. */
  const reach = async (index: number, bytes = 0): Promise<void> => {
    snapshotting.count(new Uint8Array(bytes));
    snapshotting.maybe(index);
    await world.run({ forMs: 1 });
  };
  return { world, disk, store, snapshotting, reach, saved, compacted, warnings };
}

/** Applies entries in batches of 25. Returns the indexes at which a state machine of that size was saved. */
async function savedAt(
  machineBytes: number,
  entries: number,
  { phase = 0, isRestored = false } = {},
): Promise<readonly number[]> {
  const { snapshotting, reach, saved } = await setUp(ofSize(machineBytes), { phase, keepEntries: entries });
  if (isRestored) snapshotting.restored(0, machineBytes);
  for (let index = 25; index <= entries; index += 25) await reach(index, 25 * commandBytes);
  return saved;
}

it('takes a snapshot after the configured number of entries', async () => {
  expect(await savedAt(1_000_000, 450)).toEqual([100, 200, 300, 400]);
});

it('takes them at other times than the other servers', async () => {
  expect(await savedAt(1_000_000, 250, { phase: 1 / 4 })).toEqual([25, 125, 225]);
});

it('takes one after the configured size of commands', async () => {
  const { reach, saved } = await setUp(ofSize(1), { snapshotBytes: 3 * commandBytes });
  for (let index = 1; index <= 7; index++) await reach(index, commandBytes);
  expect(saved).toEqual([3, 6]);
});

it('takes none of a state that was just restored', async () => {
  const { snapshotting, reach, saved } = await setUp(ofSize(1), { snapshotBytes: commandBytes });
  snapshotting.restored(250, 1);
  await reach(250, commandBytes);
  await reach(251);
  expect(saved).toEqual([251]);
});

it('takes one at a time', async () => {
  const { disk, reach, saved } = await setUp(ofSize(1));
  const endStall = disk.stall();
  for (const index of [100, 200]) await reach(index);
  endStall();
  for (const index of [200, 201]) await reach(index);
  expect(saved).toEqual([100, 201]);
});

it('takes a large one only once the log has grown by a quarter of it', async () => {
  expect(await savedAt(1_200_000, 1_000)).toEqual([100, 400, 700, 1_000]);
});

it('staggers large snapshots among servers that started from the same one', async () => {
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

describe('the log', () => {
  it.each([
    ['through the snapshot', {}, 1_000],
    ['except for the entries that followers may need', { keepEntries: 30 }, 970],
    ['only through a snapshot that is being sent', { lowestSent: () => 500 }, 500],
    ['despite a transfer once it has grown for eight intervals', { lowestSent: () => 100 }, 200],
  ])('is compacted %s', async (_, options, through) => {
    const { world, disk, store, reach, compacted } = await setUp(ofSize(1), options);
    const entries = harnessLog(Array.from({ length: 1_000 }, () => 1));
    await Promise.all([store.write({ entries }), world.run()]);
    await reach(1_000);
    expect([compacted, disk.image.base.index]).toEqual([[through], through]);
  });

  it('is not compacted while all its entries are to be kept', async () => {
    const { reach, saved, compacted } = await setUp(ofSize(1), { keepEntries: 100 });
    await reach(100);
    expect([saved, compacted]).toEqual([[100], []]);
  });

  it('is compacted only once the snapshot is on disk', async () => {
    const { disk, reach, compacted } = await setUp(ofSize(1));
    const endStall = disk.stall();
    await reach(100);
    expect(compacted).toEqual([]);
    endStall();
    await reach(101);
    expect(compacted).toEqual([100]);
  });

  it('keeps growing, with a warning, until a snapshot can be saved again', async () => {
    const { disk, reach, saved, compacted, warnings } = await setUp(ofSize(1));
    disk.failNext('STORE_FULL');
    await reach(100);
    expect([saved, compacted, warnings.length]).toEqual([[], [], 1]);
    await reach(200);
    expect([saved, compacted]).toEqual([[200], [200]]);
  });

  it('that cannot be compacted causes a warning', async () => {
    const { store, reach, warnings } = await setUp(ofSize(1));
    store.compact = () => Promise.reject(new LicError('STORE_BLOCKED', 'EMFILE'));
    await reach(100);
    expect(warnings.length).toBe(1);
  });
});

it.each<[string, (store: LogStore) => Promise<void>]>([
  ['a newer one has come from the leader', (store) => store.saveSnapshot(metaAt(500), ofSize(1)())],
  ['the store is closed', (store) => store.close()],
])('drops a snapshot without a warning if %s', async (_, act) => {
  const { world, store, reach, saved, compacted, warnings } = await setUp(ofSize(1));
  await Promise.all([act(store), reach(100)]);
  await world.run();
  expect([saved, compacted, warnings]).toEqual([[], [], []]);
});

describe('the daily snapshot', () => {
  async function idleAt(index: number, snapshot = ofSize(10)) {
    const site: Awaited<ReturnType<typeof setUp>> = await setUp(snapshot, {
      onDue: () => site.snapshotting.maybe(index),
    });
    return site;
  }

  it('follows a single command, and is not repeated by an idle server', async () => {
    const { world, reach, saved } = await idleAt(3);
    await world.run({ forMs: 2 * dayMs });
    await reach(3);
    await world.run({ forMs: snapshotAgeMsMax - 10 });
    expect(saved).toEqual([]);
    await world.run({ forMs: 20 });
    expect(saved).toEqual([3]);
    await world.run({ forMs: 3 * dayMs });
    expect(saved).toEqual([3]);
  });

  it('is retried within the day after a failure', async () => {
    let attempts = 0;
    const { world, reach, saved } = await idleAt(3, async function* () {
      if (++attempts === 1) throw new Error('The usage record is behind.');
      yield new Uint8Array(10);
    });
    await reach(3);
    await world.run({ forMs: dayMs });
    expect([attempts, saved]).toEqual([2, [3]]);
  });
});
