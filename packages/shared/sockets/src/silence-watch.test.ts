import { runtime } from '@lic/runtime';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SilenceWatch, type Watched } from './silence-watch.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const limits = { pingAfterMs: 5_000, silenceMsMax: 15_000 };

/** A connection that receives nothing unless the test changes it. */
function silent() {
  return { heardBytes: 0, isReading: true, ping: vi.fn(), endSilent: vi.fn() } satisfies Watched;
}

it('uses no more timers for thousands of connections than for a few, and none once they are closed', {
  tags: 'slow',
}, () => {
  const watch = new SilenceWatch({ ...limits, runtime });
  const watched = Array.from({ length: 10_000 }, () => watch.add(silent()));
  expect(vi.getTimerCount()).toBeLessThan(100);
  for (const one of watched) one.cancel();
  expect(vi.getTimerCount()).toBe(0);
});

it('staggers the probes of connections that began together', { tags: 'slow' }, async () => {
  const watch = new SilenceWatch({ ...limits, runtime });
  const connections = Array.from({ length: 1_000 }, silent);
  for (const connection of connections) watch.add(connection);
  let probedBefore = 0;
  for (let ms = 0; ms < limits.pingAfterMs; ms += 20) {
    await vi.advanceTimersByTimeAsync(20);
    const probed = connections.filter(({ ping }) => ping.mock.calls.length > 0).length;
    expect(probed - probedBefore).toBeLessThan(50);
    probedBefore = probed;
  }
  expect(probedBefore).toBe(1_000);
});

it('closes a silent connection on time, whenever it began, and keeps an active one', { tags: 'slow' }, async () => {
  const watch = new SilenceWatch({ ...limits, runtime });
  for (let number = 0; number < 100; number++) {
    const [mute, active] = [silent(), silent()];
    const watched = [watch.add(mute), watch.add(active)];
    await vi.advanceTimersByTimeAsync(limits.silenceMsMax - 1);
    expect(mute.endSilent).not.toHaveBeenCalled();
    active.heardBytes++;
    await vi.advanceTimersByTimeAsync(limits.pingAfterMs + 100);
    expect(mute.endSilent).toHaveBeenCalledOnce();
    expect(active.endSilent).not.toHaveBeenCalled();
    for (const one of watched) one.cancel();
  }
});

it.each([0, 1, 2_499, 2_501, 4_999])('probes within pingAfterMs of traffic that comes after %i ms', async (afterMs) => {
  const connection = silent();
  const watched = new SilenceWatch({ ...limits, runtime }).add(connection);
  await vi.advanceTimersByTimeAsync(afterMs);
  connection.heardBytes++;
  let trafficAtMs = Date.now();
  let longestMs = 0;
  // The other side answers each probe immediately.
  connection.ping.mockImplementation(() => {
    longestMs = Math.max(longestMs, Date.now() - trafficAtMs);
    trafficAtMs = Date.now();
    connection.heardBytes++;
  });
  await vi.advanceTimersByTimeAsync(10 * limits.pingAfterMs);
  expect(connection.ping.mock.calls.length).toBeGreaterThanOrEqual(10);
  expect(longestMs).toBeLessThanOrEqual(limits.pingAfterMs);
  watched.cancel();
});
