import { LicError, type Runtime } from '@lic/interfaces';
import { ListMachine, MemoryDisk } from '@lic/testkit';
import { AnswerDelay, delayedLogStore } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { SnapshotRestorer } from './snapshot-restorer.ts';

/** Its timers fire at once. */
const runtime: Runtime = {
  now: () => 0,
  monotonic: () => 0,
  setTimer: (_, callback) => {
    queueMicrotask(callback);
    return { cancel: () => {} };
  },
  random: (count) => new Uint8Array(count),
};

it('a snapshot that can not be read for now is restored once it can be', async () => {
  const store = delayedLogStore(new MemoryDisk(), AnswerDelay.withoutWorld(onTestFinished));
  await store.open();
  await store.saveSnapshot({ index: 2, term: 1, config: new Uint8Array(0) }, new ListMachine().snapshot());
  const read = store.readSnapshot.bind(store);
  let failures = 2;
  store.readSnapshot = () =>
    failures-- > 0 ? Promise.reject(new LicError('STORE_BLOCKED', 'EMFILE', { retryable: true })) : read();
  const told: string[] = [];
  const machine = new ListMachine();
  const restorer = new SnapshotRestorer({
    machine,
    store,
    runtime,
    isFollower: () => false,
    onWaiting: (why) => told.push(`waits: ${why}`),
    onRestored: (index) => told.push(`restored ${index}`),
  });
  expect(await restorer.restore()).toBe(2);
  expect(machine.restores).toBe(1);
  expect(told).toEqual(['waits: EMFILE', 'waits: EMFILE', 'waits: null', 'restored 2']);
});
