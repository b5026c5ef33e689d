import { describe, expect, test } from 'vitest';
import { type LogicGrant, LogicWorld, type LogicWorldOptions } from '../../testing/logic-world.ts';
import { lostRedialMsMax } from '../timing.ts';

function serving(options: LogicWorldOptions = {}): LogicWorld {
  const world = new LogicWorld({ features: [{ name: 'compare', count: 5 }], ...options });
  world.triad.setLeader(1);
  return world;
}

const eventTypes = ({ events }: LogicGrant): string[] => events.map(({ type }) => type);

describe('when the leader is lost', () => {
  test('the session resumes at the new leader, and its grants hold throughout', () => {
    const world = serving();
    const client = world.client();
    const grants = [client.hold(), client.hold({ count: 2 })];
    world.run(1_000);
    world.check = () => expect(client.heldSeats()).toBe(3);
    world.triad.kill(1);
    world.run(60);
    expect(grants.map((grant) => client.stateOf(grant))).toEqual(['reconnecting', 'reconnecting']);
    world.triad.setLeader(3);
    world.run(20);
    expect(grants.map((grant) => client.stateOf(grant))).toEqual(['holding', 'holding']);
    expect(grants.map(eventTypes)).toEqual([
      ['reconnecting', 'resumed'],
      ['reconnecting', 'resumed'],
    ]);
    expect(world.triad.ledger.summary().grants).toBe(2);
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([3]);
  });

  test('a lost client finds the next one, although its connections to the other servers have died silently', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.triad.kill(1);
    world.run(45_000);
    expect(client.stateOf(grant)).toBe('lost');
    expect(client.openLinks()).toHaveLength(2);
    expect(client.wakes).toBeLessThan(100);
    client.deaden(2);
    client.deaden(3);
    world.triad.setLeader(2);
    world.run(lostRedialMsMax + 100);
    expect(client.stateOf(grant)).toBe('holding');
  });

  test('a holder delays its dial by the spread of a welcome that has no "returnOverMs"', () => {
    const world = serving();
    world.triad.spreadOverMs = 6_000;
    const client = world.client();
    client.hold();
    const dials = client.dialled.length;
    world.triad.kill(1);
    world.run(10);
    expect(client.dialled).toHaveLength(dials);
    world.run(6_000);
    expect(client.dialled.length).toBeGreaterThan(dials);
  });

  test('and later becomes leader again, the client finds it again', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.triad.kill(1);
    world.run(5_000);
    world.triad.restart(1);
    world.triad.setLeader(1);
    world.run(3_000);
    expect(client.stateOf(grant)).toBe('holding');
  });

  test('and becomes leader again in a later term, the session resumes over the same connection', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.triad.setLeader(1);
    world.run(10);
    expect(client.sent.map(({ message }) => message.t)).toEqual(['checkout', 'resume']);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
    expect(client.dialled).toHaveLength(1);
  });

  test('silently, an unanswered heartbeat starts the search, and the old connection stays until the new one answers', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    client.deaden(1);
    world.triad.setLeader(2);
    // A lease of 10 s: the next heartbeat goes after 2.5 s, and is missed 250 ms later.
    world.run(2_740);
    expect(client.dialled).toHaveLength(1);
    world.runUntil(() => client.sent.some(({ message }) => message.t === 'resume'), 50);
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([1, 2]);
    world.run(300);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([2]);
  });

  test('queued checkouts keep their positions', () => {
    const world = serving({ features: [{ name: 'compare', count: 1 }] });
    const [ann, bob, eve] = [world.client('ann'), world.client('bob'), world.client('eve')];
    const grant = ann.hold();
    const first = bob.checkout({ waitMs: 60_000 });
    world.run(20);
    const second = eve.checkout({ waitMs: 60_000 });
    world.run(20);
    world.triad.kill(1);
    world.run(100);
    world.triad.setLeader(2);
    world.run(500);
    ann.checkin(grant);
    world.run(100);
    expect(bob.outcomes.get(first)?.kind).toBe('granted');
    expect(eve.outcomes.has(second)).toBe(false);
    expect(eve.queuePositions.at(-1)).toBe(2);
  });

  test('a queue entry that the servers dropped is requested again for the remaining wait', () => {
    const world = serving({ features: [{ name: 'compare', count: 1 }], timing: { controlWaitMs: 60_000 } });
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    ann.hold();
    const call = bob.checkout({ waitMs: 120_000 });
    world.run(20);
    const [entry] = [...world.triad.ledger.queue('compare')];
    world.triad.setLeader(null);
    world.triad.apply({ kind: 'reclaim', session: entry?.session as string, silentMs: 1_000_000 });
    world.run(5_000);
    world.triad.setLeader(2);
    world.run(1_000);
    expect(world.triad.ledger.summary().queued).toBe(1);
    expect(bob.sent.at(-2)?.message).toMatchObject({ t: 'checkout', seq: 1 });
    expect(bob.sent.at(-2)?.message.waitMs).toBeLessThan(116_000);
    expect(bob.outcomes.has(call)).toBe(false);
  });

  test('a checkout that waits fails once there is no leader for controlWait, and leaves nothing behind', () => {
    const world = serving({ features: [{ name: 'compare', count: 1 }] });
    const [ann, bob] = [world.client('ann'), world.client('bob')];
    const grant = ann.hold();
    const call = bob.checkout({ waitMs: 120_000 });
    world.run(3_000);
    world.triad.setLeader(null);
    world.run(9_900);
    expect(bob.outcomes.has(call)).toBe(false);
    world.run(500);
    expect(bob.failure(call)).toMatchObject({ code: 'NO_QUORUM' });
    world.triad.setLeader(2);
    ann.checkin(grant);
    world.run(500);
    expect(world.triad.ledger.summary()).toMatchObject({ queued: 0, grants: 0 });
  });

  test('a checkin stops holding immediately, and is retried until it succeeds', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.triad.kill(1);
    const call = client.checkin(grant);
    expect(client.holds(grant)).toBe(false);
    expect(eventTypes(grant)).toEqual(['ended']);
    world.run(2_000);
    expect(client.outcomes.has(call)).toBe(false);
    world.triad.setLeader(2);
    world.run(500);
    expect(client.outcomes.get(call)?.kind).toBe('done');
    expect(world.triad.ledger.summary().grants).toBe(0);
  });

  test('a checkin fails after controlWait, but is still carried out once a server is back', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    client.hold();
    world.triad.setLeader(null);
    const call = client.checkin(grant);
    world.run(10_100);
    expect(client.failure(call)).toMatchObject({ code: 'NO_QUORUM' });
    world.triad.setLeader(2);
    world.run(100);
    expect(world.triad.ledger.summary().grants).toBe(1);
  });
});

describe('a planned move', () => {
  test('is announced to every grant and denies nothing', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.triad.announceMove(2);
    world.run(20);
    expect(eventTypes(grant)).toEqual(['moving']);
    expect(client.openLinks().map(({ rank }) => rank)).toContain(2);
    const before = client.checkout();
    world.run(2);
    world.triad.setLeader(2);
    const after = client.checkout();
    world.run(100);
    expect([before, after].map((call) => client.outcomes.get(call)?.kind)).toEqual(['granted', 'granted']);
    expect(eventTypes(grant)).toEqual(['moving', 'reconnecting', 'resumed']);
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([2]);
  });

  test('is forgotten if it does not happen', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.triad.announceMove(2);
    world.run(16_000);
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([1]);
    expect(eventTypes(grant)).toEqual(['moving']);
  });
});

describe('server discovery', () => {
  test('learns all addresses from the first server reached', () => {
    const world = serving({ addresses: ['mem://primary:1'] });
    const client = world.client();
    const grant = client.hold();
    world.triad.kill(1);
    world.triad.setLeader(3);
    world.run(500);
    expect(client.stateOf(grant)).toBe('holding');
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([3]);
  });

  test('two addresses of one server make one connection', () => {
    const world = new LogicWorld({ addresses: ['mem://primary:1', 'mem://primary:2', 'mem://secondary:1'] });
    const client = world.client();
    client.checkout();
    world.run(5_000);
    expect(
      client
        .openLinks()
        .map(({ rank }) => rank)
        .sort((a, b) => a - b),
    ).toEqual([1, 2, 3]);
    expect(client.dialled).toHaveLength(4);
  });

  test('each client redials a lost server at a different time', () => {
    const world = serving();
    const clients = [world.client('ann'), world.client('bob')];
    for (const client of clients) client.hold();
    for (const rank of [1, 2, 3]) world.triad.kill(rank);
    world.run(5_000);
    const [ann, bob] = clients.map(({ dialledMs }) => dialledMs.slice(-5));
    expect(ann?.filter((atMs) => bob?.includes(atMs))).toEqual([]);
  });

  test('a silently dead connection is replaced once another server names its server as leader', () => {
    const world = new LogicWorld();
    const client = world.client();
    const call = client.checkout();
    world.run(300);
    client.deaden(2);
    world.triad.setLeader(2);
    world.run(400);
    expect(client.outcomes.get(call)?.kind).toBe('granted');
  });

  test('a leader that can not be reached is asked through a standby', () => {
    const world = serving();
    world.triad.relays = true;
    const client = world.client();
    client.refuses.set(1, 'DIAL_TIMEOUT');
    const grant = client.hold();
    // The first standby is dialled after 50 ms, and asked to relay once the leader has had 250 ms more.
    expect(world.nowMs).toBeLessThan(320);
    expect(client.openLinks().every(({ rank }) => rank !== 1)).toBe(true);
    world.run(30_000);
    expect(eventTypes(grant)).toEqual([]);
    client.refuses.clear();
    world.run(30_000);
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([1]);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
  });

  test('a leader that does not respond after a new dial is reached through a standby', () => {
    const world = serving();
    world.triad.relays = true;
    const client = world.client();
    const grant = client.hold();
    client.deaden(1);
    client.refuses.set(1, 'DIAL_TIMEOUT');
    // The next heartbeat goes after 2.5 s, and is waited for 1 s.
    world.run(3_550);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
    expect(client.openLinks().map(({ rank }) => rank)).toContain(2);
  });

  test('a standby that ends a relay is dropped, and used again once it relays', () => {
    const world = serving();
    world.triad.relays = true;
    const client = world.client();
    client.refuses.set(1, 'DIAL_TIMEOUT');
    const grant = client.hold();
    world.triad.relays = false;
    world.run(2_000);
    expect(client.stateOf(grant)).toBe('reconnecting');
    world.triad.relays = true;
    world.run(10);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
  });

  test('a standby that does not relay is not asked to', () => {
    const world = serving();
    const client = world.client();
    client.refuses.set(1, 'DIAL_TIMEOUT');
    const call = client.checkout();
    world.run(10_100);
    expect(client.failure(call)).toMatchObject({ code: 'NO_QUORUM' });
    expect(client.sent).toEqual([]);
  });

  test('an unresponsive server that the others name as leader is redialled', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    client.deaden(1);
    world.run(5_000);
    expect(client.stateOf(grant)).toBe('holding');
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
    expect(client.openLinks().map(({ rank }) => rank)).toEqual([1]);
  });

  test('a slow server is kept while there is no other leader', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.commitMs = 600;
    world.run(20_000);
    expect(eventTypes(grant)).toEqual([]);
    expect(client.openLinks().map(({ rank }) => rank)).toContain(1);
  });
});

describe('a superseded session', () => {
  test('holds nothing once a copy of this client has taken it over', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    const { session, opening } = client.sent.map(({ message }) => message)[0] as unknown as {
      session: string;
      opening: { secret: string };
    };
    const copy = world.client('copy');
    copy.hold();
    copy.input({ kind: 'wake' });
    const [link] = [...copy.links.values()];
    const resume = (request: string, epoch: number): void =>
      world.triad.receive(1, link?.connection as never, {
        t: 'resume',
        id: 99,
        session,
        secret: opening.secret,
        epoch,
        request,
        attempt: 1,
      });
    resume('A'.repeat(22), 1);
    world.run(50);
    resume('B'.repeat(22), 2);
    world.run(5_000);
    expect(grant.holding.end).toEqual({ code: 'superseded' });
    expect(client.heldSeats()).toBe(0);
  });

  test('resumes again if its own retry, whose answer was lost, superseded it', () => {
    const world = serving();
    const client = world.client();
    const grant = client.hold();
    world.commitMs = 50;
    world.triad.setLeader(2);
    world.runUntil(() => client.sent.some(({ message }) => message.t === 'resume'));
    // The resume is committed, and its answer never arrives.
    world.run(20);
    client.deaden(2);
    world.run(100);
    world.commitMs = 2;
    world.triad.setLeader(3);
    world.run(2_000);
    expect(client.stateOf(grant)).toBe('holding');
    expect(grant.events.at(-1)?.type).toBe('resumed');
  });
});

describe('a grant that a disconnect ends', () => {
  const options: LogicWorldOptions = { features: [{ name: 'compare', count: 2, reclaim: 'disconnect' }] };

  test('stays if the server closes the connection', () => {
    const world = serving(options);
    const client = world.client();
    const grant = client.hold();
    world.triad.kill(1);
    world.run(10);
    expect(client.holds(grant)).toBe(true);
  });

  test('ends if the client closes the connection', () => {
    const world = serving(options);
    const client = world.client();
    const grant = client.hold();
    const [link] = [...client.links.keys()];
    client.input({ kind: 'linkDown', link: link as number, reason: { kind: 'local', message: 'closed here' } });
    expect(grant.holding.end).toEqual({ code: 'disconnected' });
  });

  test('is not ended by the connections that a failover leaves behind', () => {
    const world = serving(options);
    const client = world.client();
    const grant = client.hold();
    for (let round = 0; round < 20; round++) {
      client.deaden(1 + (round % 3));
      world.triad.setLeader(1 + ((round + 1) % 3));
      world.run(4_000);
    }
    expect(client.stateOf(grant)).toBe('holding');
    expect(world.triad.ledger.summary().grants).toBe(1);
  });
});
