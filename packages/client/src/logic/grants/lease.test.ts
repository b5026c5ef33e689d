import { describe, expect, test } from 'vitest';
import { type LogicClient, type LogicGrant, LogicWorld, type LogicWorldOptions } from '../../testing/logic-world.ts';
import { Holdings } from './holdings.ts';

const leaseMs = 10_000;

function serving(options: LogicWorldOptions = {}): { world: LogicWorld; client: LogicClient } {
  const world = new LogicWorld({ features: [{ name: 'compare', count: 5 }], leaseMs, ...options });
  world.triad.setLeader(1);
  return { world, client: world.client() };
}

const eventTypes = ({ events }: LogicGrant): string[] => events.map(({ type }) => type);
const heartbeats = (client: LogicClient): number =>
  client.sent.filter(({ message }) => message.t === 'heartbeat').length;

describe('a lease', () => {
  const held = {
    id: 'g1',
    feature: 'compare',
    version: '1.0',
    count: 1,
    sinceMs: 0,
    leaseMs: 100,
    reclaim: 'lease',
    state: 'active',
    checkoutSeq: 1,
  } as const;

  test('is kept by a heartbeat every quarter of it', { tags: 'slow' }, () => {
    const { world, client } = serving();
    const grant = client.hold();
    world.check = () => expect(client.holds(grant)).toBe(true);
    world.run(100_000);
    // Each heartbeat is sent slightly early.
    expect(heartbeats(client)).toBeGreaterThanOrEqual(40);
    expect(heartbeats(client)).toBeLessThanOrEqual(44);
    expect(eventTypes(grant)).toEqual([]);
  });

  test('needs no heartbeat where a command was answered instead', () => {
    const { world, client } = serving({ features: [{ name: 'compare', count: 'uncounted' }] });
    for (let at = 0; at < 20; at++) {
      client.hold();
      world.run(1_000);
    }
    expect(heartbeats(client)).toBe(0);
  });

  test('counts from when the answered request was sent, and expires once, to the millisecond', () => {
    const { world, client } = serving();
    const started = world.nowMs;
    const grant = client.hold();
    // The leader is gone before the first heartbeat: the lease counts from the sending of the checkout.
    world.triad.setLeader(null);
    const sentMs = started + 2;
    world.run(sentMs + leaseMs - 1 - world.nowMs);
    expect([client.holds(grant), client.stateOf(grant)]).toEqual([true, 'reconnecting']);
    world.run(2);
    expect([client.holds(grant), client.stateOf(grant)]).toEqual([false, 'lost']);
    world.run(20_000);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'lost']);
  });

  test('is not extended by a denial', () => {
    const { world, client } = serving({ features: [{ name: 'compare', count: 1 }] });
    const grant = client.hold();
    const sentMs = 2;
    world.run(2_000);
    const call = client.checkout();
    world.runUntil(() => client.outcomes.has(call));
    world.triad.setLeader(null);
    world.run(sentMs + leaseMs - world.nowMs);
    expect(client.holds(grant)).toBe(false);
  });

  test('is not shortened by an out-of-order answer', () => {
    const holdings = new Holdings(() => undefined);
    const at = (monotonicMs: number) => ({ monotonicMs, wallMs: monotonicMs });
    const holding = holdings.add({ grant: held, request: held }, undefined);
    holdings.confirm(50, at(60));
    holdings.confirm(20, at(70));
    expect([holdings.holds(holding, at(149)), holdings.holds(holding, at(150))]).toEqual([true, false]);
  });

  test('grows by the extension in an answer, and later answers without one do not change that', () => {
    const holdings = new Holdings(() => undefined);
    const at = (monotonicMs: number) => ({ monotonicMs, wallMs: monotonicMs });
    const holding = holdings.add({ grant: held, request: held }, undefined);
    const endsAt = (endMs: number) =>
      expect([holdings.holds(holding, at(endMs - 1)), holdings.holds(holding, at(endMs))]).toEqual([true, false]);
    holdings.confirm(50, at(60), 200);
    endsAt(350);
    holdings.confirm(150, at(160));
    endsAt(350);
    expect(holdings.lease).toEqual({ lengthMs: 200, untilMs: 350 });
    holdings.confirm(300, at(310));
    endsAt(400);
    expect(holdings.lease).toEqual({ lengthMs: 100, untilMs: 400 });
  });

  test('loses its extension when the machine has slept', () => {
    const holdings = new Holdings(() => undefined);
    const holding = holdings.add({ grant: held, request: held }, undefined);
    holdings.confirm(50, { monotonicMs: 60, wallMs: 60 }, 10_000);
    expect(holdings.checkLeases({ monotonicMs: 70, wallMs: 3_600_000 })).toBe(true);
    holdings.confirm(80, { monotonicMs: 90, wallMs: 3_600_020 });
    expect(holdings.holds(holding, { monotonicMs: 179, wallMs: 3_600_109 })).toBe(true);
    expect(holdings.holds(holding, { monotonicMs: 180, wallMs: 3_600_110 })).toBe(false);
  });

  test('that was lost is valid again after a resume', () => {
    const { world, client } = serving();
    const grant = client.hold();
    world.triad.setLeader(null);
    world.run(15_000);
    world.triad.setLeader(2);
    world.run(2_000);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'lost', 'resumed']);
    expect([client.holds(grant), client.stateOf(grant)]).toEqual([true, 'holding']);
  });

  test('that was lost and reclaimed has ended', () => {
    const { world, client } = serving();
    const grant = client.hold();
    const [session] = [...world.triad.ledger.sessionIds()];
    world.triad.setLeader(null);
    world.run(15_000);
    world.triad.apply({ kind: 'reclaim', session: session as string, silentMs: 1_000_000 });
    world.triad.setLeader(2);
    world.run(2_000);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'lost', 'ended']);
    expect(grant.holding.end).toMatchObject({ code: 'reclaimed' });
    client.hold();
  });

  test('is computed from the clocks when asked, not by a timer', () => {
    const { world, client } = serving();
    const grant = client.hold();
    // The logic gets no step, as in a paused process, but `holds` follows the clocks.
    world.nowMs += leaseMs;
    expect([client.holds(grant), client.stateOf(grant)]).toEqual([false, 'lost']);
  });

  test('is not extended by a refused heartbeat, and is valid again after the next answered one', () => {
    const { world, client } = serving();
    const grant = client.hold();
    world.triad.hasQuorum = false;
    world.run(leaseMs + 10);
    expect(client.stateOf(grant)).toBe('lost');
    // Other servers are looked for meanwhile, and heartbeats go on.
    expect(client.dialled.length).toBeGreaterThan(1);
    expect(heartbeats(client)).toBeGreaterThan(5);
    world.triad.hasQuorum = true;
    world.run(1_100);
    expect(eventTypes(grant)).toEqual(['lost', 'resumed']);
    expect(client.stateOf(grant)).toBe('holding');
  });

  test('that is shorter than the others ends alone, and a resume lists the remaining grants', () => {
    const { world, client } = serving({
      features: [
        { name: 'compare', count: 1, leaseSeconds: 2 },
        { name: 'merge', count: 1, leaseSeconds: 60 },
      ],
    });
    const short = client.hold();
    const long = client.hold({ feature: 'merge' });
    client.deaden(1);
    for (const rank of [1, 2, 3]) client.refuses.set(rank, 'DIAL_TIMEOUT');
    world.run(6_000);
    client.refuses.clear();
    world.run(5_000);
    expect(short.holding.end).toMatchObject({ code: 'reclaimed' });
    expect(client.stateOf(long)).toBe('holding');
    expect(eventTypes(short)).toEqual(['lost', 'ended']);
    expect(eventTypes(long)).toEqual(['reconnecting', 'resumed']);
  });
});

describe('when the clocks diverge by more than a second', () => {
  test('nothing is held from that moment until the next answer', () => {
    const { world, client } = serving();
    const grant = client.hold();
    world.run(1_000);
    client.wallOffsetMs += 3_600_000;
    expect([client.holds(grant), client.stateOf(grant)]).toEqual([false, 'reconnecting']);
    world.run(10_000);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
    expect([client.holds(grant), client.stateOf(grant)]).toEqual([true, 'holding']);
  });

  test('the grant is lost without an answer within 5 s, even if lease time remains', () => {
    const { world, client } = serving({ leaseMs: 60_000 });
    const grant = client.hold();
    world.run(1_000);
    world.triad.setLeader(null);
    world.run(100);
    client.wallOffsetMs -= 10_000;
    client.input({ kind: 'wake' });
    world.run(4_900);
    expect(client.stateOf(grant)).toBe('reconnecting');
    expect(client.holds(grant)).toBe(false);
    world.run(200);
    expect(client.stateOf(grant)).toBe('lost');
    expect(eventTypes(grant)).toEqual(['reconnecting', 'lost']);
  });

  test('an answer to an earlier request does not extend the lease', () => {
    const { world, client } = serving();
    world.commitMs = 200;
    const grant = client.hold();
    world.runUntil(() => heartbeats(client) === 1);
    world.run(50);
    client.wallOffsetMs += 5_000;
    client.input({ kind: 'wake' });
    expect(heartbeats(client)).toBe(2);
    // The answer to the first arrives, 202 ms after it was sent.
    world.run(160);
    expect(client.holds(grant)).toBe(false);
    world.run(50);
    expect(client.holds(grant)).toBe(true);
    expect(eventTypes(grant)).toEqual(['reconnecting', 'resumed']);
  });

  test('a smaller difference has no effect', () => {
    const { world, client } = serving();
    const grant = client.hold();
    for (let at = 0; at < 20; at++) {
      client.wallOffsetMs += 900;
      world.run(3_000);
    }
    expect(eventTypes(grant)).toEqual([]);
  });
});

describe('a grant ending that the client did not request', () => {
  test('stops the grant from holding before it is acknowledged', () => {
    const { world, client } = serving();
    const grant = client.hold();
    const held: boolean[] = [];
    const { receive } = world.triad;
    world.triad.receive = (rank, connection, message) => {
      if (message.t === 'acknowledge') held.push(client.holds(grant));
      receive.call(world.triad, rank, connection, message);
    };
    world.triad.apply({ kind: 'revoke', grants: [grant.holding.id], reason: 'maintenance' });
    world.run(50);
    expect(held).toEqual([false]);
    expect(grant.holding.end).toMatchObject({ code: 'revoked' });
    expect(eventTypes(grant)).toEqual(['ended']);
    expect(world.triad.ledger.summary().grants).toBe(0);
  });

  test('with a deferred acknowledgement, keeps its seats through heartbeats and a failover until the checkin', () => {
    const { world, client } = serving();
    const grant = client.hold();
    grant.holding.defersAcknowledgement = true;
    world.triad.apply({ kind: 'revoke', grants: [grant.holding.id], reason: 'maintenance' });
    world.run(3_000);
    expect(heartbeats(client)).toBe(1);
    world.triad.setLeader(2);
    world.run(3_000);
    expect(eventTypes(grant)).toEqual(['ended']);
    expect(world.triad.ledger.summary().grants).toBe(1);
    client.checkin(grant);
    world.run(50);
    expect(world.triad.ledger.summary().grants).toBe(0);
    expect(client.isKeptAlive).toBe(false);
  });

  test('is learned from the next heartbeat where the notice was lost', () => {
    const { world, client } = serving();
    const [kept, grant] = [client.hold(), client.hold()];
    const [link] = client.openLinks();
    (link as { isDead: boolean }).isDead = true;
    world.triad.apply({ kind: 'revoke', grants: [grant.holding.id], reason: 'maintenance' });
    world.run(5);
    (link as { isDead: boolean }).isDead = false;
    world.run(3_000);
    expect(grant.holding.end).toMatchObject({ code: 'revoked' });
    expect(client.stateOf(kept)).toBe('holding');
    expect(world.triad.ledger.summary().grants).toBe(1);
    expect(client.sent.filter(({ message }) => message.t === 'acknowledge')).toHaveLength(1);
  });

  test('survives a failover between notice and acknowledgement', () => {
    const { world, client } = serving();
    const [kept, grant] = [client.hold(), client.hold()];
    world.triad.apply({ kind: 'revoke', grants: [grant.holding.id], reason: 'maintenance' });
    world.triad.keepsPending = false;
    world.runUntil(() => client.sent.at(-1)?.message.t === 'acknowledge');
    world.triad.setLeader(2);
    world.run(1_000);
    expect(world.triad.ledger.summary().grants).toBe(1);
    expect(client.stateOf(kept)).toBe('holding');
  });
});

describe('closing', () => {
  test('gives everything back with one goodbye', () => {
    const { world, client } = serving();
    const grants = [client.hold(), client.hold()];
    const call = client.close();
    expect(grants.map(eventTypes)).toEqual([['ended'], ['ended']]);
    expect(client.heldSeats()).toBe(0);
    world.run(50);
    expect(client.outcomes.get(call)?.kind).toBe('done');
    expect(world.triad.ledger.summary()).toMatchObject({ grants: 0, sessions: 0 });
    expect(client.links.size).toBe(0);
    expect(client.sent.at(-1)?.message.t).toBe('goodbye');
  });

  test('fails pending calls and all later ones', () => {
    const { world, client } = serving({ features: [{ name: 'compare', count: 1 }] });
    client.hold();
    const waiting = client.checkout({ waitMs: 60_000 });
    world.run(50);
    client.close();
    expect(client.failure(waiting)).toMatchObject({ code: 'CLOSED' });
    world.run(50);
    const again = client.close();
    expect(client.outcomes.get(again)?.kind).toBe('done');
  });

  test('waits 2 s at most if there is no leader', () => {
    const { world, client } = serving();
    const grant = client.hold();
    world.triad.setLeader(null);
    world.run(100);
    const checkin = client.checkin(grant);
    const call = client.close();
    world.run(1_990);
    expect(client.outcomes.has(call)).toBe(false);
    world.run(20);
    expect(client.outcomes.get(call)?.kind).toBe('done');
    expect(client.failure(checkin)).toMatchObject({ code: 'CLOSED' });
    expect(client.links.size).toBe(0);
    const sent = client.sent.length;
    world.run(60_000);
    expect(client.sent).toHaveLength(sent);
  });

  test('sends nothing if the client was never used', () => {
    const { client } = serving();
    const call = client.close();
    expect(client.outcomes.get(call)?.kind).toBe('done');
    expect(client.dialled).toEqual([]);
  });

  test('still finds a leader within its 2 s', () => {
    const { world, client } = serving();
    client.hold();
    world.triad.setLeader(null);
    world.run(100);
    const call = client.close();
    world.run(1_000);
    world.triad.setLeader(3);
    world.run(100);
    expect(client.outcomes.get(call)?.kind).toBe('done');
    expect(world.triad.ledger.summary().grants).toBe(0);
  });
});
