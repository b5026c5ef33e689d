import { commandBytesMax } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { snapshotEntries } from '../compaction.ts';
import type { CustomerStorage, HostingStorage, Tenure } from '../hosting-storage.ts';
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
    eraseCases(makeWorld);
    pruneCases(makeWorld);
  });
}

async function take(storage: HostingStorage, label: string): Promise<Tenure> {
  const tenure = await storage.take(label, { holdMs: () => undefined, onEnded() {} });
  if (typeof tenure === 'string') throw new Error(`The takeover of ${label} was refused: ${tenure}.`);
  return tenure;
}

/** Takes a customer for the time of `work`. */
async function withCustomer<Result>(
  storage: HostingStorage,
  label: string,
  work: (customer: CustomerStorage) => Promise<Result>,
): Promise<Result> {
  const tenure = await take(storage, label);
  const result = await work(tenure.storage);
  expect(tenure.hasEnded).toBe(false);
  await tenure.release(false);
  return result;
}

/** Runs a server that commits these commands, and resolves to all that its log has. */
async function commitOn(customer: CustomerStorage, commands: readonly string[]): Promise<string[]> {
  const { consensus, machine, commit } = await runEngine(customer.consensus());
  await commit(commands);
  await consensus.stop();
  return machine.list;
}

async function writeUsage({ usage }: CustomerStorage): Promise<void> {
  const { fileSystem, folder } = usage;
  await fileSystem.makeFolder(folder);
  const file = await fileSystem.open(`${folder}/draft`, 'create');
  await file.write(bytesOf('line'), 0, 4, 0);
  await file.close();
  await fileSystem.rename(`${folder}/draft`, `${folder}/day`);
}

async function usageFilesOf({ usage }: CustomerStorage): Promise<readonly string[]> {
  await usage.fileSystem.makeFolder(usage.folder);
  return usage.fileSystem.list(usage.folder);
}

async function labelsOf(storage: HostingStorage): Promise<string[]> {
  const labels: string[] = [];
  for await (const label of storage.labels()) labels.push(label);
  return labels.sort();
}

function documentCases(makeWorld: () => Promise<StorageWorld>): void {
  it('keeps the last write of each document, apart for the process and each customer', async () => {
    const { storage, reopen } = await makeWorld();
    await withCustomer(storage, 'a', (customer) =>
      Promise.all(['old', 'older', 'of a'].map((text) => customer.write('doc', bytesOf(text)))),
    );
    await storage.write('doc', bytesOf('of the process'));
    const next = await reopen();
    expect(textOf(await next.read('doc'))).toBe('of the process');
    expect(textOf(await next.customer('a').read('doc'))).toBe('of a');
    expect(await next.customer('b').read('doc')).toBeUndefined();
    expect(next.lossNoticedAtMs).toBe(storage.lossNoticedAtMs);
  });

  it('updates a document from its stored contents, with or without a takeover', async () => {
    const { storage, reopen } = await makeWorld();
    const adding = (text: string) => (stored: Uint8Array | undefined) => bytesOf(`${textOf(stored) ?? 'none'} ${text}`);
    await storage.customer('a').update('doc', adding('before'));
    await withCustomer(storage, 'a', async (customer) => {
      await customer.update('doc', adding('during'));
      await customer.update('doc', () => undefined);
      expect(textOf(await customer.read('doc'))).toBe('none before during');
    });
    await storage.customer('b').update('doc', () => undefined);
    const next = await reopen();
    expect(textOf(await next.customer('a').read('doc'))).toBe('none before during');
    expect(await labelsOf(next)).toEqual(['a']);
  });

  it('lists the customers that have data, and creates none by reading', async () => {
    const { storage } = await makeWorld();
    await withCustomer(storage, 'aa1', (customer) => customer.write('doc', bytesOf('')));
    await withCustomer(storage, 'aa2', (customer) => commitOn(customer, []));
    await storage.customer('stranger').read('doc');
    const salvage = await withCustomer(storage, 'stranger', (customer) => customer.salvageLog());
    expect(salvage).toEqual({ damage: null, lastIndex: 0, keptAt: null });
    expect(await storage.customer('aa1').hasLog()).toBe(false);
    expect(await storage.customer('aa2').hasLog()).toBe(true);
    expect(await labelsOf(storage)).toEqual(['aa1', 'aa2']);
  });

  it.each(['', '..', 'a/b', 'A', 'a'.repeat(65)])('refuses the name "%s"', async (name) => {
    const { storage } = await makeWorld();
    expect(() => storage.customer(name)).toThrow('is not a valid');
    await expect(storage.write(name, bytesOf(''))).rejects.toMatchObject({ code: 'STORE_MISUSE' });
  });

  it("keeps each customer's usage files apart", async () => {
    const { storage, reopen } = await makeWorld();
    await withCustomer(storage, 'a', writeUsage);
    const next = await reopen();
    const { storage: own } = await take(next, 'a');
    const { storage: neighbor } = await take(next, 'b');
    expect(await usageFilesOf(own)).toEqual(['day']);
    expect(await usageFilesOf(neighbor)).toEqual([]);
    const file = await own.usage.fileSystem.open(`${own.usage.folder}/day`, 'read');
    const bytes = new Uint8Array(4);
    await file.read(bytes, bytes.length, 0);
    await file.close();
    expect(textOf(bytes)).toBe('line');
    const other = neighbor.usage;
    await expect(other.fileSystem.open(`${other.folder}/day`, 'read')).rejects.toMatchObject({ code: 'ENOENT' });
  });
}

function logCases(makeWorld: () => Promise<StorageWorld>): void {
  it('lets a server with another key continue the log in a higher term, without a timer', async () => {
    const { storage, reopen } = await makeWorld();
    const tenure = await take(storage, 'a');
    const first = await runEngine(tenure.storage.consensus(), 'old key');
    await first.commit(['one', 'x'.repeat(commandBytesMax)]);
    await first.consensus.stop();
    await tenure.release(true);
    const { storage: next } = await take(await reopen(), 'a');
    const second = await runEngine(next.consensus(), 'new key');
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
    const tenure = await take(storage, 'a');
    const first = await runEngine(tenure.storage.consensus());
    for (let at = 0; at < commands.length; at += 4)
      await Promise.all(commands.slice(at, at + 4).map((command) => first.consensus.propose(bytesOf(command))));
    await first.consensus.stop();
    await tenure.release(true);
    const { storage: next } = await take(await reopen(), 'a');
    const second = await runEngine(next.consensus());
    expect(second.machine.list).toEqual(commands);
    expect(second.machine.applied).toBeLessThan(commands.length);
    await second.consensus.stop();
  });

  it('has one writer for each log, and keeps logs apart', async () => {
    const { storage } = await makeWorld();
    const { storage: customer } = await take(storage, 'a');
    const running = await runEngine(customer.consensus());
    await running.commit(['one']);
    await expect(runEngine(customer.consensus())).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    await expect(customer.salvageLog()).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    const other = await runEngine((await take(storage, 'b')).storage.consensus());
    expect(other.machine.list).toEqual([]);
    await Promise.all([running.consensus.stop(), other.consensus.stop()]);
    expect(await customer.salvageLog()).toEqual({ damage: null, lastIndex: 1, keptAt: null });
  });

  it('takes no command while it is suspended, and leads a new term afterwards', async () => {
    const { storage } = await makeWorld();
    const { storage: customer } = await take(storage, 'a');
    const { consensus, machine, commit } = await runEngine(customer.consensus());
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

function eraseCases(makeWorld: () => Promise<StorageWorld>): void {
  it("erases one customer's log, documents and usage record", async () => {
    const { storage, reopen } = await makeWorld();
    for (const label of ['a', 'b'])
      await withCustomer(storage, label, async (customer) => {
        await commitOn(customer, ['one']);
        await customer.write('doc', bytesOf('text'));
        await writeUsage(customer);
      });
    await withCustomer(storage, 'a', async (customer) => {
      await customer.erase();
      expect(await customer.read('doc')).toBeUndefined();
      expect(await customer.hasLog()).toBe(false);
    });

    const next = await reopen();
    expect(await labelsOf(next)).toEqual(['b']);
    const contentsOf = async (customer: CustomerStorage) => ({
      document: textOf(await customer.read('doc')),
      files: await usageFilesOf(customer),
      log: await commitOn(customer, ['two']),
    });
    expect(await withCustomer(next, 'a', contentsOf)).toEqual({ document: undefined, files: [], log: ['two'] });
    expect(await withCustomer(next, 'b', contentsOf)).toEqual({
      document: 'text',
      files: ['day'],
      log: ['one', 'two'],
    });
  });

  it('erases nothing while the server runs', async () => {
    const { storage } = await makeWorld();
    const { storage: customer } = await take(storage, 'a');
    const running = await runEngine(customer.consensus());
    await running.commit(['one']);
    await expect(customer.erase()).rejects.toMatchObject({ code: 'STORE_IN_USE' });
    await running.consensus.stop();
    expect(await commitOn(customer, [])).toEqual(['one']);
  });
}

function pruneCases(makeWorld: () => Promise<StorageWorld>): void {
  const old = '2020-01-01-000000000001.jsonl';
  const recent = '2020-01-02-000000000002.jsonl';
  const empty = '2020-01-03-000000000003.jsonl';

  async function writeDays(customer: CustomerStorage): Promise<void> {
    const { fileSystem, folder } = customer.usage;
    for (const name of [old, recent]) {
      await writeUsage(customer);
      await fileSystem.rename(`${folder}/day`, `${folder}/${name}`);
    }
    await (await fileSystem.open(`${folder}/${empty}`, 'create')).close();
  }

  it('prunes the usage files of one customer, unless it is taken, and shows no empty file', async () => {
    const { storage } = await makeWorld();
    const prune = async (label: string) => storage.pruneUsage?.(label, (names) => names.toSorted().slice(0, -1));
    for (const label of ['acme', 'other']) await withCustomer(storage, label, writeDays);

    expect(await withCustomer(storage, 'acme', () => prune('acme'))).toBe(0);
    expect(await prune('acme')).toBe(1);
    expect(await prune('unknown')).toBe(0);
    expect((await withCustomer(storage, 'acme', usageFilesOf)).toSorted()).toEqual([recent, empty]);
    expect(await withCustomer(storage, 'other', usageFilesOf)).toHaveLength(3);
  });

  it('shows a takeover no usage file that is being pruned', async () => {
    const { storage } = await makeWorld();
    await withCustomer(storage, 'acme', writeDays);
    const pruning = storage.pruneUsage?.('acme', () => [old]);
    const names = await usageFilesOf((await take(storage, 'acme')).storage);
    expect(await pruning).toBe(names.includes(old) ? 0 : 1);
  });
}
