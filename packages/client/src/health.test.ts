import { LicError, type Runtime, type TransportFactory } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { NameCache } from '@lic/runtime/internal/name-lookup';
import { expect, test } from 'vitest';
import { createClient } from './client.ts';
import { servedProduct } from './testing/product.ts';

test('a client that watches silent servers lets the process exit every 10 s', async () => {
  const { options, runtime, run } = await servedProduct();
  let keepingTimers = 0;
  let pendingDials = 0;
  const setTimer: Runtime['setTimer'] = (afterMs, callback, timerOptions) => {
    if (timerOptions?.keepAlive !== false) keepingTimers += 1;
    return runtime.setTimer(afterMs, callback, timerOptions);
  };
  const hanging: TransportFactory = () => ({
    schemes: ['mem'],
    listen: () => Promise.reject(new Error('A client does not listen.')),
    dial: (_address, dialOptions) =>
      new Promise((_, reject) => {
        pendingDials += 1;
        dialOptions?.signal?.addEventListener('abort', () => {
          pendingDials -= 1;
          reject(new LicError('DIAL_TIMEOUT', 'No answer.'));
        });
      }),
  });
  const pass = (ms: number): Promise<void> => run(new Promise((resolve) => runtime.setTimer(ms, resolve)));
  const client = createClient({
    ...options,
    transports: [hanging],
    runtime: { ...runtime, setTimer },
    connectTimeoutMs: 60_000,
  });
  client.health();
  await pass(50);
  // The timers of the first step were replaced immediately.
  keepingTimers = 0;
  for (let round = 0; round < 3; round++) {
    await pass(5_000);
    expect(pendingDials).toBeGreaterThan(0);
    await pass(5_000);
    expect([pendingDials, keepingTimers]).toEqual([0, 0]);
  }
});

test('servers of another vendor make the client unavailable immediately', async () => {
  const { options, run } = await servedProduct();
  const client = createClient({ ...options, vendorKey: 'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ' });
  await expect(run(client.connect())).rejects.toMatchObject({ code: 'SERVER_NOT_TRUSTED' });
  expect(client.health()).toMatchObject({ ready: false, state: 'unavailable', error: { code: 'SERVER_NOT_TRUSTED' } });
});

test('connect waits for a stalled handshake as long as a checkout does', async () => {
  const { options, runtime, run } = await servedProduct();
  const slow: TransportFactory = (components) => {
    const transport = options.transports[0]!(components);
    return {
      schemes: transport.schemes,
      listen: () => Promise.reject(new Error('A client does not listen.')),
      async dial(address, dialOptions) {
        dialOptions?.onAccepted?.();
        await sleep(runtime, 25_000);
        return transport.dial(address, dialOptions);
      },
    };
  };
  const client = createClient({ ...options, transports: [slow] });
  await run(client.connect());
  expect(client.health().state).toBe('available');
});

test('a client that watches servers lets the process exit while the name servers are silent', async () => {
  const { options, runtime, run } = await servedProduct();
  // A lookup can't be cancelled, and Node can't exit during one.
  let runningLookups = 0;
  const names = new NameCache((_host, _options, found) => {
    runningLookups += 1;
    runtime.setTimer(14_000, () => {
      runningLookups -= 1;
      found(new Error('EAI_AGAIN'), []);
    });
  });
  const unresolved: TransportFactory = () => ({
    schemes: ['mem'],
    listen: () => Promise.reject(new Error('A client does not listen.')),
    async dial(address, dialOptions) {
      await names.addressesOf(address, { runtime, signal: dialOptions?.signal, onLookup: dialOptions?.onLookup });
      throw new Error('The resolver never answers.');
    },
  });
  createClient({ ...options, transports: [unresolved] }).health();
  for (let round = 0; round < 3; round++) {
    await run(sleep(runtime, 5_000));
    expect(runningLookups).toBeGreaterThan(0);
    for (let waitedMs = 0; runningLookups > 0 && waitedMs < 20_000; waitedMs += 50) await run(sleep(runtime, 50));
    expect(runningLookups).toBe(0);
  }
});
