import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect, test } from 'vitest';
import { LogicWorld } from '../testing/logic-world.ts';
import { Entropy } from './entropy.ts';
import { Heartbeats } from './heartbeats.ts';

const roundMs = 100;
const minute = 60_000;

/** The heartbeats of many clients, and when each of them was sent last. */
class Clients {
  readonly #random = seededRandom(1);
  readonly #entropy = new Entropy();
  readonly #leaseMs: number;
  readonly members: { readonly heartbeats: Heartbeats; sentMs: number; number: number }[];

  constructor(leaseMs: number, sentMs: readonly number[]) {
    this.#leaseMs = leaseMs;
    this.members = sentMs.map((ms) => ({ heartbeats: new Heartbeats(() => undefined), sentMs: ms, number: 0 }));
  }

  /**
   * Each client sends its next heartbeat, which is answered at the end of the round. Returns when the following ones
   * are due.
   */
  beat(): number[] {
    return this.members.map((member) => {
      const { heartbeats, sentMs } = member;
      heartbeats.beat(1, sentMs);
      member.number += 1;
      this.#entropy.fill(this.#random.bytes(2));
      const answeredMs = Math.ceil(sentMs / roundMs) * roundMs;
      heartbeats.answered({ number: member.number, leaseMs: this.#leaseMs }, answeredMs, this.#entropy);
      member.sentMs = heartbeats.dueMs(this.#leaseMs, sentMs, false);
      return member.sentMs;
    });
  }
}

test('clients whose heartbeats were answered together send the next ones together', () => {
  const clients = new Clients(
    minute,
    Array.from({ length: 50 }, (_, at) => 901 + at),
  );
  expect(new Set(clients.beat())).toEqual(new Set([15_800, 15_900]));
});

test('clients that began at the same moment spread out over time', { tags: 'slow' }, () => {
  const clients = new Clients(
    minute,
    Array.from({ length: 500 }, () => 1_000),
  );
  for (let at = 0; at < 1_000; at++) clients.beat();
  expect(new Set(clients.members.map(({ sentMs }) => sentMs)).size).toBeGreaterThan(40);
});

test.each([100, 10_000, minute, 60 * minute])(
  'the interval is at most a quarter of the lease, and not much less: %i ms',
  (leaseMs) => {
    const clients = new Clients(
      leaseMs,
      Array.from({ length: 100 }, (_, at) => at),
    );
    for (const [at, dueMs] of clients.beat().entries()) {
      expect(dueMs - at).toBeLessThanOrEqual(leaseMs / 4);
      expect(dueMs - at).toBeGreaterThanOrEqual(0.9 * (leaseMs / 4));
    }
  },
);

test('unanswered heartbeats are forgotten, oldest first', () => {
  const heartbeats = new Heartbeats(() => undefined);
  const entropy = new Entropy();
  entropy.fill(new Uint8Array(4));
  for (let at = 1; at <= 100; at++) heartbeats.beat(1, at);
  const answered = (number: number) => heartbeats.answered({ number, leaseMs: 1_000 }, 100, entropy);
  expect(answered(50)).toBe(undefined);
  expect(answered(99)).toBe(99);
  expect(heartbeats.oldestOutMs()).toBe(100);
});

test('a burst of queued checkouts needs two heartbeats', () => {
  const world = new LogicWorld({ features: [{ name: 'compare', count: 1 }], leaseMs: 10_000 });
  world.triad.setLeader(1);
  const client = world.client();
  client.hold();
  for (let at = 0; at < 20; at++) client.checkout({ waitMs: 60_000 });
  world.run(1_000);
  expect(client.queuePositions).toHaveLength(20);
  expect(client.sent.filter(({ message }) => message.t === 'heartbeat')).toHaveLength(2);
});
