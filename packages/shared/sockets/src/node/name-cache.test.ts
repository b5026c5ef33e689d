import { LicError, type LookupOptions, lookupFailureOf } from '@lic/interfaces';
import { lookupLimits, NameCache, type Resolver } from '@lic/runtime/internal/name-lookup';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { dialWithin } from './dial-within.ts';
import { connectTcp } from './open-socket.ts';
import { httpProxy } from './proxies/http-proxy.ts';

/** A cache whose resolver answers only when the test says so. */
function cacheOnResolver() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('client');
  const pending: Parameters<Resolver>[2][] = [];
  const cache = new NameCache((_host, _options, done) => void pending.push(done));
  const ask = async (host = 'a.test', options: Partial<LookupOptions> = {}) =>
    (await cache.addressesOf(host, { runtime, ...options }))[0]?.address;
  const answered = (answer: string | Error, host?: string) => {
    const asked = ask(host);
    if (typeof answer === 'string') pending.shift()?.(null, answer);
    else pending.shift()?.(answer, []);
    return asked;
  };
  return { world, runtime, cache, pending, ask, answered };
}

const failure = new LicError('EAI_AGAIN', 'no answer');
const unknown = new LicError('ENOTFOUND', 'gone');

it('shares one hanging lookup, uses the previous answer meanwhile, and then takes the new one', async () => {
  const { world, pending, ask, answered } = cacheOnResolver();
  await answered('127.0.0.1');
  const asked = Promise.all([ask(), ask()]);
  await world.run({ forMs: 2 * lookupLimits.waitMs });
  expect(await asked).toEqual(['127.0.0.1', '127.0.0.1']);
  // No time passes: the lookup is known to be slow.
  expect(await ask()).toBe('127.0.0.1');
  expect(pending).toHaveLength(1);
  pending.shift()?.(null, '127.0.0.2');
  await world.run({ forMs: 1 });
  expect(await ask()).toBe('127.0.0.2');
});

it('keeps the answer of a lookup that its caller gave up, and does not ask a slow resolver again immediately', async () => {
  const { world, pending, ask } = cacheOnResolver();
  const asked = ask('a.test', { lookupMsMax: 2_000 }).catch(lookupFailureOf);
  await world.run({ forMs: 5_000 });
  expect(await asked).toBe('resolver-slow');
  pending.shift()?.(null, '127.0.0.1');
  await world.run({ forMs: lookupLimits.slowAnswerMs - 1 });
  expect([await ask(), pending.length]).toEqual(['127.0.0.1', 0]);
  await world.run({ forMs: 2 });
  expect([await ask(), pending.length]).toEqual(['127.0.0.1', 1]);
});

it('outlasts a failing name server, but forgets a name that no longer exists', async () => {
  const { answered } = cacheOnResolver();
  await answered('127.0.0.1');
  expect(await answered(failure)).toBe('127.0.0.1');
  expect(await answered(unknown).catch(lookupFailureOf)).toBe('name-unknown');
  expect(await answered(failure).catch(lookupFailureOf)).toBe('resolver-failed');
});

it('forgets the oldest name beyond its limit', { tags: 'slow' }, async () => {
  const { answered } = cacheOnResolver();
  for (let name = 0; name <= lookupLimits.names; name++) await answered('127.0.0.1', `${name}.test`);
  await expect(answered(failure, '0.test')).rejects.toMatchObject({ cause: failure });
  expect(await answered(failure, '1.test')).toBe('127.0.0.1');
});

it('prefetches a name immediately only if the resolver is known to be quick', async () => {
  const { world, runtime, cache, pending, answered } = cacheOnResolver();
  cache.prefetch('b.test', runtime);
  expect(pending).toHaveLength(0);
  await world.run({ forMs: lookupLimits.prefetchDelayMs + 1 });
  pending.shift()?.(null, '127.0.0.2');
  await world.run({ forMs: 1 });
  expect(await answered(failure, 'b.test')).toBe('127.0.0.2');
  cache.prefetch('b.test', runtime);
  cache.prefetch('c.test', runtime);
  expect(pending).toHaveLength(1);
});

const address = { scheme: 'tcp', host: 'a.test', port: 1 };

it('gives a server its whole time after a slow lookup', async () => {
  const { world, runtime } = cacheOnResolver();
  const startedMs = runtime.monotonic();
  const dial = dialWithin({ address, runtime, dialMsMax: 2_000, signal: undefined }, (signal, _accepted, lookingUp) => {
    lookingUp('started');
    runtime.setTimer(5_000, () => lookingUp('resolved'));
    return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
  }).catch((error: unknown) => [lookupFailureOf(error), Math.round(runtime.monotonic() - startedMs)]);
  await world.run({ forMs: 8_000 });
  expect(await dial).toEqual([undefined, 7_000]);
});

it.each([
  ['name-unknown', 'DIAL_FAILED', unknown],
  ['resolver-failed', 'DIAL_FAILED', failure],
  ['resolver-slow', 'DIAL_TIMEOUT', undefined],
])('reports %s as %s, and names the resolver, also for a proxy', async (lookup, code, error) => {
  for (const connect of [connectTcp, httpProxy('proxy.test:3128') ?? connectTcp]) {
    const { world, runtime } = cacheOnResolver();
    const resolver: Resolver = (_host, _options, found) => error && found(error, []);
    const dial = dialWithin({ address, runtime, dialMsMax: 2_000, signal: undefined }, (signal, _accepted, onLookup) =>
      connect({ address, runtime, signal, onLookup, lookup: resolver }),
    ).catch((cause: unknown) => cause);
    await world.run({ forMs: lookupLimits.lookupMsMax + 1 });
    expect(await dial).toMatchObject({ code, details: { lookup }, message: expect.stringContaining('DNS resolver') });
  }
});
