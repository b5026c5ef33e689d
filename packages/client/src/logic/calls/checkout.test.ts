import { describe, expect, test } from 'vitest';
import { LogicWorld, type LogicWorldOptions } from '../../testing/logic-world.ts';
import { requestsInFlightMax } from '../timing.ts';

function serving(options: LogicWorldOptions = {}): LogicWorld {
  const world = new LogicWorld(options);
  world.triad.setLeader(1);
  return world;
}

const seats = (count: number) => ({ features: [{ name: 'compare', count }] });

describe('a checkout', () => {
  test('dials the best address alone, and is granted over it', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    expect(client.dialled).toEqual(['mem://primary:1']);
    expect(client.stateOf(grant)).toBe('holding');
    expect(client.holds(grant)).toBe(true);
    expect(world.nowMs).toBeLessThan(10);
  });

  test('follows the hint of a standby before the next address is due', () => {
    const world = new LogicWorld();
    world.triad.setLeader(3);
    const client = world.client();
    client.hold();
    expect(client.dialled).toEqual(['mem://primary:1', 'mem://tertiary:1']);
    expect(world.nowMs).toBeLessThan(15);
    expect(client.openLinks()).toHaveLength(1);
  });

  test('is denied with details, without affecting the next checkout', () => {
    const world = serving(seats(1));
    const client = world.client();
    const grant = client.hold();
    const call = client.checkout();
    world.run(50);
    expect(client.failure(call)).toMatchObject({ code: 'DENIED', denial: { code: 'NO_SEATS', count: 1, inUse: 1 } });
    client.checkin(grant);
    client.hold();
  });

  test('beyond the in-flight limit waits for earlier ones', { tags: 'slow' }, () => {
    const world = serving({ features: [{ name: 'compare', count: 'uncounted' }] });
    const client = world.client();
    client.hold();
    world.commitMs = 50;
    const calls = Array.from({ length: 1_000 }, () => client.checkout());
    world.run(30);
    expect(client.sent).toHaveLength(1 + requestsInFlightMax);
    world.run(300);
    expect(calls.every((call) => client.outcomes.get(call)?.kind === 'granted')).toBe(true);
  });

  test('does not time out while it moves up behind others', { tags: 'slow' }, () => {
    const world = serving({ features: [{ name: 'compare', count: 'uncounted' }], timing: { controlWaitMs: 150 } });
    world.commitMs = 100;
    const client = world.client();
    client.hold();
    world.run(1_000);
    const calls = Array.from({ length: 2 * requestsInFlightMax + 1 }, () => client.checkout());
    world.run(500);
    expect(new Set(calls.map((call) => client.outcomes.get(call)?.kind))).toEqual(new Set(['granted']));
  });

  test('is sent in one burst with concurrent ones once the session is open, and each is granted', () => {
    const world = serving({ features: [{ name: 'compare', count: 'uncounted' }] });
    const client = world.client();
    const calls = Array.from({ length: 100 }, () => client.checkout());
    world.run(30);
    expect(calls.map((call) => client.outcomes.get(call)?.kind)).toEqual(calls.map(() => 'granted'));
    expect(client.sent.map(({ message }) => message.seq)).toEqual(calls.map((_, at) => at + 1));
    expect(client.sent.at(-1)?.message.awaited).toBe(2);
  });
});

describe('a checkout that waits', () => {
  test('stays queued through heartbeats and gets the next free seat', { tags: 'slow' }, () => {
    const world = serving(seats(1));
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    const grant = ann.hold();
    const call = bob.checkout({ waitMs: 120_000 });
    world.run(100_000);
    expect(bob.outcomes.has(call)).toBe(false);
    expect(bob.queuePositions).toEqual([1]);
    ann.checkin(grant);
    world.run(200);
    expect(bob.outcomes.get(call)?.kind).toBe('granted');
    expect(bob.heldSeats()).toBe(1);
  });

  test('is denied by the servers when its wait is over', () => {
    const world = serving(seats(1));
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    ann.hold();
    const call = bob.checkout({ waitMs: 3_000 });
    world.run(3_500);
    expect(bob.failure(call)).toMatchObject({ denial: { code: 'WAIT_OVER', message: 'The wait is over.' } });
  });

  test('times out locally if the servers do not answer', () => {
    const world = serving(seats(1));
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    ann.hold();
    const call = bob.checkout({ waitMs: 3_000 });
    world.run(500);
    world.triad.reclaim = () => undefined;
    world.run(4_000);
    expect(bob.failure(call)).toMatchObject({ denial: { code: 'WAIT_OVER' } });
    world.run(100);
    expect(world.triad.ledger.summary().queued).toBe(0);
  });

  test('leaves the queue when aborted', () => {
    const world = serving(seats(1));
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    ann.hold();
    const call = bob.checkout({ waitMs: 60_000 });
    world.run(100);
    expect(world.triad.ledger.summary().queued).toBe(1);
    bob.abandon(call);
    world.run(100);
    expect(world.triad.ledger.summary().queued).toBe(0);
    expect(bob.isKeptAlive).toBe(false);
  });

  test('returns the seat if it is aborted just as it is granted', () => {
    const world = serving(seats(1));
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    const grant = ann.hold();
    const call = bob.checkout({ waitMs: 60_000 });
    world.run(100);
    ann.checkin(grant);
    world.runUntil(() => world.triad.ledger.summary().queued === 0);
    bob.abandon(call);
    world.run(100);
    expect(bob.outcomes.has(call)).toBe(false);
    expect(world.triad.ledger.summary().grants).toBe(0);
  });
});

describe('an aborted checkout', () => {
  test('leaves no trace if it was not sent yet', () => {
    const world = new LogicWorld();
    const client = world.client();
    const call = client.checkout();
    world.run(200);
    client.abandon(call);
    world.triad.setLeader(1);
    world.run(200);
    expect(client.sent).toEqual([]);
    expect(client.outcomes.size).toBe(0);
  });

  test('leaves the queue if it was in flight and then queued', () => {
    const world = serving(seats(1));
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    ann.hold();
    const call = bob.checkout({ waitMs: 60_000 });
    world.runUntil(() => bob.sent.length === 1);
    bob.abandon(call);
    world.run(100);
    expect(bob.sent.map(({ message }) => message.t)).toEqual(['checkout', 'cancel']);
    expect(world.triad.ledger.summary().queued).toBe(0);
  });

  test('leaves the last seat to the next checkout if the queue had just granted it', () => {
    const world = serving(seats(1));
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    const grant = ann.hold();
    const queued = bob.checkout({ waitMs: 60_000 });
    world.run(100);
    ann.checkin(grant);
    world.runUntil(() => world.triad.ledger.summary().queued === 0);
    expect(bob.outcomes.has(queued)).toBe(false);
    bob.abandon(queued);
    const next = bob.checkout();
    world.run(100);
    expect(bob.outcomes.get(next)?.kind).toBe('granted');
  });

  test('completes and returns its seat if it was in flight', () => {
    const world = serving();
    const client = world.client();
    const call = client.checkout();
    world.runUntil(() => client.sent.length === 1);
    client.abandon(call);
    world.run(100);
    expect(client.sent.map(({ message }) => message.t)).toEqual(['checkout', 'checkin']);
    expect(world.triad.ledger.summary().grants).toBe(0);
  });
});

describe('without a leader', () => {
  test("a call ignores candidates' answers until controlWait is over, then fails with NO_QUORUM", () => {
    const world = new LogicWorld();
    const client = world.client();
    const call = client.checkout();
    world.run(9_990);
    expect(client.outcomes.has(call)).toBe(false);
    world.run(20);
    expect(client.failure(call)).toMatchObject({ code: 'NO_QUORUM' });
    expect(client.sent).toEqual([]);
  });

  test('a newly announced leader is used immediately, without polling', () => {
    const world = new LogicWorld();
    const client = world.client();
    const call = client.checkout();
    world.run(3_000);
    world.triad.setLeader(2);
    world.run(10);
    expect(client.outcomes.get(call)?.kind).toBe('granted');
    expect(client.sent).toHaveLength(1);
    expect(client.dialled).toHaveLength(3);
  });

  test('unreachable servers are redialled with backoff, and named in NO_SERVER', () => {
    const world = serving();
    for (const rank of [1, 2, 3]) world.triad.server(rank).isUp = false;
    const client = world.client();
    const call = client.checkout();
    world.run(10_010);
    expect(client.failure(call)).toMatchObject({
      code: 'NO_SERVER',
      details: { servers: [{ code: 'DIAL_REFUSED' }, {}, {}] },
    });
    expect(client.dialled.length).toBeGreaterThan(9);
    expect(client.dialled.length).toBeLessThan(30);
    const before = client.dialled.length;
    world.run(60_000);
    expect(client.dialled.length).toBe(before);
  });

  test.each(['SERVER_NOT_TRUSTED', 'PROTOCOL_UNSUPPORTED', 'CRYPTO_UNSUPPORTED', 'ADDRESS_INVALID'])(
    'a permanent error fails it immediately: %s at every server',
    (code) => {
      const world = serving();
      const client = world.client();
      for (const rank of [1, 2, 3]) client.refuses.set(rank, code);
      const call = client.checkout();
      world.run(500);
      expect(client.failure(call)).toMatchObject({ code });
      expect(client.clientEvents.map(({ type }) => type)).toEqual(['serverRefused', 'serverRefused', 'serverRefused']);
    },
  );

  test('untrusted servers are tried again by the next call', () => {
    const world = serving();
    const client = world.client();
    for (const rank of [1, 2, 3]) client.refuses.set(rank, 'SERVER_NOT_TRUSTED');
    client.checkout();
    world.run(500);
    client.refuses.clear();
    client.hold();
  });

  test('one untrusted server does not affect the others', () => {
    const world = new LogicWorld();
    world.triad.setLeader(2);
    const client = world.client();
    client.refuses.set(1, 'SERVER_NOT_TRUSTED');
    client.hold();
  });
});

describe('a session that holds nothing', () => {
  test('sends no heartbeats and does not keep the process alive', () => {
    const world = serving();
    const client = world.client();
    client.checkin(client.hold());
    world.run(100);
    expect(client.isKeptAlive).toBe(false);
    client.sent.length = 0;
    world.run(60_000);
    expect(client.sent).toEqual([]);
  });

  test('is replaced transparently if it has ended', () => {
    const world = serving();
    const client = world.client();
    client.checkin(client.hold());
    world.run(50);
    const [session] = [...world.triad.ledger.sessionIds()];
    world.triad.apply({ kind: 'reclaim', session: session as string, silentMs: 1_000_000 });
    client.hold();
    expect(new Set(client.sent.map(({ message }) => message.session)).size).toBe(2);
  });

  test('is replaced without a resume if its connection is lost', () => {
    const world = serving();
    const client = world.client();
    client.checkin(client.hold());
    world.run(50);
    client.cut(1);
    world.run(500);
    expect(client.dialled).toHaveLength(1);
    client.hold();
    expect(client.sent.map(({ message }) => message.t)).toEqual(['checkout', 'checkin', 'checkout']);
  });

  test('is replaced immediately for waiting calls if its first request was denied', () => {
    const world = serving();
    const client = world.client();
    const [denied, other] = [client.checkout({ feature: 'nothing' }), client.checkout()] as const;
    world.runUntil(() => client.outcomes.has(other));
    expect(client.failure(denied)).toMatchObject({ denial: { code: 'UNKNOWN_FEATURE' } });
    expect(client.outcomes.get(other)).toMatchObject({ kind: 'granted' });
    const sent = client.sent.map(({ message }) => message);
    expect(sent).toMatchObject([
      { t: 'checkout', seq: 1, feature: 'nothing' },
      { t: 'checkout', seq: 1, feature: 'compare' },
    ]);
    expect(new Set(sent.map(({ session }) => session)).size).toBe(2);
  });

  test('is not reused once it is old', () => {
    const world = serving();
    const client = world.client();
    client.checkin(client.hold());
    world.run(20_000);
    client.sent.length = 0;
    client.hold();
    expect(client.sent).toHaveLength(1);
    expect(client.sent[0]?.message.seq).toBe(1);
  });
});

describe('requests without a session', () => {
  test('status is answered by any server, also without a leader', () => {
    const world = new LogicWorld();
    const client = world.client();
    const call = client.status();
    world.run(20);
    expect(client.outcomes.get(call)?.kind).toBe('answered');
    world.run(20);
    expect(client.isKeptAlive).toBe(false);
  });

  test('status is asked elsewhere if a server stops responding', () => {
    const world = serving();
    const client = world.client();
    const call = client.status();
    world.runUntil(() => client.sent.length === 1);
    client.deaden(1);
    world.run(1_500);
    expect(client.outcomes.get(call)?.kind).toBe('answered');
  });

  test('an administrative request is sent only once, since it may have run before its connection ended', () => {
    const world = serving();
    const client = world.client();
    const call = client.admin();
    world.runUntil(() => client.sent.length === 1);
    client.cut(1);
    world.run(1_000);
    expect(client.failure(call)).toMatchObject({ code: 'UNKNOWN' });
    expect(client.sent).toHaveLength(1);
  });
});
