import { inspect } from 'node:util';
import { silentLogger } from '@lic/interfaces';
import { describe, expect, test, vi } from 'vitest';
import { createClient } from '../client.ts';
import { servedProduct } from '../testing/product.ts';
import { deferAcknowledgement } from './grant.ts';

describe('the signal of a grant agrees with holds', () => {
  test.each<[string, (signal: AbortSignal) => void]>([
    ['aborted', (signal) => expect(signal.aborted).toBe(true)],
    ['reason', (signal) => expect(signal.reason).toMatchObject({ type: 'lost' })],
    ['throwIfAborted', (signal) => expect(() => signal.throwIfAborted()).toThrow('"compare" was lost')],
  ])('right after the event loop was blocked for the lease: %s', async (_, expectAborted) => {
    const { client, run, runtime } = await servedProduct();
    const grant = await run(client.checkout('compare'));
    const { signal } = grant;
    const received: string[] = [];
    signal.addEventListener('abort', () => received.push('abort'));
    grant.on('lost', () => received.push('lost'));
    signal.throwIfAborted();
    runtime.work(grant.leaseMs);
    expectAborted(signal);
    expect([received, grant.holds]).toEqual([['abort', 'lost'], false]);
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

test("the signal's reason is an Error with the fields of the event", async () => {
  const { client, run } = await servedProduct();
  const grant = await run(client.checkout('compare'));
  await run(grant.checkin());
  const reason: unknown = grant.signal.reason;
  expect(reason).toBeInstanceOf(Error);
  expect(String(reason)).toBe('SeatLostError: The checkout of "compare" ended (checkedIn).');
  expect(reason).toMatchObject({ type: 'ended', code: 'checkedIn' });
});

test('console.log and JSON show a grant', async () => {
  const { client, run } = await servedProduct();
  const grant = await run(client.checkout('compare'));
  expect(inspect(grant)).toContain("feature: 'compare'");
  expect(JSON.parse(JSON.stringify(grant))).toMatchObject({ id: grant.id, state: 'holding' });
});

test('the logger is warned of a lost seat, and not of a checkin', async () => {
  const { options, run, runtime } = await servedProduct();
  const warn = vi.fn();
  const client = createClient({ ...options, logger: { ...silentLogger, warn } });
  await run(client.withLicense('compare', () => {}));
  const { signal, leaseMs } = await run(client.checkout('compare'));
  runtime.work(leaseMs);
  expect(signal.aborted).toBe(true);
  expect(warn.mock.calls).toMatchObject([[expect.any(String), { feature: 'compare', type: 'lost' }]]);
});

test('a revoked grant with a deferred acknowledgement keeps its seat until its checkin, also after a failover', async () => {
  const { client, run, triad, world, kill } = await servedProduct();
  const grant = await run(client.checkout('compare'));
  deferAcknowledgement(grant);
  triad.apply({ kind: 'revoke', grants: [grant.id], reason: 'maintenance' });
  await world.run({ forMs: 50 });
  kill(1);
  triad.setLeader(2);
  await world.run({ forMs: 1_000 });
  expect([grant.holds, triad.ledger.summary().grants, triad.received.get('resume')]).toEqual([false, 1, 1]);
  await run(grant.checkin());
  await world.run({ forMs: 50 });
  expect(triad.ledger.summary().grants).toBe(0);
});
