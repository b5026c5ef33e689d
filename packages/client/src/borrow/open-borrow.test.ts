import { ed25519Scheme, signLicense } from '@lic/core';
import { signBorrowToken } from '@lic/core/internal';
import { hourMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, test } from 'vitest';
import { delayedStore } from '../testing/delayed-store.ts';
import { openBorrow } from './open-borrow.ts';
import { saveBorrow } from './stored-borrow.ts';

const keysOf = (seed: number) => ed25519Scheme.generate(new Uint8Array(32).fill(seed));
const [vendor, server] = await Promise.all([keysOf(1), keysOf(2)]);
const license = await signLicense({
  terms: {
    vendor: 'acme',
    licensee: 'Test',
    servers: [{ rank: 1, name: 's1', address: 'tcp://s1:7411', key: server.publicKey }],
    features: [{ name: 'compare', version: '12.0', count: 1, borrow: { longestSeconds: 3600, countMax: 1 } }],
  },
  privateKeyPem: vendor.privateKeyPem,
  id: 'license-1',
  issuedAt: '2026-01-01T00:00:00Z',
});

async function borrowed() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('laptop');
  const store = delayedStore(world);
  const sinceMs = runtime.now();
  const token = await signBorrowToken(
    {
      borrow: 'b'.repeat(22),
      feature: 'compare',
      version: '12.0',
      count: 1,
      user: 'ann',
      host: 'laptop',
      sinceMs,
      untilMs: sinceMs + hourMs,
      instance: 'triad-1',
      licenses: [license],
      server: server.publicKey,
    },
    server.privateKeyPem,
  );
  await saveBorrow(store, { token, markMs: sinceMs });
  const open = (host = 'laptop') => openBorrow({ store, vendorKey: vendor.publicKey, host, runtime });
  const pass = (forMs: number) => world.run({ forMs });
  return { pass, runtime, store, open };
}

describe('a borrow without any server', () => {
  test('opens only for its feature, up to its version', async () => {
    const { store, runtime } = await borrowed();
    const open = (feature: string, version: string) =>
      openBorrow({ store, vendorKey: vendor.publicKey, host: 'laptop', runtime, feature, version });
    const refused = { code: 'NOT_COVERED', details: { reason: 'REQUEST' } };
    await expect(open('enterprise', '12.0')).rejects.toMatchObject(refused);
    await expect(open('compare', '12.1')).rejects.toMatchObject(refused);
    await expect(open('', '12.0')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    for (const version of ['11.5', '12']) expect(await open('compare', version)).toMatchObject({ holds: true });
  });

  test('holds until it expires, and reports that once', async () => {
    const { pass, open } = await borrowed();
    const borrow = await open();
    expect(borrow).toMatchObject({ holds: true, borrow: { feature: 'compare', count: 1 } });
    await pass(hourMs - 1000);
    expect([borrow.holds, borrow.signal.aborted]).toEqual([true, false]);
    await pass(1000);
    expect([borrow.holds, borrow.signal.aborted]).toEqual([false, true]);
    await expect(open()).rejects.toMatchObject({ code: 'BORROW_OVER' });
  });

  test('is not extended by setting the clock back', async () => {
    const { pass, runtime, open } = await borrowed();
    const borrow = await open();
    await pass(hourMs / 2);
    await borrow.close();
    runtime.stepWall(-hourMs);
    const again = await open();
    await pass(hourMs / 2 - 1000);
    expect(again.holds).toBe(true);
    await pass(1000);
    expect(again.holds).toBe(false);
    runtime.stepWall(-hourMs);
    await expect(open()).rejects.toMatchObject({ code: 'BORROW_OVER' });
  });

  test('ends immediately if the clock is set past its expiry', async () => {
    const { runtime, open } = await borrowed();
    const borrow = await open();
    runtime.stepWall(hourMs);
    expect(borrow.holds).toBe(false);
    runtime.stepWall(-hourMs);
    expect(borrow.holds).toBe(false);
  });

  test('is refused on another host, and if the store is empty or damaged', async () => {
    const { store, open } = await borrowed();
    await expect(open('desktop')).rejects.toMatchObject({ code: 'BORROW_OTHER_HOST' });
    store.text = store.text!.replace('\\"count\\":1', '\\"count\\":2');
    await expect(open()).rejects.toMatchObject({ code: 'BORROW_SIGNATURE' });
    store.text = 'gone';
    await expect(open()).rejects.toMatchObject({ code: 'BORROW_INVALID' });
    store.text = undefined;
    await expect(open()).rejects.toMatchObject({ code: 'BORROW_UNKNOWN' });
  });
});
