import { copyStorage, type StoragePlace, type StoredItem } from '@lic/hosting/internal';
import { silentLogger as logger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { expect, it, onTestFinished } from 'vitest';
import { openPostgresStore } from '../postgres-store.ts';
import { postgresPlace } from './postgres-place.ts';

const epoch = 1_000;
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const piece = (name: string, position: number, bytes: Uint8Array): StoredItem => ({
  kind: 'usage',
  label: 'a',
  name,
  position,
  bytes,
});
const contents = {
  snapshot: { index: 4, term: 1, chunks: [bytesOf('first'), bytesOf('second')] },
  entries: [{ index: 5, term: 1, kind: 'command', data: bytesOf('entry') } as const],
};
const items: readonly StoredItem[] = [
  { kind: 'log', label: 'a', record: bytesOf('record'), contents },
  { kind: 'log', label: 'idle', record: bytesOf('record'), contents: { snapshot: undefined, entries: [] } },
  { kind: 'document', label: 'new', name: 'sale.json', contents: bytesOf('sale') },
  { kind: 'document', label: null, name: 'served-a', contents: bytesOf('') },
  piece('empty', 0, bytesOf('')),
  ...Array.from({ length: 30 }, (_, at) => piece('large', at * 100_000, new Uint8Array(100_000).fill(at))),
];

function placeAt(url: string): StoragePlace {
  const place = postgresPlace(url, runtime);
  onTestFinished(async () => place[Symbol.asyncDispose]());
  return place;
}

async function open(url: string) {
  const store = await openPostgresStore(url, { runtime, logger });
  onTestFinished(() => store.close());
  const process = { id: 'p', ledgerVersionMax: 1, isReady: true };
  return { store, confirm: () => store.confirm({ process, knownBeat: 0, labels: [] }) };
}

const copy = (from: string, to: string, isMove: boolean) =>
  copyStorage(placeAt(from), placeAt(to), { runtime, isMove });

describePostgres('a copy between databases', (cluster) => {
  async function newDatabases() {
    const source = await cluster().createDatabase();
    await placeAt(source).change(async (place) => {
      await place.add(items);
      await place.setState({ kind: 'live', lossNoticedAtMs: epoch });
    });
    return { source, target: await cluster().createDatabase() };
  }

  it('moves all data there and back, keeps the store epoch, and closes the source for a process that was cut off', async () => {
    const { source, target } = await newDatabases();
    const cutOff = await open(source);
    expect(await copy(source, target, true)).toEqual({ customers: 3, damaged: [], isRestore: false });
    await expect(cutOff.confirm()).rejects.toMatchObject({ code: 'STORE_MOVED' });
    const takeover = { label: 'a', epoch, expectedTerm: 1, token: 't', owner: 'p', contests: 0 };
    expect(await cutOff.store.take([takeover])).toEqual([false]);

    await copy(target, source, true);
    await expect(open(target)).rejects.toMatchObject({ code: 'STORE_MOVED' });
    const { store, confirm } = await open(source);
    expect((await confirm()).state).toMatchObject({ epoch, hasLostCommits: false });
    const files = new Map(Object.entries({ empty: 0, large: 3_000_000 }));
    expect(await store.load(['a'])).toMatchObject([{ lastIndex: 5, contents, files }]);
    expect([...(await store.readFile('a', 'large', { position: 2_899_999, length: 2 }))]).toEqual([28, 29]);
    expect(await store.describe(['idle'])).toMatchObject([{ isInUse: false, hasLog: true }]);
  });

  it('is a backup while a process runs, and dates its restore at its first process', async () => {
    const { source, target } = await newDatabases();
    const { confirm } = await open(source);
    await confirm();
    const progress = { isDone: false };
    const running = (async () => {
      while (!progress.isDone) await confirm();
    })();
    try {
      await expect(copy(source, target, true)).rejects.toMatchObject({ code: 'STORE_IN_USE' });
      expect(await copy(source, target, false)).toMatchObject({ customers: 3, isRestore: true });
    } finally {
      progress.isDone = true;
      await running;
    }
    await expect(copy(source, target, false)).rejects.toMatchObject({ code: 'STORE_NOT_EMPTY' });

    const lastGrantMs = (await confirm()).state.nowMs;
    expect((await (await open(target)).confirm()).state.epoch).toBeGreaterThanOrEqual(lastGrantMs);
  });

  it('is not served while it is unfinished, and is finished by a repeat', async () => {
    const { source, target } = await newDatabases();
    const place = placeAt(target);
    let changes = 0;
    const failing: StoragePlace = {
      ...place,
      change: (work) => (++changes === 2 ? Promise.reject(new Error('No power.')) : place.change(work)),
    };
    await expect(copyStorage(placeAt(source), failing, { runtime, isMove: true })).rejects.toThrow('interrupted');
    await expect(open(source)).rejects.toMatchObject({ code: 'STORE_MOVED' });
    await expect(open(target)).rejects.toMatchObject({ code: 'STORE_INCOMPLETE' });
    expect(await copy(source, target, true)).toMatchObject({ customers: 3, isRestore: false });
    expect((await (await open(target)).confirm()).state.epoch).toBe(epoch);
  });
});
