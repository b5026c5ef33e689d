import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createClient } from '../client.ts';
import type { Client } from '../client-interface.ts';
import { DenialError } from '../errors/errors.ts';
import { type ServedTriad, serveTriad } from '../testing/served-triad.ts';

async function serving(): Promise<ServedTriad> {
  const served = await serveTriad([
    { name: 'render', count: 1000, metered: 'month' },
    { name: 'compare', count: 5 },
  ]);
  served.triad.setLeader(1);
  return served;
}

const clientOf = ({ network, world, addresses, vendorKey }: ServedTriad): Client =>
  createClient({
    servers: addresses,
    transports: [network.transport('ws-17')],
    vendorKey,
    identity: { user: 'ann', host: 'ws-17' },
    runtime: world.runtime('client'),
  });

/** The units that the servers count. */
const usedOf = ({ triad }: ServedTriad): number | undefined =>
  triad.ledger.pools().find(({ feature }) => feature === 'render')?.inUse;
const endSessions = (triad: ServedTriad['triad']) => {
  for (const session of [...triad.ledger.sessionIds()]) triad.apply({ kind: 'reclaim', session, silentMs: 1e9 });
};
const received = (served: ServedTriad, what: string) =>
  served.world.run({ until: () => (served.triad.received.get(what) ?? 0) > 0, forMs: 5_000 });

describe('a client that consumes', () => {
  test('learns how many units are left, and until when', async () => {
    const served = await serving();
    const { left, resetsAt } = await served.run(clientOf(served).consume('render', { count: 5 }));
    expect([left, resetsAt?.toISOString()]).toEqual([995, '2026-07-01T00:00:00.000Z']);
  });

  test('is denied with a code of its own', async () => {
    const served = await serving();
    const client = clientOf(served);
    await served.run(client.consume('render', { count: 999 }));
    const denied = client.consume('render', { count: 2 });
    await expect(served.run(denied)).rejects.toBeInstanceOf(DenialError);
    await expect(denied).rejects.toMatchObject({ code: 'USED_UP', retryable: true, denial: { inUse: 999 } });
    await expect(served.run(client.consume('compare'))).rejects.toMatchObject({ code: 'NOT_METERED' });
    await expect(served.run(client.checkout('render'))).rejects.toMatchObject({ code: 'METERED' });
    expect(await served.run(client.consume('render', { count: 2, countMin: 1 }))).toMatchObject({ count: 1, left: 0 });
  });

  test('uses its units once although the server dies before it answers', async () => {
    const served = await serving();
    const asked = clientOf(served).consume('render', { count: 5 });
    await received(served, 'consume');
    served.kill(1);
    served.world.schedule(300, () => served.triad.setLeader(2));
    expect(await served.run(asked)).toMatchObject({ left: 995 });
    expect(usedOf(served)).toBe(5);
  });

  test('returns units that were used after an abort', async () => {
    const served = await serving();
    const giveUp = new AbortController();
    const asked = clientOf(served).consume('render', { count: 5, signal: giveUp.signal });
    await received(served, 'consume');
    giveUp.abort(new Error('enough'));
    await expect(asked).rejects.toThrow('enough');
    await received(served, 'return');
    await served.world.run({ forMs: 100 });
    expect(usedOf(served)).toBe(0);
  });

  test('uses exactly the reported units, whatever happens to servers and sessions', {
    tags: 'slow',
    timeout: 120_000,
  }, async () => {
    const step = fc.record({
      movesAfterMs: fc.option(fc.nat(20), { nil: undefined }),
      keepsPending: fc.boolean(),
      /** The session is ended without the client's knowledge, as after a long outage. */
      endsAfterMs: fc.option(fc.nat(20), { nil: undefined }),
      abortsAfterMs: fc.option(fc.nat(20), { nil: undefined }),
      count: fc.integer({ min: 1, max: 3 }),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 6 }), async (steps) => {
        const served = await serving();
        const { world, triad } = served;
        const client = clientOf(served);
        let [rank, eventTypes] = [1, 0];
        for (const { movesAfterMs, keepsPending, endsAfterMs, abortsAfterMs, count } of steps) {
          if (movesAfterMs !== undefined) {
            rank = (rank % 3) + 1;
            const to = rank;
            world.schedule(movesAfterMs, () => triad.setLeader(to));
            triad.keepsPending = keepsPending;
          }
          if (endsAfterMs !== undefined) world.schedule(endsAfterMs, () => endSessions(triad));
          const giveUp = new AbortController();
          if (abortsAfterMs !== undefined) world.schedule(abortsAfterMs, () => giveUp.abort(new Error('enough')));
          const used = await served.run(
            client.consume('render', { count, signal: giveUp.signal }).catch(() => undefined),
          );
          eventTypes += used?.count ?? 0;
        }
        // Aborted units are returned in the background.
        await world.run({ forMs: 30_000 });
        expect(usedOf(served)).toBe(eventTypes);
      }),
      { numRuns: 60 },
    );
  });
});
