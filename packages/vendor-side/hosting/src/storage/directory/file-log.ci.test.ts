import type { FileSystem } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { SimulatedDisk } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { memoryFileSystem } from '../memory-file-system.ts';
import { singleServerConsensus } from '../single-server-consensus.ts';
import { bytesOf, numbered, type RunningEngine, runEngine } from '../testing/running-engine.ts';
import { FileLog } from './file-log.ts';
import { readFile, replaceFile } from './files.ts';

const path = '/a/log';
const logOn = (fileSystem: FileSystem): FileLog => new FileLog({ fileSystem, path, label: 'a' }, new Set());
const runOn = (fileSystem: FileSystem): Promise<RunningEngine> => runEngine(singleServerConsensus(logOn(fileSystem)));
const runDelayed = (disk: SimulatedDisk): Promise<RunningEngine> =>
  runOn(delayFiles(disk.fileSystem(), AnswerDelay.withoutWorld(onTestFinished)));

describe('the log in a file', () => {
  it('loses no answered command in a power cut at any moment, and takes no torn tail for damage', async () => {
    for (let seed = 0; seed < 12; seed++) {
      const random = seededRandom(`power cut ${seed}`);
      const disk = new SimulatedDisk(random);
      let answered: string[] = [];
      for (let life = 0; life < 6; life++) {
        const { consensus, machine } = await runOn(disk.fileSystem());
        expect(machine.list.slice(0, answered.length), `seed ${seed}`).toEqual(answered);
        const propose = async (): Promise<void> => {
          for (;;) await consensus.propose(bytesOf(`${life} `.repeat(1 + random.between(0, 600))));
        };
        void propose();
        void propose();
        for (let ticks = random.between(0, 1_500); ticks > 0; ticks--) await Promise.resolve();
        disk.crash({ lose: random.chance(0.3) ? 'nothing' : () => random.chance(0.5) });
        answered = [...machine.list];
      }
    }
  });

  it('keeps the oldest and the newest copy of a torn log', async () => {
    const disk = new SimulatedDisk();
    const fileSystem = disk.fileSystem();
    const copies = async () => (await fileSystem.list('/a')).filter((name) => name.includes('.torn-'));
    const made: string[] = [];
    for (let life = 0; life < 4; life++) {
      const engine = await runOn(fileSystem);
      made.push(...(await copies()).filter((name) => !made.includes(name)));
      await engine.commit(numbered(4));
      await Promise.all(['first', 'second', 'x'.repeat(10_000)].map((text) => engine.commit([text])));
      await engine.consensus.stop();
      const whole = (await readFile(fileSystem, path)) ?? expect.unreachable();
      await replaceFile(fileSystem, path, whole.subarray(0, Buffer.from(whole).lastIndexOf('x'.repeat(100))));
    }
    expect(made).toHaveLength(3);
    expect(new Set(await copies())).toEqual(new Set([made[0], made[2]]));
  });

  it('reports a changed byte, or else has lost nothing, and salvages a prefix', async () => {
    const fileSystem = memoryFileSystem();
    const commands = numbered(120);
    const engine = await runOn(fileSystem);
    await engine.commit(commands);
    await engine.consensus.stop();
    const whole = (await readFile(fileSystem, path)) ?? expect.unreachable();
    let reported = 0;
    for (let offset = 0; offset < whole.length; offset += 29) {
      await replaceFile(
        fileSystem,
        path,
        whole.map((byte, at) => (at === offset ? byte ^ 0x40 : byte)),
      );
      const error: unknown = await logOn(fileSystem)
        .found(bytesOf(''))
        .then(
          () => null,
          (cause: unknown) => cause,
        );
      if (error !== null) {
        reported += 1;
        expect(error).toMatchObject({ code: 'STORE_FAILED' });
        await logOn(fileSystem).salvage('1');
      }
      const { machine, consensus } = await runOn(fileSystem);
      await consensus.stop();
      expect(machine.list, `byte ${offset}`).toEqual(
        error === null ? commands : commands.slice(0, machine.list.length),
      );
    }
    expect(reported).toBeGreaterThan(50);
  });

  it('keeps a copy before it drops a last batch that has no seal', async () => {
    const fileSystem = memoryFileSystem();
    const engine = await runOn(fileSystem);
    await engine.commit(['first', 'second']);
    await engine.consensus.stop();
    const bytes = Buffer.from((await readFile(fileSystem, path)) ?? []).subarray(0, 4_096);
    bytes.write('?', bytes.indexOf('second'));
    await replaceFile(fileSystem, path, bytes);
    expect((await runOn(fileSystem)).machine.list).toEqual(['first']);
    expect(await readFile(fileSystem, `${path}.torn-2`)).toEqual(new Uint8Array(bytes));
  });

  it('syncs once for commands that arrive together, and not at all for waking', async () => {
    const disk = new SimulatedDisk();
    const first = await runDelayed(disk);
    const before = disk.syncs;
    await Promise.all(numbered(20).map((command) => first.consensus.propose(bytesOf(command))));
    await first.consensus.stop();
    await runDelayed(disk);
    expect(disk.syncs - before).toBe(1);
    expect(disk.handles).toBe(0);
  });

  it.for(['restarts', 'goes on'])('refuses commands on a full disk, confirms reads, and then %s', async (next) => {
    const disk = new SimulatedDisk();
    let engine = await runDelayed(disk);
    await engine.commit(['kept']);
    disk.isFull = true;
    const refused = await Promise.allSettled([engine.commit(['fits']), engine.commit(['x'.repeat(10_000)])]);
    expect(refused).toMatchObject([{ reason: { code: 'BUSY' } }, { reason: { code: 'BUSY' } }]);
    await engine.consensus.readBarrier();
    disk.isFull = false;
    if (next === 'restarts') {
      await engine.consensus.stop();
      engine = await runDelayed(disk);
    }
    await engine.commit(['next']);
    await engine.consensus.stop();
    expect((await runDelayed(disk)).machine.list).toEqual(['kept', 'next']);
  });

  it('keeps its entries if a snapshot finds no room', async () => {
    const disk = new SimulatedDisk();
    const engine = await runDelayed(disk);
    disk.faults.inject({ meets: (call) => call.kind === 'write' && call.name.endsWith('.tmp'), code: 'ENOSPC' });
    await engine.commit(numbered(120));
    await engine.consensus.stop();
    expect((await runDelayed(disk)).machine).toMatchObject({ list: numbered(120), applied: 120 });
  });

  it('fences the server when a write fails, and continues at its next start', async () => {
    const disk = new SimulatedDisk();
    const first = await runDelayed(disk);
    await first.commit(['kept']);
    disk.faults.inject({ meets: ({ kind }) => kind === 'write', code: 'EIO' });
    await expect(first.commit(['x'.repeat(10_000)])).rejects.toMatchObject({ code: 'UNKNOWN' });
    expect(first.consensus.status()).toMatchObject({ state: 'fenced', trouble: expect.stringContaining('written') });
    await first.consensus.stop();
    const second = await runDelayed(disk);
    await second.commit(['next']);
    expect(second.machine.list).toEqual(['kept', 'next']);
  });
});
