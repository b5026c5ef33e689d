import type { DiskCall } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { SimulatedMachine } from './testing/simulated-machine.ts';

const chunkBytes = 48 * 1_024;
const chunkCount = 30;

async function* chunks(): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < chunkCount; at++) {
    await Promise.resolve();
    yield new Uint8Array(chunkBytes);
  }
}

it('a large snapshot is synced in small parts, so that it does not delay the log', async () => {
  const machine = new SimulatedMachine();
  const calls: DiskCall[] = [];
  machine.disk.faults.inject({ meets: (call) => calls.push(call) === 0 });
  const store = machine.makeStore(delayFiles(machine.disk.fileSystem(), AnswerDelay.withoutWorld(onTestFinished)));
  await store.open();
  await store.saveSnapshot({ index: 1, term: 1, config: new Uint8Array(0) }, chunks());
  let unsyncedBytes = 0;
  let most = 0;
  for (const { kind, name, bytes } of calls) {
    if (name !== 'snapshot.tmp') continue;
    if (kind === 'write') unsyncedBytes += bytes;
    if (kind === 'sync') unsyncedBytes = 0;
    most = Math.max(most, unsyncedBytes);
  }
  expect(most).toBeGreaterThan(0);
  expect(most).toBeLessThanOrEqual(128 * 1_024 + chunkBytes);
  await store.close();
});
