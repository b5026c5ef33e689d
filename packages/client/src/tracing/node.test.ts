import { AsyncLocalStorage } from 'node:async_hooks';
import { tracingChannel } from 'node:diagnostics_channel';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../client.ts';
import type { ProductClient } from '../client-interface.ts';
import { createClient as createNodeClient } from '../node/sources/node-client.ts';
import type { ClientOptions } from '../options/options.ts';
import { memoryStore } from '../testing/borrow-stores.ts';
import { servedProduct } from '../testing/product.ts';
import { withSeveralSources } from '../testing/several-sources.ts';
import type { CallTrace } from './call-trace.ts';

const channel = tracingChannel<unknown, CallTrace>('lic:client');

/** Records the events of each trace. */
function subscribe(): ReadonlyMap<CallTrace, readonly string[]> {
  const traces = new Map<CallTrace, readonly string[]>();
  const note = (event: string) => (trace: CallTrace) => void traces.set(trace, [...(traces.get(trace) ?? []), event]);
  const subscribers = {
    start: note('start'),
    end: note('end'),
    error: note('error'),
    asyncStart: note('asyncStart'),
    asyncEnd: note('asyncEnd'),
  };
  channel.subscribe(subscribers);
  onTestFinished(() => channel.unsubscribe(subscribers));
  return traces;
}

describe.for<[string, (options: ClientOptions) => ProductClient]>([
  ['the basic client', createClient],
  ["Node's client", createNodeClient],
  ['a client with several sources', withSeveralSources],
])('%s', ([, open]) => {
  test('publishes each call for seats once', async () => {
    const { options, run } = await servedProduct([
      { name: 'compare', count: 9, borrow: { longestSeconds: 7200, countMax: 1 } },
      { name: 'render', count: 9, metered: 'month' },
    ]);
    const client = open(options);
    const traces = subscribe();
    const wanted = [{ feature: 'compare' }];
    const grant = await run(client.checkout('compare', { label: 'job 7' }));
    const grants = await run(client.checkoutAll(wanted));
    const used = await run(client.withLicense('compare', (held) => held));
    await run(client.consume('render'));
    await expect(client.book(wanted, { key: 'A'.repeat(22), signal: AbortSignal.abort('late') })).rejects.toBe('late');
    await run(client.borrow('compare', { store: memoryStore(), for: 60_000 }));
    const error: unknown = await run(client.checkout('unknown')).catch((thrown: unknown) => thrown);
    const features = ['compare'];
    expect([...traces.keys()]).toEqual([
      { call: 'checkout', features, label: 'job 7', grants: [grant], result: grant },
      { call: 'checkoutAll', features, grants, result: grants },
      { call: 'withLicense', features, grants: [used], result: used },
      { call: 'consume', features: ['render'], grants: [], result: expect.objectContaining({ left: 8 }) },
      { call: 'book', features, grants: [], error: 'late' },
      { call: 'borrow', features, grants: [], result: expect.objectContaining({ count: 1 }) },
      { call: 'checkout', features: ['unknown'], grants: [], error },
    ]);
    for (const [trace, events] of traces)
      expect(events).toEqual(['start', 'end', ...('error' in trace ? ['error'] : []), 'asyncStart', 'asyncEnd']);
  });

  test('runs each operation in the context of its own trace, also after a wait', async () => {
    const { options, run } = await servedProduct([{ name: 'compare', count: 1 }]);
    const client = open(options);
    const storage = new AsyncLocalStorage<unknown>();
    channel.start.bindStore(storage, ({ label }) => label);
    onTestFinished(() => {
      channel.start.unbindStore(storage);
      storage.disable();
    });
    const use = (label: string) => client.withLicense('compare', () => storage.getStore(), { label, wait: 10_000 });
    expect(await run(Promise.all([use('first'), use('second')]))).toEqual(['first', 'second']);
  });
});

test.for([
  ['checkout', ['compare', null]],
  ['checkoutAll', ['compare']],
  ['checkoutAll', [[null]]],
  ['withLicense', ['compare', {}]],
] as const)('a traced %s with %j rejects as it would without subscribers', async ([call, values]) => {
  const { client } = await servedProduct();
  subscribe();
  await expect(Reflect.apply(client[call], client, values)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
});
