import { cp, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@lic/interfaces';
import { runtime as real } from '@lic/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';
import { copyStorage } from './copy/copy-storage.ts';
import { directoryPlace } from './directory/directory-place.ts';
import { customerLayoutOf } from './directory/layout.ts';
import { openDirectoryStorage } from './directory-storage.ts';
import type { ExclusiveStorage } from './hosting-storage.ts';
import { bytesOf, runEngine, textOf } from './testing/running-engine.ts';
import { testHostingStorage } from './testing/storage-suite.ts';

async function newPath(): Promise<string> {
  const parent = await mkdtemp(join(tmpdir(), 'lic-hosting-'));
  onTestFinished(() => rm(parent, { recursive: true, force: true }));
  return join(parent, 'seats');
}

async function openAt(path: string, nowMs: number, isRestored = false): Promise<ExclusiveStorage> {
  const runtime = { ...real, now: () => nowMs };
  const storage = await openDirectoryStorage(path, { runtime, logger: silentLogger, isRestored });
  onTestFinished(() => storage.close());
  return storage;
}

async function lossNoticedAt(path: string, nowMs: number, isRestored = false): Promise<number> {
  const storage = await openAt(path, nowMs, isRestored);
  await storage.close();
  return storage.lossNoticedAtMs;
}

async function commit(storage: ExclusiveStorage, label: string, commands: readonly string[]): Promise<string[]> {
  const engine = await runEngine(storage.customer(label).consensus());
  await engine.commit(commands);
  await engine.consensus.stop();
  return engine.machine.list;
}

async function damage(path: string, label: string, text: string): Promise<void> {
  const { log } = customerLayoutOf(path, label);
  const bytes = await readFile(log);
  bytes.write('?', bytes.indexOf(text));
  await writeFile(log, bytes);
}

function backUpDirectory(from: string, to: string) {
  return copyStorage(directoryPlace(from, real), directoryPlace(to, real), { runtime: real, isMove: false });
}

testHostingStorage('directory', async () => {
  const path = await newPath();
  const storage = await openAt(path, 1);
  return { storage, reopen: () => storage.close().then(() => openAt(path, 2)) };
});

describe('a directory', () => {
  it('has one process at a time', async () => {
    const path = await newPath();
    await openAt(path, 1);
    await expect(openAt(path, 2)).rejects.toMatchObject({ code: 'STORE_IN_USE' });
  });

  it('notices once that it is a copy, was restored in place, or is said to be restored', async () => {
    const path = await newPath();
    const storage = await openAt(path, 1);
    await cp(path, `${path}-copy`, { recursive: true });
    await storage.close();
    expect(await lossNoticedAt(path, 2)).toBe(1);
    await cp(`${path}-copy`, path, { recursive: true });
    expect(await lossNoticedAt(path, 3)).toBe(3);
    expect(await lossNoticedAt(`${path}-copy`, 4)).toBe(4);
    expect(await lossNoticedAt(path, 5)).toBe(3);
    expect(await lossNoticedAt(path, 6, true)).toBe(6);
  });

  it('stops only the customer whose log is damaged, until its readable part is salvaged', async () => {
    const path = await newPath();
    const storage = await openAt(path, 1);
    await commit(storage, 'a', ['first', 'second', 'third']);
    await damage(path, 'a', 'second');
    await expect(commit(storage, 'a', [])).rejects.toThrow('lic hosting recover a');
    expect(await commit(storage, 'b', ['other'])).toEqual(['other']);
    const { lastIndex, keptAt } = await storage.customer('a').salvageLog();
    expect(lastIndex).toBe(1);
    expect(await readFile(`${keptAt}`, 'latin1')).toContain('third');
    expect(await commit(storage, 'a', ['next'])).toEqual(['first', 'next']);
  });

  it.runIf(process.platform === 'linux')('has no file descriptor for a customer that sleeps', async () => {
    const storage = await openAt(await newPath(), 1);
    const before = (await readdir('/proc/self/fd')).length;
    for (let customer = 0; customer < 20; customer++) await commit(storage, `c${customer}`, ['one']);
    expect((await readdir('/proc/self/fd')).length).toBeLessThan(before + 10);
  });
});

describe('a backup', () => {
  it('has all that was committed before it, while the log grows, and counts as restored', async () => {
    const path = await newPath();
    const storage = await openAt(path, 1);
    await storage.write('mark', bytesOf('time'));
    await storage.customer('a').write('answer', bytesOf('license'));
    const { fileSystem, folder } = storage.customer('a').usage;
    await fileSystem.makeFolder(folder);
    await writeFile(join(folder, 'day'), 'usage');
    const engine = await runEngine(storage.customer('a').consensus());
    await engine.commit(['before']);
    const progress = { isDone: false };
    const backup = backUpDirectory(path, `${path}-backup`).finally(() => {
      progress.isDone = true;
    });
    while (!progress.isDone) await engine.commit([`during ${engine.machine.list.length}`]);
    expect(await backup).toMatchObject({ customers: 1, damaged: [] });
    await engine.consensus.stop();
    await storage.close();

    await rm(path, { recursive: true });
    await rename(`${path}-backup`, path);
    const restored = await openAt(path, 2);
    const list = await commit(restored, 'a', []);
    expect(restored.lossNoticedAtMs).toBe(2);
    expect(list).toContain('before');
    expect(list).toEqual(engine.machine.list.slice(0, list.length));
    expect(textOf(await restored.read('mark'))).toBe('time');
    expect(textOf(await restored.customer('a').read('answer'))).toBe('license');
    expect(await readFile(join(folder, 'day'), 'utf8')).toBe('usage');
  });

  it('names damaged logs, and has their readable parts', async () => {
    const path = await newPath();
    await commit(await openAt(path, 1), 'a', ['first', 'second', 'third']);
    await damage(path, 'a', 'second');
    expect(await backUpDirectory(path, `${path}-backup`)).toMatchObject({ customers: 1, damaged: ['a'] });
    expect(await commit(await openAt(`${path}-backup`, 2), 'a', [])).toEqual(['first']);
  });
});
