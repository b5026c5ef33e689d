import { describe, expect, test } from 'vitest';
import { servedProduct } from './testing/product.ts';

describe('the signal of a grant agrees with holds', () => {
  test.each<[string, (signal: AbortSignal) => void]>([
    ['aborted', (signal) => expect(signal.aborted).toBe(true)],
    ['reason', (signal) => expect(signal.reason).toEqual({ type: 'lost' })],
    ['throwIfAborted', (signal) => expect(() => signal.throwIfAborted()).toThrow()],
  ])('right after the event loop was blocked for the lease: %s', async (_, expectAborted) => {
    const { client, run, runtime } = await servedProduct();
    const grant = await run(client.checkout('compare'));
    const { signal } = grant;
    const heard: string[] = [];
    signal.addEventListener('abort', () => heard.push('abort'));
    grant.on('lost', () => heard.push('lost'));
    signal.throwIfAborted();
    runtime.work(grant.leaseMs);
    expectAborted(signal);
    expect([heard, grant.holds]).toEqual([['abort', 'lost'], false]);
  });

  test('after a sleep, and when the grant is held again', async () => {
    const { client, run, runtime } = await servedProduct();
    const grant = await run(client.checkout('compare'));
    const { signal } = grant;
    runtime.stepWall(3_600_000);
    expect([signal.aborted, grant.holds]).toEqual([true, false]);
    await run(new Promise((resolve) => grant.on('resumed', resolve)));
    expect([signal.aborted, grant.signal.aborted, grant.holds]).toEqual([true, false, true]);
  });
});
