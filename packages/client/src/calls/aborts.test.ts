import { getEventListeners } from 'node:events';
import { LicError } from '@lic/interfaces';
import { describe, expect, test, vi } from 'vitest';
import { createClient } from '../client.ts';
import type { ProductClient } from '../client-interface.ts';
import { connectTo } from '../connection/direct.ts';
import { isSeatLost } from '../errors/seat-lost.ts';
import { createClient as createNodeClient } from '../node/sources/node-client.ts';
import { withStop } from '../node/sources/source.ts';
import type { ClientOptions } from '../options/options.ts';
import { memoryStore } from '../testing/borrow-stores.ts';
import { servedProduct } from '../testing/product.ts';
import { withSeveralSources } from '../testing/several-sources.ts';

const features = [{ name: 'compare', count: 100, borrow: { longestSeconds: 7200, countMax: 2 } }];
/** An error of lic, which must not be taken for the failure of a source. */
const reason = new LicError('TIMEOUT', 'The caller has given up.');
const bookingKey = 'A'.repeat(22);

/** A promise that the test resolves. */
function gate(): { readonly opened: Promise<void>; readonly open: () => void } {
  let open = (): void => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}

describe.for<[string, (options: ClientOptions) => ProductClient]>([
  ['the basic client', createClient],
  ["Node's client", createNodeClient],
  ['a client with several sources', withSeveralSources],
])('%s', ([, open]) => {
  test('ends each call that waits as soon as its signal aborts', { tags: 'slow' }, async () => {
    const { options, run, killAll, world } = await servedProduct(features);
    const client = open(options);
    const grant = await run(client.checkout('compare'));
    const store = memoryStore();
    await run(client.borrow('compare', { store, for: 60_000 }));
    killAll();
    const wanted = [{ feature: 'compare' }];
    const calls: Record<string, (signal: AbortSignal) => Promise<unknown>> = {
      connect: (signal) => client.connect({ signal }),
      checkout: (signal) => client.checkout('compare', { signal }),
      checkoutAll: (signal) => client.checkoutAll(wanted, { signal }),
      withLicense: (signal) => client.withLicense('compare', () => {}, { signal }),
      consume: (signal) => client.consume('compare', { signal }),
      book: (signal) => client.book(wanted, { key: bookingKey, signal }),
      status: (signal) => client.status({ signal }),
      features: (signal) => client.features({ signal }),
      admin: (signal) => client.admin({ verb: 'admins' }, 'token', { signal }),
      presentBorrow: (signal) => client.presentBorrow(store, { signal }),
      returnBorrow: (signal) => client.returnBorrow(store, { signal }),
      // It waits for the return, which continues.
      borrow: (signal) => client.borrow('compare', { store, for: 60_000, signal }),
      checkin: (signal) => grant.checkin({ signal }),
      close: (signal) => client.close({ signal }),
    };
    await world.run({ forMs: 10 });
    for (const [name, call] of Object.entries(calls)) {
      const abort = new AbortController();
      const abortsAtMs = world.nowMs + 50;
      world.schedule(50, () => abort.abort(reason));
      await expect(run(call(abort.signal)), name).rejects.toBe(reason);
      expect(world.nowMs - abortsAtMs, name).toBeLessThan(100);
      await expect(run(call(abort.signal)), `${name}, aborted before`).rejects.toBe(reason);
    }
  });

  test("aborts the operation with the caller's reason, and holds the seat until it ends", async () => {
    const { options, run, world, triad } = await servedProduct();
    const abort = new AbortController();
    const cleanup = gate();
    const seen: unknown[] = [];
    const call = open({ ...options, retake: true }).withLicense(
      'compare',
      async (grant) => {
        grant.signal.addEventListener('abort', () => seen.push(grant.signal.reason, grant.holds));
        abort.abort(reason);
        await cleanup.opened;
        grant.signal.throwIfAborted();
      },
      { signal: abort.signal },
    );
    await world.run({ until: () => seen.length > 0, forMs: 60_000 });
    await world.run({ forMs: 100 });
    expect([...seen, triad.ledger.summary().grants]).toEqual([reason, true, 1]);
    cleanup.open();
    await expect(run(call)).rejects.toBe(reason);
    expect(triad.ledger.summary().grants).toBe(0);
  });

  test('gives concurrent calls one listener on their signal, and leaves none', { tags: 'slow' }, async () => {
    const { options, run } = await servedProduct(features);
    const client = open(options);
    const { signal } = new AbortController();
    const listeners = (): number => getEventListeners(signal, 'abort').length;
    const counts = await run(
      Promise.all(Array.from({ length: 20 }, () => client.withLicense('compare', listeners, { signal }))),
    );
    await expect(run(client.withLicense('compare', () => Promise.reject(reason), { signal }))).rejects.toBe(reason);
    await expect(run(client.checkout('unknown', { signal }))).rejects.toThrow('unknown');
    await run(client.borrow('compare', { store: memoryStore(), for: 60_000, signal }));
    await run(client.features({ signal }));
    await run(client.close({ signal }));
    expect([new Set(counts), listeners()]).toEqual([new Set([1]), 0]);
  });
});

test('a signal that the operation first reads after the abort has aborted', async () => {
  const { client, run } = await servedProduct();
  const abort = new AbortController();
  const call = client.withLicense(
    'compare',
    (grant): unknown => {
      abort.abort(reason);
      return grant.signal.reason;
    },
    { signal: abort.signal },
  );
  expect(await run(call)).toBe(reason);
});

test("a lost seat still aborts an operation that has a caller's signal", async () => {
  const { client, run, runtime } = await servedProduct();
  const call = client.withLicense(
    'compare',
    ({ signal, leaseMs }): unknown => {
      runtime.work(leaseMs);
      return signal.reason;
    },
    { signal: new AbortController().signal },
  );
  expect(await run(call)).toSatisfy(isSeatLost);
});

test('a checkin or close with an aborted signal still frees the seats', async () => {
  const { client, run, world, triad } = await servedProduct();
  const [first] = await run(Promise.all([client.checkout('compare'), client.checkout('compare')]));
  const signal = AbortSignal.abort(reason);
  await expect(first.checkin({ signal })).rejects.toBe(reason);
  await world.run({ forMs: 100 });
  expect(triad.ledger.summary().grants).toBe(1);
  await expect(client.close({ signal })).rejects.toBe(reason);
  await world.run({ forMs: 100 });
  expect(triad.ledger.summary().grants).toBe(0);
});

test('an aborted return completes in the background', async () => {
  const { client, run, world, triad } = await servedProduct(features);
  const store = memoryStore();
  await run(client.borrow('compare', { store, for: 60_000 }));
  const abort = new AbortController();
  const returned = client.returnBorrow(store, { signal: abort.signal });
  abort.abort(reason);
  await expect(returned).rejects.toBe(reason);
  await world.run({ until: () => store.text === undefined, forMs: 5_000 });
  expect([store.text, ...triad.ledger.grants()]).toEqual([undefined]);
});

test("a request on one server's connection can be aborted", async () => {
  const { options, run, addresses } = await servedProduct();
  const connection = await run(connectTo(addresses[0]!, options));
  const abort = new AbortController();
  const { signal } = abort;
  const calls = [connection.status({ signal }), connection.admin({ verb: 'admins' }, undefined, { signal })];
  abort.abort(reason);
  expect(await Promise.allSettled(calls)).toMatchObject([{ reason }, { reason }]);
});

test("a source's stop is combined with the caller's signal only for the time of the call", async () => {
  const { signal } = new AbortController();
  const stop = new AbortController();
  const call = vi.fn(async (options: { signal: AbortSignal }): Promise<unknown> => {
    stop.abort(reason);
    return options.signal.reason;
  });
  expect(await withStop({ signal }, stop.signal, call)).toBe(reason);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
