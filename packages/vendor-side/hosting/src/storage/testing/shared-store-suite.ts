import { describe, expect, it } from 'vitest';
import { defaultHoldMs, type Operation, runningMs } from '../shared/shared-store.ts';
import { bytesOf } from './running-engine.ts';
import { entriesAt, type SharedStoreWorld, StoreUser } from './shared-store-world.ts';

/** Two processes on one store. */
interface Scene extends SharedStoreWorld {
  readonly one: StoreUser;
  readonly two: StoreUser;
}

type MakeScene = () => Promise<Scene>;

const minuteMs = 60_000;

/**
 * The compliance suite of `SharedStore`, which every implementation passes. What a store does at a failover, and which
 * locks it waits for, depends on its database, and is tested there.
 */
export function testSharedStore(name: string, makeWorld: () => Promise<SharedStoreWorld>): void {
  const makeScene: MakeScene = async () => {
    const world = await makeWorld();
    return { ...world, one: await StoreUser.start(world.store, 'one'), two: await StoreUser.start(world.other, 'two') };
  };
  describe(`shared store: ${name}`, () => {
    confirmCases(makeScene);
    stateCases(makeScene);
    takeoverCases(makeScene);
    silenceCases(makeScene);
    fencingCases(makeScene);
    logCases(makeScene);
    fileCases(makeScene);
    documentCases(makeScene);
  });
}

/** A real clock also runs during the test, so times are compared in whole minutes. */
const minutesOf = (ms: number): number => Math.floor(ms / minuteMs);
const byLabel = <Row extends { readonly label: string }>(rows: readonly Row[]): Row[] =>
  rows.toSorted((left, right) => left.label.localeCompare(right.label));

const found: Operation = { kind: 'found', record: bytesOf('record') };
const append = (firstIndex: number, ...commands: string[]): Operation => ({
  kind: 'append',
  entries: entriesAt(firstIndex, ...commands),
});
const cutLog = (lastIndex: number, ...commands: string[]): Operation => ({
  kind: 'cutLog',
  lastIndex,
  entries: entriesAt(lastIndex + 1, ...commands),
});
const appendFile = (name: string, position: number, text: string): Operation => ({
  kind: 'appendFile',
  name,
  position,
  bytes: bytesOf(text),
});
const file = (name: string, text: string): Operation[] => [{ kind: 'createFile', name }, appendFile(name, 0, text)];

/** These give a customer some of everything. */
const filling: readonly Operation[] = [
  found,
  append(1, 'a', 'b', 'c'),
  { kind: 'compact', snapshot: { index: 1, term: 1, chunks: [bytesOf('a')] } },
  { kind: 'writeDocument', name: 'doc', contents: bytesOf('old') },
  ...file('day', 'line'),
];

/** One operation of each kind, which is valid after `filling`. */
const oneOfEach: readonly Operation[] = [
  found,
  append(4, 'd'),
  { kind: 'compact', snapshot: { index: 2, term: 1, chunks: [bytesOf('ab')] } },
  cutLog(1, 'new'),
  { kind: 'writeDocument', name: 'doc', contents: bytesOf('new') },
  { kind: 'createFile', name: 'day' },
  appendFile('day', 4, 'more'),
  { kind: 'renameFile', from: 'day', to: 'night' },
  { kind: 'removeFile', name: 'day' },
  { kind: 'erase' },
  { kind: 'release', isInUse: false },
];

function confirmCases(makeScene: MakeScene): void {
  it("raises a process's beat with each confirm, unless the process knows a higher one", async () => {
    const { store } = await makeScene();
    const beatAfter = async (id: string, knownBeat: number): Promise<number> =>
      (await store.confirm({ process: { id, ledgerVersionMax: 1, isReady: true }, knownBeat, labels: [] })).beat;
    expect(await beatAfter('new', 0)).toBe(1);
    expect(await beatAfter('new', 1)).toBe(2);
    // The process has missed an answer.
    expect(await beatAfter('new', 1)).toBe(3);
    expect(await beatAfter('new', 4)).toBe(3);
    expect(await beatAfter('new', 4)).toBe(3);
    expect(await beatAfter('forgotten', 7)).toBe(0);
    expect(await beatAfter('forgotten', 7)).toBe(0);
  });

  it('lists the other running processes with their newest facts', async () => {
    const { one, other, pass } = await makeScene();
    const process = { id: 'two', ledgerVersionMax: 9, isReady: false };
    await other.confirm({ process, knownBeat: 1, labels: [] });
    await pass(runningMs - minuteMs);
    const { others } = (await one.confirm()).state;
    expect(others).toEqual([{ ...process, silentMs: expect.any(Number) }]);
    expect(others.map(({ silentMs }) => minutesOf(silentMs))).toEqual([minutesOf(runningMs) - 1]);
    await pass(minuteMs + 1);
    expect((await one.confirm()).state.others).toEqual([]);
  });

  it('answers with the marks of the customers that it is asked for', async () => {
    const { one, two } = await makeScene();
    for (const label of ['a', 'b', 'c']) await two.take(label);
    await two.write('a', found, append(1, 'x', 'y'));
    await two.write('b', { kind: 'release', isInUse: true });
    expect(byLabel((await one.confirm(['b', 'a', 'stranger'])).customers)).toMatchObject([
      { label: 'a', term: 1, token: 'two a', lastIndex: 2 },
      { label: 'b', term: 1, token: null, lastIndex: 0 },
    ]);
    expect((await one.confirm()).customers).toEqual([]);
  });
}

function stateCases(makeScene: MakeScene): void {
  it('begins in the store epoch of its creation, and never lowers its ledger version', async () => {
    const { one, other } = await makeScene();
    const { state } = await one.confirm();
    expect(state).toMatchObject({ hasLostCommits: false, ledgerVersion: 0 });
    expect(Number.isInteger(state.epoch)).toBe(true);
    expect(minutesOf(state.nowMs - state.epoch)).toBe(0);
    await other.raiseLedgerVersion(5);
    await other.raiseLedgerVersion(4);
    expect((await one.confirm()).state.ledgerVersion).toBe(5);
  });

  it('begins a higher store epoch at its own time with each restore', async () => {
    const { one, other, pass } = await makeScene();
    await pass(minuteMs);
    for (let round = 0; round < 3; round++) {
      const before = (await one.confirm()).state;
      await other.declareRestore();
      const after = (await one.confirm()).state;
      expect(after.epoch).toBeGreaterThanOrEqual(Math.max(before.epoch + 1, Math.floor(before.nowMs)));
      expect(after.epoch).toBeLessThanOrEqual(Math.max(before.epoch + 1, after.nowMs));
    }
  });

  it('makes no takeover and no change from a loss until a restore, nor in an earlier store epoch', async () => {
    const { one, two, store, other } = await makeScene();
    const attempt = async (): Promise<boolean[]> => [
      ...(await store.take([one.takeover('new'), one.takeover('b', { expectedTerm: 1 })])),
      ...(await store.write([one.change('a', found)])),
    ];
    await one.take('a');
    await two.take('b');
    const first = one.epoch;
    await other.reportLoss(first);
    expect((await one.confirm()).state).toMatchObject({ hasLostCommits: true, epoch: first });
    expect(await attempt()).toEqual([false, false, false]);

    await other.declareRestore();
    await other.reportLoss(first);
    expect(await attempt()).toEqual([false, false, false]);
    expect((await one.confirm()).state.hasLostCommits).toBe(false);
    expect(await attempt()).toEqual([true, true, true]);
  });
}

function takeoverCases(makeScene: MakeScene): void {
  it('makes each takeover that expects the stored term, and answers in the order of the call', async () => {
    const { one, two, other } = await makeScene();
    for (const label of ['a', 'b', 'c']) await one.take(label);
    const takeovers = [
      two.takeover('e', { expectedTerm: 1 }),
      two.takeover('d'),
      two.takeover('c', { expectedTerm: 2 }),
      two.takeover('b'),
      two.takeover('a', { expectedTerm: 1, contests: 3 }),
    ];
    expect(await other.take(takeovers)).toEqual([false, true, false, false, true]);
    expect(byLabel(await other.describe(['a', 'b', 'd', 'e']))).toMatchObject([
      { label: 'a', term: 2, token: 'two a', owner: 'two', contests: 3 },
      { label: 'b', term: 1, token: 'one b', owner: 'one', contests: 0 },
      { label: 'd', term: 1, token: 'two d', owner: 'two', lastIndex: 0, isInUse: true, hasLog: false },
    ]);
  });

  it('gives each term to one of two processes that ask simultaneously', async () => {
    const { one, two } = await makeScene();
    for (let expectedTerm = 0; expectedTerm < 5; expectedTerm++) {
      const answers = await Promise.all(
        [one, two].map((user) => user.store.take([user.takeover('a', { expectedTerm })])),
      );
      expect(answers.flat().filter(Boolean)).toHaveLength(1);
      expect(await one.describe('a')).toMatchObject({ term: expectedTerm + 1, owner: answers[0]?.[0] ? 'one' : 'two' });
    }
  });

  it('keeps the term and the data at a release, and ends the token', async () => {
    const { one, two, store } = await makeScene();
    await one.take('a', { contests: 2 });
    await one.write('a', found, append(1, 'x'), { kind: 'release', isInUse: false });
    const released = { term: 1, token: null, owner: null, lastIndex: 1, contests: 2, isInUse: false, hasLog: true };
    expect(await two.describe('a')).toMatchObject(released);
    expect(await store.write([one.change('a', append(2, 'y'))])).toEqual([false]);
    await two.take('a', { expectedTerm: 1 });
    expect(await two.describe('a')).toMatchObject({ term: 2, lastIndex: 1, isInUse: true });
  });

  it('answers empty calls, and creates no customer by reading', async () => {
    const { one, store } = await makeScene();
    for (const answer of [store.take([]), store.write([]), store.describe([]), store.load([])])
      expect(await answer).toEqual([]);
    expect(await store.write([one.change('a', found)])).toEqual([false]);
    expect(await store.load(['a'])).toEqual([]);
    expect(await store.describe(['a'])).toEqual([]);
    expect(await one.labels()).toEqual([]);
  });
}

function silenceCases(makeScene: MakeScene): void {
  it("counts silence from the takeover, the owner's confirm or the release", async () => {
    const { one, two, pass } = await makeScene();
    const minutesAfterOneMore = async (): Promise<{ silent: number; taken: number }> => {
      await pass(minuteMs);
      const { silentMs, takenAgoMs } = await two.describe('a');
      return { silent: minutesOf(silentMs), taken: minutesOf(takenAgoMs) };
    };
    await pass(5 * minuteMs);
    await one.take('a');
    expect(await minutesAfterOneMore()).toEqual({ silent: 1, taken: 1 });
    await two.confirm(['a']);
    await one.write('a', found);
    expect(await minutesAfterOneMore()).toEqual({ silent: 2, taken: 2 });
    await one.confirm();
    expect(await minutesAfterOneMore()).toEqual({ silent: 1, taken: 3 });
    await one.write('a', { kind: 'release', isInUse: true });
    expect(await minutesAfterOneMore()).toEqual({ silent: 1, taken: 4 });
    await one.confirm();
    expect(await minutesAfterOneMore()).toEqual({ silent: 2, taken: 5 });
  });

  it('finds the customers in use that were silent for their own hold', async () => {
    const { one, two, store, pass } = await makeScene();
    const orphans = async (holdMsMax = 10 * defaultHoldMs, countMax = 10): Promise<string[]> =>
      (await store.orphans({ holdMsMax, countMax })).toSorted();
    for (const label of ['default', 'short', 'released', 'idle']) await one.take(label);
    await two.take('served');
    await store.write([one.change('short', found, { holdMs: minuteMs })]);
    await one.write('short', append(1, 'keeps the hold'));
    await one.write('released', { kind: 'release', isInUse: true });
    await one.write('idle', { kind: 'release', isInUse: false });
    expect(await orphans()).toEqual([]);

    await pass(defaultHoldMs - minuteMs);
    expect(await orphans()).toEqual(['short']);
    await pass(minuteMs + 1);
    await two.confirm();
    expect(await orphans()).toEqual(['default', 'released', 'short']);
    expect(await orphans(minuteMs)).toEqual(['short']);
    expect(await orphans(minuteMs - 1)).toEqual([]);
    expect(await orphans(defaultHoldMs, 2)).toHaveLength(2);
  });
}

function fencingCases(makeScene: MakeScene): void {
  it('makes no kind of change with the token of an earlier takeover', async () => {
    const { one, two, store, pass } = await makeScene();
    await one.take('a');
    await one.write('a', ...filling);
    await two.take('a', { expectedTerm: 1 });
    const before = await two.load('a');
    for (const operation of oneOfEach)
      expect(await store.write([one.change('a', operation, { holdMs: 1 })]), operation.kind).toEqual([false]);
    expect(await two.load('a')).toEqual(before);
    expect(await two.readFile('a', 'day')).toBe('line');
    await pass(minuteMs);
    expect(await store.orphans({ holdMsMax: minuteMs, countMax: 1 })).toEqual([]);
  });

  it("takes the owner's change beside a deposed one, and no token of another customer", async () => {
    const { one, store } = await makeScene();
    for (const label of ['a', 'b']) await one.take(label);
    await one.write('a', found);
    const changes = [
      one.change('a', append(1, 'stale'), { token: 'deposed' }),
      one.change('a', append(1, 'foreign'), { token: 'one b' }),
      one.change('a', append(1, 'own')),
    ];
    expect(await store.write(changes)).toEqual([false, false, true]);
    expect((await one.load('a')).contents.entries).toEqual(entriesAt(1, 'own'));
  });

  it('gives a batch of all kinds the effects that each change has alone', async () => {
    const { one, store } = await makeScene();
    const labels = ['alone', 'batch'].flatMap((way) => oneOfEach.map((_, at) => `${way}${at}`));
    await store.take(labels.map((label) => one.takeover(label)));
    for (const operation of filling) await store.write(labels.map((label) => one.change(label, operation)));

    for (const [at, operation] of oneOfEach.entries()) await one.write(`alone${at}`, operation);
    const made = await store.write(oneOfEach.map((operation, at) => one.change(`batch${at}`, operation)));
    expect(made).toEqual(oneOfEach.map(() => true));
    const dataOf = async (label: string): Promise<object> => {
      const { label: _label, token, ...data } = await one.load(label);
      const texts = await Promise.all([...data.files.keys()].map((name) => one.readFile(label, name)));
      return { ...data, isReleased: token === null, texts };
    };
    for (const [at, { kind }] of oneOfEach.entries())
      expect(await dataOf(`batch${at}`), kind).toEqual(await dataOf(`alone${at}`));
  });

  it('erases all data of one customer, whose term and token stay', async () => {
    const { one } = await makeScene();
    for (const label of ['a', 'b']) {
      await one.take(label);
      await one.write(label, ...filling);
    }
    const neighbor = await one.load('b');
    await one.write('a', { kind: 'erase' });
    expect(await one.load('a')).toEqual({
      label: 'a',
      term: 1,
      token: 'one a',
      lastIndex: 0,
      record: undefined,
      contents: { snapshot: undefined, entries: [] },
      documents: new Map(),
      files: new Map(),
    });
    expect(await one.readFile('a', 'day')).toBe('');
    expect((await one.describe('a')).hasLog).toBe(false);
    expect(await one.labels()).toEqual(['b']);
    expect(await one.load('b')).toEqual(neighbor);
    await one.write('a', ...filling);
  });
}

function logCases(makeScene: MakeScene): void {
  it('appends only at the end of the log, and returns any bytes in order', async () => {
    const { one, two, store } = await makeScene();
    const data = Uint8Array.from({ length: 70_000 }, (_, at) => at % 256);
    const entries = [
      ...entriesAt(1, '', ...'bcdefghijk'),
      { index: 12, term: 7, kind: 'command', data: data.subarray(1) } as const,
    ];
    await one.take('a');
    await one.write('a', found, { kind: 'append', entries });
    for (const index of [1, 12, 14]) expect(await store.write([one.change('a', append(index, 'x'))])).toEqual([false]);
    const loaded = await two.load('a');
    expect(loaded).toMatchObject({ term: 1, token: 'one a', lastIndex: 12, record: bytesOf('record') });
    expect(loaded.contents).toEqual({ snapshot: undefined, entries });
  });

  it('replaces the snapshot, and keeps the entries after it', async () => {
    const { one } = await makeScene();
    const first = { index: 2, term: 1, chunks: ['', ...'bcdefghijkl'].map(bytesOf) };
    const second = { index: 3, term: 1, chunks: [] };
    await one.take('a');
    await one.write('a', found, append(1, 'a', 'b', 'c'), { kind: 'compact', snapshot: first });
    expect((await one.load('a')).contents).toEqual({ snapshot: first, entries: entriesAt(3, 'c') });
    await one.write('a', { kind: 'compact', snapshot: second });
    expect((await one.describe('a')).lastIndex).toBe(3);
    await one.write('a', append(4, 'd'));
    expect((await one.load('a')).contents).toEqual({ snapshot: second, entries: entriesAt(4, 'd') });
  });

  it('continues a log where it was cut', async () => {
    const { one } = await makeScene();
    await one.take('a');
    await one.write('a', found, append(1, 'a', 'b', 'c'), cutLog(1), append(2, 'new'));
    expect(await one.load('a')).toMatchObject({ lastIndex: 2, contents: { entries: entriesAt(1, 'a', 'new') } });
  });

  it('replaces the end of a log with fewer or more entries in one change', async () => {
    const { one } = await makeScene();
    await one.take('a');
    await one.write('a', found, append(1, 'a', 'b', 'c'), cutLog(1, 'x'));
    expect(await one.load('a')).toMatchObject({ lastIndex: 2, contents: { entries: entriesAt(1, 'a', 'x') } });
    await one.write('a', cutLog(1, 'y', 'z'), append(4, 'd'));
    const entries = entriesAt(1, 'a', 'y', 'z', 'd');
    expect(await one.load('a')).toMatchObject({ lastIndex: 4, contents: { entries } });
  });

  it('loads each customer as it was at one instant', async () => {
    const { one, two } = await makeScene();
    await one.take('a');
    await one.write('a', found);
    for (let index = 1; index <= 10; index++) {
      const compact: Operation = { kind: 'compact', snapshot: { index, term: 1, chunks: [] } };
      const [, { lastIndex, contents }] = await Promise.all([
        one.write('a', append(index, 'x'), compact),
        two.load('a'),
      ]);
      expect((contents.snapshot?.index ?? 0) + contents.entries.length).toBe(lastIndex);
    }
  });
}

function fileCases(makeScene: MakeScene): void {
  it('reads every range of a usage file, however it was appended', async () => {
    const { one, two } = await makeScene();
    await one.take('a');
    await one.write('a', ...file('day', 'abc'), appendFile('day', 3, ''), appendFile('day', 3, 'd'));
    await one.write('a', appendFile('day', 4, 'ef'));
    for (let position = 0; position <= 7; position++)
      for (const length of [0, 1, 3, 100])
        expect(await two.readFile('a', 'day', position, length)).toBe('abcdef'.slice(position, position + length));
    expect((await two.load('a')).files).toEqual(new Map([['day', 6]]));
    expect(await two.readFile('a', 'night')).toBe('');
    expect(await two.readFile('b', 'day')).toBe('');
  });

  it('empties, renames, replaces and removes usage files', async () => {
    const { one } = await makeScene();
    await one.take('a');
    await one.write('a', ...file('draft', 'at first'), ...file('draft', 'new'), ...file('day', 'an older text'));
    await one.write('a', { kind: 'renameFile', from: 'draft', to: 'day' }, appendFile('day', 3, 'er'));
    expect(await one.readFile('a', 'day')).toBe('newer');
    expect(await one.readFile('a', 'draft')).toBe('');
    await one.write('a', { kind: 'createFile', name: 'empty' }, { kind: 'renameFile', from: 'day', to: 'night' });
    expect(Object.fromEntries((await one.load('a')).files)).toEqual({ empty: 0, night: 5 });
    await one.write('a', { kind: 'removeFile', name: 'night' });
    expect(Object.fromEntries((await one.load('a')).files)).toEqual({ empty: 0 });
    expect(await one.readFile('a', 'night')).toBe('');
  });
}

function documentCases(makeScene: MakeScene): void {
  it.each([null, 'a'])('swaps a document of the label %s only if it has the expected contents', async (label) => {
    const { store, other } = await makeScene();
    const key = { label, name: 'doc' };
    const empty = bytesOf('');
    const text = bytesOf('text');
    expect(await store.swapDocument(key, empty, text)).toBe(false);
    expect(await store.swapDocument(key, undefined, undefined)).toBe(true);
    expect(await store.swapDocument(key, undefined, empty)).toBe(true);
    expect(await other.readDocument(key)).toEqual(empty);
    expect(await other.readDocument({ label: label === null ? 'a' : null, name: 'doc' })).toBeUndefined();
    for (const contents of [text, undefined]) {
      expect(await other.swapDocument(key, undefined, contents)).toBe(false);
      expect(await other.swapDocument(key, text, contents)).toBe(false);
    }
    expect(await other.swapDocument(key, empty, text)).toBe(true);
    expect(await store.readDocument(key)).toEqual(text);
    expect(await store.swapDocument(key, text, undefined)).toBe(true);
    expect(await other.readDocument(key)).toBeUndefined();
  });

  it('lets one of two processes swap the same contents', async () => {
    const { store, other } = await makeScene();
    const key = { label: null, name: 'doc' };
    for (let round = 0; round < 3; round++) {
      const expected = await store.readDocument(key);
      const swaps = [store, other].map((each, at) => each.swapDocument(key, expected, bytesOf(`${round} ${at}`)));
      expect((await Promise.all(swaps)).filter(Boolean)).toHaveLength(1);
    }
  });

  it("shares a customer's documents between swaps and changes, also from before its row", async () => {
    const { one, store } = await makeScene();
    await store.swapDocument({ label: 'a', name: 'early' }, undefined, bytesOf('swapped'));
    expect(await store.describe(['a'])).toEqual([]);
    await one.take('a');
    for (const text of ['old', 'new'])
      await one.write('a', { kind: 'writeDocument', name: 'late', contents: bytesOf(text) });
    expect(Object.fromEntries((await one.load('a')).documents)).toEqual({
      early: bytesOf('swapped'),
      late: bytesOf('new'),
    });
    expect(await store.readDocument({ label: 'a', name: 'late' })).toEqual(bytesOf('new'));
  });

  it('lists each customer with a log or a document once, however many there are', async () => {
    const { one, store } = await makeScene();
    const labels = Array.from({ length: 1_100 }, (_, at) => `c${at}`);
    const document: Operation = { kind: 'writeDocument', name: 'doc', contents: bytesOf('') };
    await store.take([...labels, 'empty'].map((label) => one.takeover(label)));
    await store.write(labels.slice(0, 1_050).map((label) => one.change(label, found)));
    await store.write(labels.slice(50).map((label) => one.change(label, document)));
    await store.swapDocument({ label: 'rowless', name: 'doc' }, undefined, bytesOf(''));
    await store.swapDocument({ label: null, name: 'doc' }, undefined, bytesOf(''));
    expect(await one.labels()).toEqual([...labels, 'rowless'].sort());
  });
}
