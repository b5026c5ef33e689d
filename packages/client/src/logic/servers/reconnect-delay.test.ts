import { expect, it } from 'vitest';
import { Entropy } from '../entropy.ts';
import { ReconnectDelay } from './reconnect-delay.ts';

const leaseMs = 60_000;
const lease = { lengthMs: leaseMs, untilMs: leaseMs };

function reconnectDelay(): ReconnectDelay {
  const entropy = new Entropy();
  entropy.fill(new Uint8Array(1_024).map((_, at) => at * 37));
  return new ReconnectDelay(entropy);
}

it('does not delay reconnecting if there are few clients', () => {
  const time = reconnectDelay();
  expect(time.afterLoss(5, lease)).toBe(5);
  expect(time.nextMs(5)).toBe(Infinity);
});

it('picks one random delay per loss, at most the announced spread and a quarter of the lease', () => {
  const time = reconnectDelay();
  time.announce({ spreadOverMs: 5_000 });
  const delays = Array.from({ length: 50 }, () => {
    time.found();
    const atMs = time.afterLoss(0, lease);
    expect(time.afterLoss(7, lease)).toBe(atMs);
    expect(time.nextMs(atMs - 1)).toBe(atMs);
    return atMs;
  });
  expect(Math.min(...delays)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...delays)).toBeLessThan(5_000);
  expect(new Set(delays).size).toBeGreaterThan(25);
  time.found();
  expect(time.afterLoss(0, { lengthMs: 4, untilMs: 4 })).toBeLessThan(1);
});

it('waits the total reconnect time for a busy server, and leaves time to try another', () => {
  const time = reconnectDelay();
  expect(time.handshakeWaitMs(leaseMs)).toBe(0);
  time.announce({ returnOverMs: 20_000 });
  expect(time.handshakeWaitMs(leaseMs)).toBe(20_000);
  time.announce({ returnOverMs: 200_000 });
  expect(time.handshakeWaitMs(leaseMs)).toBe(leaseMs / 2);
});

it.each([
  { spreadOverMs: 12_000, lengthMs: 60_000, leftMs: 60_000, withinMs: 12_000 },
  { spreadOverMs: 48_000, lengthMs: 120_000, leftMs: 105_000, withinMs: 30_000 },
  { spreadOverMs: 48_000, lengthMs: 60_000, leftMs: 35_000, withinMs: 5_000 },
])('spreads over $withinMs ms, if $leftMs of $lengthMs ms are left', ({ spreadOverMs, lengthMs, leftMs, withinMs }) => {
  const time = reconnectDelay();
  time.announce({ returnOverMs: spreadOverMs / 3, spreadOverMs });
  const delays = Array.from({ length: 50 }, () => {
    time.found();
    return time.afterLoss(0, { lengthMs, untilMs: leftMs });
  });
  expect(Math.max(...delays)).toBeLessThanOrEqual(withinMs);
  expect(Math.max(...delays)).toBeGreaterThan(0.8 * withinMs);
  expect(time.handshakeWaitMs(lengthMs)).toBe(spreadOverMs / 3);
});
