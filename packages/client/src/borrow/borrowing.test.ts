import { readFileSync } from 'node:fs';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ed25519Scheme } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol/internal';
import { hourMs } from '@lic/runtime/internal/durations';
import fc from 'fast-check';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../client.ts';
import type { Client } from '../client-interface.ts';
import { DenialError } from '../errors/errors.ts';
import { fileBorrowStore } from '../node.ts';
import { memoryStore } from '../testing/borrow-stores.ts';
import { delayedStore } from '../testing/delayed-store.ts';
import { type ServedTriad, serveTriad } from '../testing/served-triad.ts';
import { type OpenBorrowOptions, openBorrow as openBorrowWith } from './open-borrow.ts';
import type { BorrowStore } from './stored-borrow.ts';

const feature = { name: 'compare', count: 2, borrow: { longestSeconds: 7200, countMax: 2 } };

async function serving(features = [feature, { ...feature, name: 'merge' }]): Promise<ServedTriad> {
  const served = await serveTriad(features);
  served.triad.setLeader(1);
  return served;
}

const host = 'laptop';
let processes = 0;
/** A process on the laptop: its client has sockets of its own. */
function clientOf({ network, world, addresses, vendorKey }: ServedTriad, on = host): Client {
  const runtime = world.runtime(`process-${++processes}`);
  return createClient({
    servers: addresses,
    transports: [network.transport(`process-${processes}`)],
    vendorKey,
    identity: { user: 'ann', host: on },
    runtime,
  });
}

/** The borrowed seats that the servers count. */
const seatsOf = ({ triad }: ServedTriad): number =>
  [...triad.ledger.grants()].filter(({ state }) => state === 'borrowed').reduce((sum, { count }) => sum + count, 0);
const openOf = ({ world, vendorKey }: ServedTriad, store: BorrowStore) =>
  openBorrowWith({ store, vendorKey, host, runtime: world.runtime('off line') });

describe('a client that borrows', () => {
  test('stores a token that opens offline, and returns it', { tags: 'guarantee' }, async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const client = clientOf(served);
    const borrowed = await served.run(client.borrow('compare', { store, for: hourMs, count: 2 }));
    expect(borrowed).toMatchObject({ feature: 'compare', version: '12.0', count: 2, user: 'ann', host });
    // Measured in license time, which advances a little until the borrow is decided.
    expect(borrowed.untilMs - borrowed.sinceMs).toBeGreaterThan(hourMs - 1000);
    await served.run(client.close());
    expect(served.triad.ledger.summary().sessions).toBe(0);
    const open = await openOf(served, store);
    expect([open.holds, seatsOf(served)]).toEqual([true, 2]);
    const later = clientOf(served);
    await served.run(later.returnBorrow(store));
    // The local borrow ends before the return is sent.
    expect([open.holds, open.signal.aborted, seatsOf(served), store.text]).toEqual([false, true, 0, undefined]);
    await open.close();
    expect(store.text).toBeUndefined();
    await served.run(later.returnBorrow(store));
  });

  test('accepts an end time instead of a duration', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const until = new Date(Date.UTC(2026, 5, 1) + hourMs);
    const borrowed = await served.run(clientOf(served).borrow('compare', { store, until }));
    expect(borrowed.untilMs).toBe(until.getTime());
  });

  test('is denied like a checkout, and stores nothing then', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const client = clientOf(served);
    const denied = client.borrow('compare', { store, for: 3 * hourMs });
    await expect(served.run(denied)).rejects.toMatchObject({ code: 'BORROW_TOO_LONG' });
    await expect(served.run(denied)).rejects.toBeInstanceOf(DenialError);
    expect(store.text).toBeUndefined();
  });

  test('refuses invalid arguments, and a store that already has a borrow', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const client = clientOf(served);
    const codeOf = (ends: { readonly for?: number; readonly until?: Date }) =>
      // @ts-expect-error: one of the two is required.
      client.borrow('compare', { store, ...ends }).catch(({ code }: { code: string }) => code);
    expect(await codeOf({})).toBe('INVALID_ARGUMENT');
    expect(await codeOf({ for: 1, until: new Date() })).toBe('INVALID_ARGUMENT');
    expect(await codeOf({ for: 0 })).toBe('INVALID_ARGUMENT');
    expect(await codeOf({ until: new Date(Number.NaN) })).toBe('INVALID_ARGUMENT');
    await served.run(client.borrow('compare', { store, for: hourMs }));
    expect(await codeOf({ for: hourMs })).toBe('BORROW_EXISTS');
    const blind = createClient({
      servers: served.addresses,
      transports: [served.network.transport('blind')],
      insecure: true,
      identity: { user: 'ann', host },
    });
    await expect(blind.borrow('compare', { store, for: 1 })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    await expect(blind.returnBorrow(store)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  test('gets its one borrow although the server dies before it answers', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const asked = clientOf(served).borrow('compare', { store, for: hourMs });
    await served.world.run({ until: () => (served.triad.received.get('borrow') ?? 0) > 0, forMs: 5_000 });
    served.kill(1);
    served.world.schedule(300, () => served.triad.setLeader(2));
    expect(await served.run(asked)).toMatchObject({ feature: 'compare' });
    expect(seatsOf(served)).toBe(1);
    expect((await openOf(served, store)).holds).toBe(true);
  });

  test('returns a borrow that was granted after an abort', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const giveUp = new AbortController();
    const client = clientOf(served);
    const asked = client.borrow('compare', { store, for: hourMs, signal: giveUp.signal });
    await served.world.run({ until: () => (served.triad.received.get('borrow') ?? 0) > 0, forMs: 5_000 });
    giveUp.abort(new Error('enough'));
    await expect(asked).rejects.toThrow('enough');
    await served.world.run({ until: () => (served.triad.received.get('return') ?? 0) > 0, forMs: 5_000 });
    await served.world.run({ forMs: 100 });
    expect(seatsOf(served)).toBe(0);
    // The same store and client, but a new id: the old one is being returned.
    expect(await served.run(client.borrow('compare', { store, for: hourMs }))).toMatchObject({ count: 1 });
    expect(seatsOf(served)).toBe(1);
  });

  test('notices that another process has given its borrow back', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    await served.run(clientOf(served).borrow('compare', { store, for: hourMs }));
    const open = await openOf(served, store);
    const elsewhere = { ...store, load: store.load, save: store.save, remove: store.remove };
    await served.run(clientOf(served).returnBorrow(elsewhere));
    expect(open.holds).toBe(true);
    await served.world.run({ until: () => open.signal.aborted, forMs: 61_000 });
    expect([open.holds, store.text]).toEqual([false, undefined]);
  });

  test('sends no request if it is aborted while it reads its store', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const giveUp = new AbortController();
    store.before = () => giveUp.abort(new Error('enough'));
    const asked = clientOf(served).borrow('compare', { store, for: hourMs, signal: giveUp.signal });
    await expect(served.run(asked)).rejects.toThrow('enough');
    expect([served.triad.received.get('borrow'), seatsOf(served), store.text]).toEqual([undefined, 0, undefined]);
  });

  test('takes one seat for two concurrent calls', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const clients = [clientOf(served), clientOf(served)];
    const asked = clients.map((client) => client.borrow('compare', { store, for: hourMs }));
    const [first, second] = await served.run(Promise.allSettled(asked));
    expect([first?.status, second]).toMatchObject(['fulfilled', { reason: { code: 'BORROW_EXISTS' } }]);
    expect([seatsOf(served), (await openOf(served, store)).holds]).toEqual([1, true]);
  });

  test("does not touch another host's borrow before it expires", async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    await served.run(clientOf(served).borrow('compare', { store, for: hourMs }));
    const kept = store.text;
    const other = clientOf(served, 'desktop');
    await expect(served.run(other.borrow('compare', { store, for: hourMs }))).rejects.toMatchObject({
      code: 'BORROW_EXISTS',
      message: expect.stringMatching(/borrowed for host laptop .* Return it first/),
    });
    expect([store.text, seatsOf(served)]).toEqual([kept, 1]);
  });

  test("keeps a stored borrow that the platform can't verify, and does not call it damaged", async () => {
    const served = await serving();
    const [client, store] = [clientOf(served), delayedStore(served.world)];
    await served.run(client.borrow('compare', { store, for: hourMs }));
    const kept = store.text;
    const unsupported = new LicError('CRYPTO_UNSUPPORTED', 'No Ed25519.');
    const verify = vi.spyOn(ed25519Scheme, 'verify').mockRejectedValue(unsupported);
    onTestFinished(() => verify.mockRestore());
    const again = served.run(client.borrow('compare', { store, for: hourMs }));
    await expect(again).rejects.toMatchObject({ code: 'CRYPTO_UNSUPPORTED' });
    expect([store.text, seatsOf(served)]).toEqual([kept, 1]);
  });

  test('returns the borrow of a host with another name, and can then borrow again', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    await served.run(clientOf(served, 'dhcp-17').borrow('compare', { store, for: hourMs }));
    await expect(openOf(served, store)).rejects.toMatchObject({
      code: 'BORROW_OTHER_HOST',
      message: expect.stringContaining('return the seat and borrow again'),
    });
    const client = clientOf(served);
    await served.run(client.returnBorrow(store));
    expect([store.text, seatsOf(served)]).toEqual([undefined, 0]);
    await served.run(client.borrow('compare', { store, for: hourMs }));
    expect([(await openOf(served, store)).holds, seatsOf(served)]).toEqual([true, 1]);
  });

  test('uses and renews its borrow after the case and domain of its name have changed', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    await served.run(clientOf(served, 'Laptop.corp.example').borrow('compare', { store, for: 5_000, count: 2 }));
    expect((await openOf(served, store)).holds).toBe(true);
    await served.world.run({ forMs: 6_000 });
    // The servers still keep both seats, unless the expired borrow is returned first.
    await served.run(clientOf(served).borrow('compare', { store, for: hourMs, count: 2 }));
    expect(seatsOf(served)).toBe(2);
  });

  test('returns a borrow that was granted while it was closing', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const client = clientOf(served);
    const asked = client.borrow('compare', { store, for: hourMs });
    await served.world.run({ until: () => (served.triad.received.get('borrow') ?? 0) > 0, forMs: 5_000 });
    const closed = client.close();
    await expect(served.run(asked)).rejects.toMatchObject({ code: 'CLOSED' });
    await served.run(closed);
    await served.world.run({ forMs: 1000 });
    expect([seatsOf(served), served.triad.ledger.summary().sessions]).toEqual([0, 0]);
  });

  test('later resolves a borrow that no server could answer', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const asked = clientOf(served).borrow('compare', { store, for: hourMs });
    await served.world.run({ until: () => (served.triad.received.get('borrow') ?? 0) > 0, forMs: 5_000 });
    served.triad.hasQuorum = false;
    served.triad.setLeader(null);
    await expect(served.run(asked)).rejects.toMatchObject({ code: 'NO_QUORUM' });
    expect(store.text).toContain('pending');
    served.triad.hasQuorum = true;
    served.triad.setLeader(2);
    await served.run(clientOf(served).borrow('compare', { store, for: hourMs }));
    await served.world.run({ forMs: 20_000 });
    expect(seatsOf(served)).toBe(1);
  });

  test('presents a borrow to the servers', async () => {
    const served = await serving();
    const store = delayedStore(served.world);
    const client = clientOf(served);
    await expect(served.run(client.presentBorrow(store))).rejects.toMatchObject({ code: 'BORROW_UNKNOWN' });
    await served.run(client.borrow('compare', { store, for: hourMs }));
    await served.run(client.presentBorrow(store));
    const long = delayedStore(served.world);
    await long.save(JSON.stringify({ token: 'x'.repeat(protocolLimits.messageBytesMax), markMs: 0 }));
    await expect(served.run(client.presentBorrow(long))).rejects.toMatchObject({
      code: 'REFUSED',
      details: { limit: protocolLimits.messageBytesMax },
    });
    expect(served.triad.received.get('present')).toBe(1);
    const token = JSON.stringify({ licenses: ['x'.repeat(protocolLimits.messageBytesMax)] });
    await long.save(JSON.stringify({ token, markMs: 0 }));
    await served.run(client.presentBorrow(long));
    expect(served.triad.received.get('present')).toBe(2);
  });

  test('never takes a second seat, whatever crashes meanwhile', { tags: 'slow' }, async () => {
    const step = fc.record({
      what: fc.constantFrom('borrow' as const, 'other' as const, 'return' as const),
      /** The process dies at the nth change of its store. */
      crashAt: fc.option(fc.nat(3), { nil: undefined }),
      /** The leader changes, and unanswered commands are committed or lost. */
      movesAfterMs: fc.option(fc.nat(20), { nil: undefined }),
      keepsPending: fc.boolean(),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 6 }), async (steps) => {
        const served = await serving();
        const store = memoryStore();
        let rank = 1;
        for (const { what, crashAt, movesAfterMs, keepsPending } of steps) {
          const client = clientOf(served);
          let changes = 0;
          store.before = () => {
            if (changes++ === crashAt) throw new Error('crashed');
          };
          if (movesAfterMs !== undefined) {
            rank = (rank % 3) + 1;
            const to = rank;
            served.world.schedule(movesAfterMs, () => served.triad.setLeader(to));
            served.triad.keepsPending = keepsPending;
          }
          const asked: Promise<unknown> =
            what === 'return'
              ? client.returnBorrow(store)
              : client.borrow(what === 'borrow' ? 'compare' : 'merge', { store, for: hourMs });
          await served.run(asked.catch(() => undefined));
          await served.run(client.close());
          expect(seatsOf(served)).toBeLessThanOrEqual(1);
          if (store.text?.includes('"token"')) expect(seatsOf(served)).toBe(1);
        }
        store.before = () => undefined;
        await served.run(clientOf(served).returnBorrow(store));
        expect([seatsOf(served), store.text]).toEqual([0, undefined]);
      }),
      { numRuns: 25 },
    );
  });
});

test('the manual shows a product that borrows, and every code of an error', async () => {
  const served = await serving();
  const { vendorKey } = served;
  const client = clientOf(served);
  const runtime = served.world.runtime('off line');
  const openBorrow = (options: OpenBorrowOptions) => openBorrowWith({ ...options, runtime });
  const done: string[] = [];
  const [work, save] = [() => done.push('worked'), () => done.push('saved')];
  const store = delayedStore(served.world);
  await served.run(
    (async () => {
      await client.borrow('compare', { store, for: 5 * 86_400_000 }).catch(() => undefined);
      await client.borrow('compare', { store, for: hourMs });
      {
        const needed = { feature: 'compare', version: '12.0' };
        const borrow = await openBorrow({ ...needed, store, vendorKey, host: 'laptop' });
        borrow.signal.addEventListener('abort', () => save());
        if (borrow.holds) work();
        await client.returnBorrow(store);
        await borrow.close();
      }
    })(),
  );
  expect(done).toEqual(['worked', 'saved']);
  const manual = readFileSync(new URL('../../../../docs/reference/javascript-client.md', import.meta.url), 'utf8');
  const page = manual.slice(manual.indexOf('## Borrowed seats'));
  const example = /```ts\n(.*?)```/s.exec(page)?.[1] ?? 'no example';
  const here = readFileSync(new URL(import.meta.url), 'utf8')
    .split('\n')
    .map((line) => line.trim());
  const lines = example.split('\n').map((line) => line.trim().replace(/(for: [^}]*) }\);$/, '$1 })'));
  const isShown = (line: string) => here.some((own) => own.startsWith(line.replace(/;$/, '')));
  expect(lines.filter((line) => !/^$|^\/\/|^import |fileBorrowStore/.test(line) && !isShown(line))).toEqual([]);
  const sources = [
    'open-borrow.ts',
    'borrowing.ts',
    'stored-borrow.ts',
    '../../../core/src/borrow/borrow-token.ts',
  ].map((name) => readFileSync(new URL(name, import.meta.url), 'utf8'));
  const codes = new Set(sources.flatMap((text) => [...text.matchAll(/'(BORROW_[A-Z_]+)'/g)].map(([, code]) => code)));
  const documented = [...page.matchAll(/^\| `(BORROW_\w+)` \|/gm)].map(([, code]) => code);
  expect(new Set(documented)).toEqual(codes);
});

describe('a borrow file', () => {
  const directory = join(tmpdir(), `lic-borrow-${process.pid}`);
  afterAll(() => rm(directory, { recursive: true, force: true }));

  test('is private to its owner, is written atomically, and can be removed twice', async () => {
    const path = join(directory, 'deep', 'compare.borrow');
    const store = fileBorrowStore(path);
    expect(await store.load()).toBeUndefined();
    await store.remove();
    await Promise.all([store.save('one'), store.save('two'), store.save('three')]);
    expect(await store.load()).toBe('three');
    expect(await readFile(path, 'utf8')).toBe('three');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect(await readdir(join(directory, 'deep'))).toEqual(['compare.borrow']);
    await store.remove();
    await store.remove();
    expect(await store.load()).toBeUndefined();
  });

  test('is one store per path, so a return ends every use of it in this process', () => {
    const path = join(directory, 'compare.borrow');
    expect(fileBorrowStore(join(directory, 'deep', '..', 'compare.borrow'))).toBe(fileBorrowStore(path));
  });

  test('stays intact when several processes write it simultaneously', { tags: 'slow' }, async () => {
    const path = join(directory, 'shared', 'compare.borrow');
    const url = JSON.stringify(new URL('../node.ts', import.meta.url).href);
    const texts = ['long '.repeat(5_000), 'short '.repeat(1_000)];
    // Each writer loads its own module, so that they share only the file, as two processes do. Their pids are set by
    // the test.
    const stores = [];
    for (const at of [1, 2]) {
      const { fileBorrowStore: storeOf } = (await import(/* @vite-ignore */ `${JSON.parse(url)}?${at}`)) as {
        fileBorrowStore: typeof fileBorrowStore;
      };
      const pid = Object.getOwnPropertyDescriptor(process, 'pid')!;
      Object.defineProperty(process, 'pid', { ...pid, value: at });
      stores.push(storeOf(path));
      Object.defineProperty(process, 'pid', pid);
    }
    for (let round = 0; round < 50; round++) {
      await Promise.all(stores.map((store, at) => store.save(texts[at]!)));
      expect(texts).toContain(await readFile(path, 'utf8'));
    }
    expect(await readdir(join(directory, 'shared'))).toEqual(['compare.borrow']);
  });
});
