import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { FirefoxBackoff } from './firefox-backoff.ts';

const address = 'ws://lic.example:7412';

/** Dials at a given time, and returns the URL that was used. */
function setUp(): (atMs: number, outcome: 'opens' | 'fails') => Promise<string> {
  let nowMs = 0;
  const backoff = new FirefoxBackoff({ ...runtime, now: () => nowMs, monotonic: () => nowMs });
  return (atMs, outcome) => {
    nowMs = atMs;
    return backoff
      .dial(address, (url) => (outcome === 'opens' ? Promise.resolve(url) : Promise.reject(new Error(url))))
      .catch(({ message }: Error) => message);
  };
}

it('never dials a URL that Firefox would delay, and dials the plain address at least once a minute', async () => {
  const dial = setUp();
  // Firefox's longest delays, after the connection was lost at time 0.
  const delays = new Map([[address, { lengthMs: 400, untilMs: 400 }]]);
  let plainMs = 0;
  for (let atMs = 400; atMs < 600_000; atMs += 250) {
    const url = await dial(atMs, 'fails');
    const delay = delays.get(url);
    expect(delay?.untilMs ?? 0).toBeLessThanOrEqual(atMs);
    const lengthMs = delay === undefined ? 400 : Math.min(delay.lengthMs * 1.5, 60_000);
    delays.set(url, { lengthMs, untilMs: atMs + lengthMs });
    if (url === address) plainMs = atMs;
    expect(atMs - plainMs).toBeLessThanOrEqual(60_000);
  }
});

it('begins with the shortest delay again once the plain address has worked', async () => {
  const dial = setUp();
  for (const atMs of [0, 10_000, 20_000, 30_000]) await dial(atMs, 'fails');
  expect(await dial(40_000, 'opens')).toBe(address);
  await dial(50_000, 'fails');
  expect(await dial(50_600, 'opens')).toBe(address);
});
