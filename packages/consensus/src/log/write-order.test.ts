import type { LogStore } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { meta, saveSnapshot } from './testing/stored-log.ts';
import { StrictMachine, segmentFillBytes, writeOf } from './testing/strict-machine.ts';

const largeBytes = 9_000;

/** Not `expect().rejects`, which Vitest would wait for although a power cut has ended the call. */
async function refused(call: Promise<unknown>): Promise<void> {
  expect(await Promise.allSettled([call])).toMatchObject([{ reason: { retryable: true } }]);
}

/** Work on a store that has acknowledged entries 1 and 2, and has prepared its second segment. */
type Scenario = (context: {
  readonly machine: StrictMachine;
  readonly store: LogStore;
  /** Writes an entry, and remembers that it was acknowledged. */
  readonly write: (store: LogStore, index: number, dataBytes?: number) => Promise<void>;
}) => Promise<void>;

const scenarios: Record<string, Scenario> = {
  'writes that need new and larger segments': async ({ store, write }) => {
    await write(store, 3, largeBytes);
    await write(store, 4, segmentFillBytes);
  },
  'a write after a failed sync': async ({ machine, store, write }) => {
    machine.failNext('sync', /1\.seg$/, 'ENOSPC');
    await refused(write(store, 3));
    await write(store, 3);
  },
  'a write after a failed sync of a new segment': async ({ machine, store, write }) => {
    machine.failNext('sync', /2\.seg$/, 'ENOSPC');
    await refused(write(store, 3, segmentFillBytes));
    await write(store, 3);
  },
  'a restart after a kill': async ({ machine }) => {
    machine.disk.crash({ lose: 'nothing' });
    await machine.makeStore().open();
  },
  'a restart after a failed sync of an enlarged segment': async ({ machine, store, write }) => {
    machine.failNext('sync', /2\.seg$/, 'ENOSPC');
    await refused(write(store, 3, largeBytes));
    await store.close();
    await store.open();
    await write(store, 3, segmentFillBytes);
  },
  'a write after a reset that could not remove the old segments': async ({ machine, store, write }) => {
    await saveSnapshot(store, 9);
    machine.failNext('remove', /1\.seg$/, 'EBUSY');
    await refused(store.resetTo(meta(9)));
    await write(store, 10);
  },
};

/** Cuts the power after `calls` disk calls, and checks what is left. Returns whether the scenario had ended. */
async function survivesPowerCut(scenario: Scenario, calls: number, lossChance: number): Promise<boolean> {
  const machine = new StrictMachine(calls);
  const store = await machine.storeWith(segmentFillBytes, 8);
  let acknowledged = 2;
  const write = async (to: LogStore, index: number, dataBytes?: number): Promise<void> => {
    await to.write(writeOf(index, dataBytes));
    acknowledged = index;
  };
  const { isDone } = await machine.runNewestFirst(() => scenario({ machine, store, write }), calls);
  const random = seededRandom(calls);
  machine.disk.crash({ lose: () => random.chance(lossChance) });
  const { damage, vote, snapshot, entries } = await machine.makeStore().open();
  const kept = Math.min(vote.term, entries.at(-1)?.index ?? snapshot?.index ?? 0);
  expect({ damage, lost: Math.max(0, acknowledged - kept), misuses: machine.misuses }, `after ${calls} calls`).toEqual({
    damage: undefined,
    lost: 0,
    misuses: [],
  });
  return isDone;
}

describe('on a disk that answers the newest call first', () => {
  it.for(Object.entries(scenarios))(
    'a power cut at any call of %s loses nothing acknowledged',
    async ([, scenario]) => {
      for (const lossChance of [1, 0.5]) {
        let calls = 0;
        while (!(await survivesPowerCut(scenario, calls, lossChance))) calls++;
        expect(calls).toBeGreaterThan(5);
      }
    },
  );

  const otherWork: Record<string, Scenario> = {
    'snapshots, compaction and records': async ({ store, write }) => {
      await write(store, 3, segmentFillBytes);
      await store.saveOwner(Uint8Array.of(1));
      await saveSnapshot(store, 2);
      await store.compact(2);
      await saveSnapshot(store, 9);
      await store.resetTo(meta(9));
      for await (const chunk of (await store.readSnapshot())?.chunks ?? []) expect(chunk).toEqual(Uint8Array.of(9));
      await store.readSnapshot();
      store.noteCommit?.(9);
      await store.close();
      await store.open();
    },
    'a wipe': async ({ store, write }) => {
      await write(store, 3, segmentFillBytes);
      await store.wipe();
    },
    'a failed preparation': async ({ machine, store, write }) => {
      machine.failNext('sync', /^log-next/, 'ENOSPC');
      await write(store, 3, segmentFillBytes);
      await write(store, 4, segmentFillBytes);
    },
    'a failed opening': async ({ machine, store }) => {
      await store.close();
      machine.failNext('open', /1\.seg$/, 'EMFILE');
      await refused(store.open());
    },
  };
  const { 'a restart after a kill': _kill, ...inOneProcess } = scenarios;

  it.for(Object.entries({ ...inOneProcess, ...otherWork }))(
    'closing after %s leaves no pending call, open file or lock',
    async ([, scenario]) => {
      const machine = new StrictMachine();
      const store = await machine.storeWith(segmentFillBytes, 8);
      const { callsLeft } = await machine.runNewestFirst(async () => {
        await scenario({ machine, store, write: (to, index, dataBytes) => to.write(writeOf(index, dataBytes)) });
        await store.close();
      });
      const { disk, misuses } = machine;
      const locks = disk.names().filter((name) => name.startsWith('lock.'));
      expect({ callsLeft, handles: disk.handles, locks, misuses }).toEqual({
        callsLeft: 0,
        handles: 0,
        locks: [],
        misuses: [],
      });
    },
  );
});
