import { errorCode, type LicError, silentLogger } from '@lic/interfaces';
import { blockLimits } from '@lic/runtime/internal/blocked-time';
import type { VirtualRuntime } from '@lic/testkit';
import { describe, expect, test, vi } from 'vitest';
import { createClient } from '../client.ts';
import { connectTo } from '../connection/direct.ts';
import type { ClientOptions } from '../options/options.ts';
import { servedProduct } from '../testing/product.ts';

const leaseMs = 10_000;

async function busyProduct(count: number, more: Pick<ClientOptions, 'controlWaitMs' | 'retake'> = {}) {
  const product = await servedProduct([{ name: 'compare', count }]);
  const { world, network, options } = product;
  const warn = vi.fn();
  return {
    ...product,
    warn,
    client: createClient({ ...options, logger: { ...silentLogger, warn }, ...more }),
    colleague: createClient({ ...options, transports: [network.transport('desk')], runtime: world.runtime('desk') }),
  };
}

/** Blocks the thread again in each iteration of its event loop. */
function keepBusy(runtime: VirtualRuntime, blockMs: number): void {
  runtime.work(blockMs);
  runtime.setTimer(2, () => keepBusy(runtime, blockMs));
}

describe('a blocked thread', () => {
  test('causes no refusal and no new connection with 20 callers that compute', async () => {
    const { client, runtime, run, hellos } = await busyProduct(20, { controlWaitMs: 1_000 });
    const caller = async () => {
      for (let round = 0; round < 3; round++) await client.withLicense('compare', () => runtime.work(400));
    };
    await run(Promise.all(Array.from({ length: 20 }, caller)));
    expect(hellos).toHaveLength(1);
  });

  test('lets no checkin expire the calls whose answers lie unread', async () => {
    const { client, runtime, run, hellos } = await busyProduct(3, { controlWaitMs: 1_000 });
    const [first, second] = await run(Promise.all([client.checkout('compare'), client.checkout('compare')]));
    const pending = [client.checkout('compare'), client.status(), first.checkin()];
    runtime.work(6_000);
    await run(Promise.all([...pending, second.checkin()]));
    expect(hellos).toHaveLength(1);
  });

  test.each([0, 2, 4, 6, 8])('does not end a connection attempt that began %i ms earlier', async (afterMs) => {
    const { client, runtime, world, run, options, addresses } = await busyProduct(1);
    const direct = connectTo(addresses[0]!, options).then((connection) => connection.status());
    const calls = Promise.all([client.withLicense('compare', () => 'done', { failFast: true }), direct]);
    await world.run({ forMs: afterMs });
    runtime.work(35_000);
    expect(await run(calls)).toMatchObject(['done', {}]);
  });

  test('is forgiven one block of any length', async () => {
    const { client, runtime, world, run } = await busyProduct(1);
    const result = client.withLicense('compare', () => 'done');
    runtime.work(300_000);
    await world.run({ forMs: 299_000 });
    expect(await run(result)).toBe('done');
  });

  test('extends the wait in an outage only up to the limit, and is named in the error', async () => {
    const { client, runtime, world, killAll } = await busyProduct(1);
    killAll();
    const failures: LicError[] = [];
    client.checkout('compare').catch((error) => failures.push(error));
    keepBusy(runtime, 2_000);
    await world.run({ forMs: blockLimits.extensionMsMax });
    expect(failures).toEqual([]);
    await world.run({ forMs: 18_000 });
    expect(failures).toMatchObject([
      { code: 'NO_SERVER', message: expect.stringMatching(/^This program's thread was blocked/) },
    ]);
  });

  test('is not taken for a fault of the network when it outlasts the session of a checkin', async () => {
    const { client, runtime, world, run, killAll } = await busyProduct(1);
    const grant = await run(client.checkout('compare'));
    killAll();
    await world.run({ forMs: 10 });
    const checkin = grant.checkin();
    runtime.work(1.2 * leaseMs);
    await expect(run(checkin)).rejects.toThrow(/blocked.*after the reclaim timeout\.$/);
  });

  test("does not extend the caller's wait for a seat", async () => {
    const { client, colleague, runtime, world, run, killAll } = await busyProduct(1);
    await run(colleague.checkout('compare'));
    const outcome = client.checkout('compare', { wait: 5_000 }).catch(errorCode);
    await world.run({ forMs: 100 });
    killAll();
    keepBusy(runtime, 1_000);
    expect(await run(outcome)).toBe('WAIT_OVER');
    expect(world.nowMs).toBeLessThan(10_000);
  });

  test.each(['returns', 'awaits', 'closes'])(
    'that outlasts the reclaim timeout gives `lost` to an operation that then %s',
    async (next) => {
      const { client, runtime, run, warn } = await busyProduct(1);
      const states: string[] = [];
      const result = client.withLicense('compare', async (grant) => {
        grant.on('lost', () => states.push(grant.state));
        runtime.work(3 * leaseMs);
        if (next === 'awaits') await new Promise((resolve) => grant.on('ended', resolve));
        if (next === 'closes') await client.close();
        return 'done';
      });
      expect([await run(result), states]).toEqual(['done', ['lost']]);
      expect(warn.mock.calls[0]?.[1]).toMatchObject({ type: 'lost', blockedMs: expect.closeTo(3 * leaseMs, -3) });
    },
  );

  test('is not looked for while the client only holds a seat and waits in the queue', { tags: 'slow' }, async () => {
    const { client, runtime, world, run } = await busyProduct(1);
    await run(client.checkout('compare'));
    void client.checkout('compare', { wait: 600_000 });
    await world.run({ forMs: 1_000 });
    const setTimer = vi.spyOn(runtime, 'setTimer');
    await world.run({ forMs: leaseMs });
    expect(setTimer.mock.calls.map(([delayMs]) => delayMs)).not.toContain(blockLimits.checkEveryMs);
  });
});

describe.each([false, true])('withLicense with retake: %s', (retake) => {
  /** A call whose process stalls for `stallMs` between the request and its answer. */
  async function stalledCall(stallMs: number, signal?: AbortSignal) {
    const product = await busyProduct(1, { retake });
    const { client, runtime, world, run } = product;
    await run(client.withLicense('compare', () => {}));
    const operation = vi.fn(({ holds }) => holds);
    const outcome = client.withLicense('compare', operation, { signal }).catch((error: unknown) => error);
    runtime.pause();
    await world.run({ forMs: stallMs });
    const resume = () => {
      runtime.resume();
      return run(outcome);
    };
    return { ...product, operation, resume };
  }

  test('does not start on a seat that a colleague has by now', async () => {
    const { colleague, operation, resume, run } = await stalledCall(2 * leaseMs);
    await run(colleague.checkout('compare'));
    expect(await resume()).toMatchObject({ code: 'NO_SEATS' });
    expect(operation).not.toHaveBeenCalled();
  });

  test.each([0.6, 2])('runs once on a held seat after a stall of %f leases', async (leases) => {
    const { colleague, operation, resume, run } = await stalledCall(leases * leaseMs);
    expect(await resume()).toBe(true);
    expect(operation).toHaveBeenCalledOnce();
    await run(colleague.checkout('compare'));
  });

  test.each([
    [0.4, true],
    [0.6, expect.objectContaining({ code: 'NO_SERVER' })],
  ])('needs a server only with less than half of the lease: a stall of %f leases', async (leases, outcome) => {
    const { killAll, resume } = await stalledCall(leases * leaseMs);
    killAll();
    expect(await resume()).toEqual(outcome);
  });

  test.each([0, 1])('confirms a grant whose answer has outlasted a sleep, after %i earlier calls', async (calls) => {
    const { client, runtime, world, triad, run, killAll } = await busyProduct(1, { retake });
    if (calls > 0) await run(client.withLicense('compare', () => {}));
    const outcome = client.withLicense('compare', () => 'started').catch(errorCode);
    await world.run({ until: () => [...triad.ledger.grants()].length > 0 });
    runtime.pause();
    await world.run({ forMs: 10 });
    killAll();
    runtime.stepWall(3_600_000);
    runtime.resume();
    expect(await run(outcome)).toBe('NO_SERVER');
  });

  test('rejects if the grant was revoked meanwhile', async () => {
    const { triad, operation, resume } = await stalledCall(0.6 * leaseMs);
    triad.apply({ kind: 'revoke', grants: [...triad.ledger.grants()].map(({ id }) => id), reason: 'maintenance' });
    expect(await resume()).toMatchObject({ code: 'GRANT_ENDED', details: { reason: 'revoked' } });
    expect(operation).not.toHaveBeenCalled();
  });

  test.each(['signal', 'close'])('stops waiting for a confirmation at a %s', async (cause) => {
    const abort = new AbortController();
    const { client, world, killAll, resume } = await stalledCall(0.6 * leaseMs, abort.signal);
    killAll();
    const stoppedMs = world.nowMs + 500;
    world.schedule(500, () => (cause === 'signal' ? abort.abort({ code: 'MINE' }) : void client.close()));
    expect(await resume()).toMatchObject({ code: cause === 'signal' ? 'MINE' : 'CLOSED' });
    expect(world.nowMs).toBeCloseTo(stoppedMs);
  });

  test('gives up if three grants in a row are reclaimed before the start', async () => {
    const { client, runtime, run } = await busyProduct(9, { retake });
    await run(client.withLicense('compare', () => {}));
    const calls = [1, 2, 3, 4].map(() =>
      client.withLicense('compare', () => runtime.work(1.4 * leaseMs)).catch(errorCode),
    );
    expect(await run(Promise.all(calls))).toEqual([undefined, undefined, undefined, 'GRANT_ENDED']);
  });

  test('starts operations in their order, and each keeps its seat for half of a lease', async () => {
    const { client, runtime, run } = await busyProduct(9, { retake });
    await run(client.withLicense('compare', () => {}));
    const numbers = [1, 2, 3, 4, 5, 6, 7, 8, 9];
    const held: number[] = [];
    const calls = numbers.map((number) =>
      client.withLicense('compare', (grant) => {
        runtime.work(0.45 * leaseMs);
        if (grant.holds) held.push(number);
      }),
    );
    await run(Promise.all(calls));
    expect(held).toEqual(numbers);
  });
});
