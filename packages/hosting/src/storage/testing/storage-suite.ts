import { commandBytesMax } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { snapshotEntries } from '../compaction.ts';
import type { HostingStorage } from '../hosting-storage.ts';
import { bytesOf, numbered, runEngine, textOf } from './running-engine.ts';

/** An empty storage, and the way in which the next process gets it. */
export interface StorageWorld {
  readonly storage: HostingStorage;
  reopen(): Promise<HostingStorage>;
}

/** The compliance suite of {@link HostingStorage}, which every implementation passes. */
export function testHostingStorage(name: string, makeWorld: () => Promise<StorageWorld>): void {
  describe(`hosting storage: ${name}`, () => {
    documentCases(makeWorld);
    logCases(makeWorld);
  });
}

async function labelsOf(storage: HostingStorage): Promise<string[]> {
  const labels: string[] = [];
  for await (const label of storage.labels()) labels.push(label);
  return labels.sort();
}

function documentCases(makeWorld: () => Promise<StorageWorld>): void {
  it('keeps the last write of each document, apart for the process and each customer', async () => {
    const { storage, reopen } = await makeWorld();
    await Promise.all(['old', 'older', 'of a'].map((text) => storage.customer('a').write('doc', bytesOf(text))));
    await storage.write('doc', bytesOf('of the process'));
    const next = await reopen();
    expect(textOf(await next.read('doc'))).toBe('of the process');
    expect(textOf(await next.customer('a').read('doc'))).toBe('of a');
    expect(await next.customer('b').read('doc')).toBeUndefined();
    expect(next.lossNoticedAtMs).toBe(storage.lossNoticedAtMs);
  });

  it('lists the customers that have data, and creates none by reading', async () => {
    const { storage } = await makeWorld();
    await storage.customer('aa1').write('doc', bytesOf(''));
    await (await runEngine(storage.customer('aa2').consensus())).consensus.stop();
    await storage.customer('stranger').read('doc');
    expect(await storage.customer('stranger').salvageLog()).toEqual({ damage: null, lastIndex: 0, keptAt: null });
    expect(await storage.customer('aa1').hasLog()).toBe(false);
    expect(await storage.customer('aa2').hasLog()).toBe(true);
    expect(await labelsOf(storage)).toEqual(['aa1', 'aa2']);
  });

  it.each(['', '..', 'a/b', 'A', 'a'.repeat(65)])('refuses the name "%s"', async (name) => {
    const { storage } = await makeWorld();
    expect(() => storage.customer(name)).toThrow('is not a name');
    await expect(storage.write(name, bytesOf(''))).rejects.toMatchObject({ code: 'STORE_MISUSE' });
  });

  it("keeps each customer's usage files apart", async () => {
    const { storage, reopen } = await makeWorld();
    const { fileSystem, folder } = storage.customer('a').usage;
    await fileSystem.makeFolder(folder);
    const file = await fileSystem.open(`${folder}/draft`, 'create');
    await file.write(bytesOf('line'), 0, 4, 0);
    await file.close();
    await fileSystem.rename(`${folder}/draft`, `${folder}/day`);
    const next = await reopen();
    const own = next.customer('a').usage;
    const other = next.customer('b').usage;
    await other.fileSystem.makeFolder(other.folder);
    expect(await own.fileSystem.list(own.folder)).toEqual(['day']);
    expect(await other.fileSystem.list(other.folder)).toEqual([]);
    await expect(other.fileSystem.open(`${other.folder}/day`, 'read')).rejects.toMatchObject({ code: 'ENOENT' });
  });
}

function logCases(makeWorld: () => Promise<StorageWorld>): void {
  it('lets a server with another key continue the log in a higher term, without a timer', async () => {
    const { storage, reopen } = await makeWorld();
    const first = await runEngine(storage.customer('a').consensus(), 'old key');
    await first.commit(['one', 'x'.repeat(commandBytesMax)]);
    await first.consensus.stop();
    const second = await runEngine((await reopen()).customer('a').consensus(), 'new key');
    expect(second.record).toBe('old key');
    expect(second.machine.list).toEqual(first.machine.list);
    expect(await second.consensus.propose(bytesOf('three'))).toEqual({ index: 3, result: 3 });
    await second.consensus.readBarrier();
    expect(second.consensus.status()).toMatchObject({ state: 'in-control', leader: 'new key', term: 2 });
    expect(first.timers() + second.timers()).toBe(0);
    await second.consensus.stop();
  });

  it('compacts while commands arrive, so that waking applies few entries', async () => {
    const { storage, reopen } = await makeWorld();
    const commands = numbered(5 * snapshotEntries);
    const first = await runEngine(storage.customer('a').consensus());
    for (let at = 0; at < commands.length; at += 4)
      await Promise.all(commands.slice(at, at + 4).map((command) => first.consensus.propose(bytesOf(command))));
    await first.consensus.stop();
    const second = await runEngine((await reopen()).customer('a').consensus());
    expect(second.machine.list).toEqual(commands);
    expect(second.machine.applied).toBeLessThan(commands.length);
    await second.consensus.stop();
  });

  it('has one writer for each log, and keeps logs apart', async () => {
    const { storage } = await makeWorld();
    const running = await runEngine(storage.customer('a').consensus());
    await running.commit(['one']);
    await expect(runEngine(storage.customer('a').consensus())).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    await expect(storage.customer('a').salvageLog()).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    const other = await runEngine(storage.customer('b').consensus());
    expect(other.machine.list).toEqual([]);
    await Promise.all([running.consensus.stop(), other.consensus.stop()]);
    expect(await storage.customer('a').salvageLog()).toEqual({ damage: null, lastIndex: 1, keptAt: null });
  });

  it('takes no command while it is suspended, and leads a new term afterwards', async () => {
    const { storage } = await makeWorld();
    const { consensus, machine, commit } = await runEngine(storage.customer('a').consensus());
    const dropped = consensus.propose(bytesOf('dropped'));
    consensus.suspend('a reason');
    await expect(dropped).rejects.toMatchObject({ code: 'NOT_IN_CONTROL' });
    expect(consensus.status()).toMatchObject({ state: 'fenced', trouble: 'a reason' });
    consensus.suspend(null);
    await commit(['one']);
    expect(machine.list).toEqual(['one']);
    expect(consensus.status().term).toBe(2);
    await consensus.stop();
  });
}
