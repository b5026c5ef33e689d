import { describe, expect, test } from 'vitest';
import { defaultTiming } from '../logic/timing.ts';
import type { CheckoutOptions } from '../options/options.ts';
import { delayedStore } from '../testing/delayed-store.ts';
import { servedProduct } from '../testing/product.ts';

const noServer = { code: 'NO_SERVER' };
const { controlWaitMs } = defaultTiming;

describe('a checkout with failFast', () => {
  test('fails once every address has refused, while another one goes on waiting', async () => {
    const { client, run, world, killAll, addresses } = await servedProduct();
    killAll();
    const patient = client.checkout('compare');
    const details = { servers: addresses.map((address) => ({ address, code: 'DIAL_REFUSED' })) };
    for (let again = 0; again < 3; again++)
      await expect(run(client.checkout('compare', { failFast: true }))).rejects.toMatchObject({ ...noServer, details });
    expect(world.nowMs).toBeLessThan(controlWaitMs / 10);
    await expect(run(patient)).rejects.toMatchObject(noServer);
    expect(world.nowMs).toBeGreaterThanOrEqual(controlWaitMs);
  });

  test('waits for an election while a server answers', async () => {
    const { client, run, world, kill, triad } = await servedProduct();
    kill(1);
    world.schedule(3_000, () => triad.setLeader(3));
    expect((await run(client.checkout('compare', { failFast: true }))).holds).toBe(true);
  });
});

describe('a checkout with orBorrowed', () => {
  async function traveller() {
    const terms = {
      name: 'compare',
      count: 3,
      expiresAt: '2026-12-31',
      supportedUntil: '2026-06-30',
      borrow: { longestSeconds: 7200, countMax: 2 },
    };
    const product = await servedProduct([terms]);
    const { client, run } = product;
    const [store, releasedAt] = [delayedStore(product.world), '2026-01-01'];
    const { untilMs } = await run(client.borrow('compare', { store, for: 600_000, count: 2, releasedAt }));
    const checkout = (options: CheckoutOptions = {}, feature = 'compare') =>
      run(client.checkout(feature, { orBorrowed: store, releasedAt, ...options }));
    return { ...product, store, untilMs, checkout };
  }

  test('leaves the decision to servers that answer', async () => {
    const { checkout } = await traveller();
    expect((await checkout()).borrowedUntil).toBeUndefined();
    await expect(checkout()).rejects.toMatchObject({ code: 'NO_SEATS' });
  });

  test('takes the borrowed seats immediately without servers, and no more than those', { tags: 'slow' }, async () => {
    const { checkout, killAll, world, untilMs, client, run } = await traveller();
    killAll();
    const grant = await checkout();
    expect(world.nowMs).toBeLessThan(controlWaitMs / 10);
    expect(grant).toMatchObject({
      holds: true,
      count: 1,
      borrowedUntil: new Date(untilMs),
      expiresAt: new Date('2027-01-01'),
    });
    expect((await checkout({ count: 2, countMin: 1 })).count).toBe(1);
    await expect(checkout()).rejects.toMatchObject(noServer);
    await grant.checkin();
    const again = await checkout();
    await run(client.close());
    expect(again.ended).toEqual({ code: 'checkedIn' });
  });

  test('ends with the borrow', async () => {
    const { checkout, killAll, runtime, untilMs } = await traveller();
    killAll();
    const grant = await checkout();
    const { signal } = grant;
    runtime.stepWall(untilMs - runtime.now());
    expect([signal.aborted, grant.holds, grant.ended]).toEqual([true, false, { code: 'expired' }]);
    runtime.stepWall(-600_000);
    await expect(checkout()).rejects.toMatchObject(noServer);
  });

  test('uses no borrow that does not cover the request', { tags: 'slow' }, async () => {
    const { checkout, killAll, store, world } = await traveller();
    killAll();
    await expect(checkout({}, 'merge')).rejects.toMatchObject(noServer);
    for (const options of [
      { version: '13' },
      { count: 3 },
      { releasedAt: '2026-07-01' },
      { orBorrowed: delayedStore(world) },
    ])
      await expect(checkout(options)).rejects.toMatchObject(noServer);
    store.text = store.text?.replace('ann', 'bob');
    await expect(checkout()).rejects.toMatchObject(noServer);
  });
});
