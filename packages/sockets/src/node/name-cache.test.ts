import type { LookupFunction } from 'node:net';
import { LicError } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { NameCache, nameLimits } from './name-cache.ts';

/** A cache whose resolver answers only when the test says so. */
function cacheOnResolver() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('client');
  const pending: Parameters<LookupFunction>[2][] = [];
  const cache = new NameCache((_host, _options, done) => void pending.push(done));
  const ask = async (host = 'a.test') =>
    (await cache.addressesOf(host, runtime, new AbortController().signal))[0]?.address;
  const answered = (answer: string | Error, host?: string) => {
    const asked = ask(host);
    if (typeof answer === 'string') pending.shift()?.(null, answer);
    else pending.shift()?.(answer, []);
    return asked;
  };
  return { world, pending, ask, answered };
}

const failure = new LicError('EAI_AGAIN', 'no answer');

it('shares one hanging lookup, uses the previous answer meanwhile, and then takes the new one', async () => {
  const { world, pending, ask, answered } = cacheOnResolver();
  await answered('127.0.0.1');
  const asked = Promise.all([ask(), ask()]);
  await world.run({ forMs: 2 * nameLimits.waitMs });
  expect(await asked).toEqual(['127.0.0.1', '127.0.0.1']);
  expect(pending).toHaveLength(1);
  expect(await answered('127.0.0.2')).toBe('127.0.0.2');
});

it('outlasts a failing name server, but forgets a name that no longer exists', async () => {
  const { answered } = cacheOnResolver();
  await answered('127.0.0.1');
  expect(await answered(failure)).toBe('127.0.0.1');
  await expect(answered(new LicError('ENOTFOUND', 'gone'))).rejects.toThrow('gone');
  await expect(answered(failure)).rejects.toBe(failure);
});

it('forgets the oldest name beyond its limit', async () => {
  const { answered } = cacheOnResolver();
  for (let name = 0; name <= nameLimits.names; name++) await answered('127.0.0.1', `${name}.test`);
  await expect(answered(failure, '0.test')).rejects.toBe(failure);
  expect(await answered(failure, '1.test')).toBe('127.0.0.1');
});
