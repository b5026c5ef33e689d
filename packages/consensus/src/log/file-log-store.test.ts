import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LogWrite } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { createVirtualWorld, SimulatedDisk, testLogStore } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { fileLogStore } from './file-log-store.ts';
import { segmentHeaderBytes } from './segment-header.ts';
import { SimulatedMachine } from './testing/simulated-machine.ts';

for (const death of ['kill', 'cutPower'] as const) {
  testLogStore(
    { describe, it },
    {
      name: `files on a simulated disk, ${death}`,
      capabilities: { crash: true, faults: true, damage: true },
      makeSubject() {
        const machine = new SimulatedMachine();
        const { disk } = machine;
        const random = seededRandom(death);
        return Promise.resolve({
          makeStore: () => machine.makeStore(),
          async crash() {
            for (let turn = random.between(0, 40); turn > 0; turn--) await Promise.resolve();
            if (death === 'kill') machine.kill();
            else machine.cutPower(() => random.chance(0.5));
          },
          failNext: (fault) => disk.failNext(fault),
          async damageLog() {
            await Promise.resolve();
            disk.flip('log-0000000001.seg', segmentHeaderBytes + 50);
          },
          async damageSnapshot() {
            await Promise.resolve();
            disk.flip(disk.names().findLast((name) => name.startsWith('snapshot')) ?? '', 40);
          },
        });
      },
    },
  );
}

testLogStore(
  { describe, it },
  {
    name: 'files',
    capabilities: { crash: false, faults: false, damage: false },
    async makeSubject() {
      const dir = await mkdtemp(join(tmpdir(), 'lic-log-'));
      return {
        makeStore: () => fileLogStore({ directory: join(dir, 'new', 'store'), segmentBytes: 65_536 }),
        dispose: () => rm(dir, { recursive: true }),
      };
    },
  },
);

it('blocks no operation while a snapshot is saved, even after an idle period', { tags: 'slow' }, async () => {
  const world = createVirtualWorld({ seed: 1 });
  const fileSystem = delayFiles(new SimulatedDisk().fileSystem(), new AnswerDelay(world, onTestFinished));
  const store = fileLogStore({ directory: '/store', fileSystem, runtime: world.runtime('server') });
  const write = (index: number): LogWrite => ({
    entries: [{ index, term: 1, kind: 'command', data: new Uint8Array(9) }],
  });
  await store.open();
  await store.write(write(1));
  let finish = (): void => {};
  const rest = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const chunks = async function* (): AsyncGenerator<Uint8Array> {
    yield new Uint8Array(9);
    await rest;
  };
  const saving = store.saveSnapshot({ index: 1, term: 1, config: new Uint8Array(0) }, chunks());
  await store.write(write(2));
  // The store seals its log when it has nothing to do.
  await world.run({ forMs: 1_000 });
  await store.saveOwner(new Uint8Array(9));
  await store.write(write(3));
  finish();
  await saving;
  expect((await store.readSnapshot())?.meta.index).toBe(1);
  await store.close();
});

it('tells damage of an idle log from a torn tail, without being given a runtime', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const disk = new SimulatedDisk();
  const makeStore = () =>
    fileLogStore({ directory: '/store', segmentBytes: 8_192, fileSystem: disk.fileSystem(), process: disk.process() });
  const store = makeStore();
  await store.open();
  await store.write({ entries: [{ index: 1, term: 1, kind: 'command', data: new Uint8Array(200).fill(7) }] });
  // Files share their process, so a repeating timer of another file may have moved to the fake clock.
  await vi.runOnlyPendingTimersAsync();
  disk.crash({ lose: 'nothing' });
  disk.flip('log-0000000001.seg', segmentHeaderBytes + 150);
  expect((await makeStore().open()).damage).toBeDefined();
});
