import { describe, expect, test } from 'vitest';
import { LogicWorld } from '../../testing/logic-world.ts';

/** Servers that were recovered a moment ago, and a client. */
function unopened() {
  const world = new LogicWorld();
  world.triad.setLeader(1);
  world.triad.apply({ kind: 'recover' });
  return { world, client: world.client(), holdMs: world.triad.ledger.longestHoldMs() };
}

describe('before checkouts open', () => {
  test('a waiting checkout retries when they open, and keeps the process alive meanwhile', () => {
    const { world, client, holdMs } = unopened();
    const call = client.checkout({ waitMs: 100_000 });
    world.run(holdMs - 10);
    expect([client.outcomes.get(call), client.isKeptAlive, client.queuePositions]).toEqual([undefined, true, [1]]);
    world.triad.apply({ kind: 'opened' });
    world.run(100);
    expect(client.outcomes.get(call)?.kind).toBe('granted');
    expect(world.triad.received.get('checkout')).toBe(2);
  });

  test('a waiting checkout follows a leader change, and retries every second if they open late', () => {
    const { world, client, holdMs } = unopened();
    const call = client.checkout({ waitMs: 100_000 });
    world.run(1_000);
    world.triad.kill(1);
    world.triad.setLeader(2);
    world.run(holdMs - 2_000);
    world.triad.apply({ kind: 'waited', totalMs: holdMs - 1 });
    world.run(22_000);
    world.triad.apply({ kind: 'opened' });
    world.run(1_100);
    expect(client.outcomes.get(call)?.kind).toBe('granted');
    expect(world.triad.received.get('checkout')).toBeLessThan(25);
  });

  test.each([0, 5_000])('a checkout whose wait of %i ms ends earlier is denied immediately', (waitMs) => {
    const { world, client } = unopened();
    const call = client.checkout({ waitMs });
    world.run(50);
    expect(client.failure(call)).toMatchObject({ denial: { code: 'NOT_OPEN_YET' } });
  });

  test('a checkout is denied by the end of its wait', () => {
    const { world, client } = unopened();
    const call = client.checkout({ waitMs: 30_000 });
    world.run(30_000);
    expect(client.failure(call)).toMatchObject({ denial: { code: 'NOT_OPEN_YET' } });
  });

  test('an abort and close() end the wait', () => {
    const { world, client, holdMs } = unopened();
    const aborted = client.checkout({ waitMs: 100_000 });
    world.run(50);
    client.abandon(aborted);
    expect(client.isKeptAlive).toBe(false);
    world.run(holdMs);
    expect(world.triad.received.get('checkout')).toBe(1);

    const call = client.checkout({ waitMs: 100_000 });
    world.run(50);
    client.close();
    expect(client.failure(call)).toMatchObject({ code: 'CLOSED' });
  });
});
