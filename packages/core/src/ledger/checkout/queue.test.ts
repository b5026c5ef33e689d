import { describe, expect, it } from 'vitest';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';

const everybody = () => true;

function full(...features: readonly TestFeature[]) {
  const fixture = new LedgerFixture(features);
  const holder = fixture.client('holder');
  const held = features.map(({ name, version = '1.0', count }) =>
    holder.take(name, { version, count: count as number }),
  );
  /** Queues a checkout of a new client, and returns the id of its queue entry. */
  const wait = (name: string, request: { count?: number; version?: string; waitMs?: number } = {}) => {
    const reply = fixture.client(name).checkout('compare', { waitMs: 60_000, ...request });
    if (reply.kind !== 'queued') throw new Error(`expected queued, got ${JSON.stringify(reply)}`);
    return reply.entry;
  };
  return { fixture, holder, held, wait };
}

const pool = (count: number, version = '1.0'): TestFeature => ({ name: 'compare', count, version });

describe('the queue', () => {
  it('is first come, first served: an entry has a position and a deadline', () => {
    const { fixture, wait } = full(pool(1));
    wait('a');
    fixture.atMs += 1000;
    const place = wait('b', { waitMs: 1500.5 });
    expect(place).toMatchObject({
      position: 2,
      untilMs: fixture.atMs + 1501,
      count: 1,
      checkoutSeq: 1,
      feature: 'compare',
    });
    expect([...fixture.ledger.queue('compare')].map(({ position }) => position)).toEqual([1, 2]);
    expect(fixture.pool('compare')).toMatchObject({ queued: 2 });
    expect(fixture.ledger.queueHeads()).toEqual([...fixture.ledger.queue('compare')].slice(0, 1));
  });

  it('comes before new checkouts, unless the command lets them pass', () => {
    const { fixture, holder, held, wait } = full(pool(2));
    wait('a', { count: 2 });
    holder.checkin(held[0]!);
    const passer = fixture.client('passer');
    expect(passer.checkout('compare')).toMatchObject({
      kind: 'denied',
      denial: { code: 'NO_SEATS', inUse: 0, queued: 1 },
    });
    expect(passer.checkout('compare', { pastQueue: true })).toMatchObject({ kind: 'granted' });
  });

  it('gives a freed seat to the entry that the command names, at its session’s epoch', () => {
    const { fixture, holder, held, wait } = full(pool(1));
    const place = wait('a');
    expect(fixture.reply({ kind: 'assign', entry: place.id, epoch: 1 })).toMatchObject({ code: 'NO_SEATS' });
    holder.checkin(held[0]!);
    expect(fixture.reply({ kind: 'assign', entry: place.id, epoch: 2 })).toMatchObject({ code: 'SUPERSEDED' });
    const { reply, events } = fixture.run({ kind: 'assign', entry: place.id, epoch: 1 });
    expect(reply).toMatchObject({ kind: 'granted', epoch: 1, grant: { checkoutSeq: 1, user: 'user-a' } });
    expect(events).toMatchObject([{ kind: 'granted', fromQueue: true }]);
    expect(fixture.reply({ kind: 'assign', entry: place.id, epoch: 1 })).toMatchObject({ code: 'UNKNOWN_ENTRY' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1, queued: 0 });
  });

  it('ends a wait at its limit in license time, and answers a repeat accordingly', () => {
    const { fixture, wait } = full(pool(1));
    const place = wait('a', { waitMs: 5000 });
    expect(fixture.ledger.nextDeadlineMs()).toBe(place.untilMs);
    fixture.atMs = place.untilMs;
    expect(fixture.run({ kind: 'tick' }).events).toEqual([
      { kind: 'unqueued', entry: place, why: 'waitOver', denial: expect.objectContaining({ code: 'WAIT_OVER' }) },
    ]);
    const again = fixture.client('a');
    again.epoch = 1;
    const denial = { code: 'WAIT_OVER', inUse: 1, queued: 0, holders: [{ user: 'user-holder' }] };
    expect(again.checkout('compare', { waitMs: 5000 }, 1)).toMatchObject({ kind: 'denied', denial });
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });

  it('ends entries with the same deadline in arrival order', () => {
    const { fixture, wait } = full(pool(1));
    const ids = Array.from({ length: 20 }, (_, i) => wait(`w${i}`, { waitMs: i % 2 === 0 ? 5000 : 4000 }).id);
    fixture.atMs += 5000;
    const ended = fixture
      .run({ kind: 'tick' })
      .events.map((event) => (event.kind === 'unqueued' ? event.entry.id : event.kind));
    expect(ended).toEqual([...ids.filter((_, i) => i % 2 === 1), ...ids.filter((_, i) => i % 2 === 0)]);
  });

  it('puts a new entry with a higher priority first', () => {
    const { fixture, wait } = full(pool(1));
    applyRules(fixture, [{ feature: 'compare', kind: 'priority', by: 'user', name: 'user-b', count: 5 }]);
    expect([wait('a').position, wait('b').position]).toEqual([1, 1]);
  });

  it('ends a wait when its personal key expires', () => {
    const { fixture } = full(pool(1));
    fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'ann-1' }], untilMs: fixture.atMs + 5000 });
    fixture.client('ann').checkout('compare', { credential: 'ann-1', waitMs: 60_000 });
    expect(fixture.pass(5000).events).toMatchObject([{ kind: 'unqueued', denial: { code: 'KEY_EXPIRED' } }]);
  });

  it('keeps an entry through a reload as long as count and overdraft together suffice', () => {
    const { fixture, wait } = full(pool(3));
    const { session } = wait('a', { count: 3 });
    fixture.install([{ ...pool(2), overdraft: 1 }]);
    expect(fixture.ledger.queueOf(session)).toHaveLength(1);
    fixture.install([pool(2)]);
    expect(fixture.ledger.queueOf(session)).toEqual([]);
  });

  it('ends the wait for a removed feature under ledger version 14 too', () => {
    const fixture = new LedgerFixture([pool(1)], { ledgerVersion: 14 });
    fixture.client('holder').take('compare');
    fixture.client('a').checkout('compare', { waitMs: 60_000 });
    fixture.install([{ name: 'other', count: 1 }]);
    expect(fixture.ledger.summary().queued).toBe(0);
  });
});

describe('assignable', () => {
  it('is the first entry that is bound; the others keep their positions', () => {
    const { fixture, holder, held, wait } = full(pool(1));
    const [a, b] = [wait('a'), wait('b')];
    expect(fixture.ledger.assignable(everybody)).toEqual([]);
    holder.checkin(held[0]!);
    expect(fixture.ledger.assignable(everybody).map(({ id }) => id)).toEqual([a.id]);
    expect(fixture.ledger.assignable((session) => session === b.session)).toMatchObject([{ id: b.id, position: 2 }]);
    expect(fixture.ledger.assignable(() => false)).toEqual([]);
  });

  it('lets nobody pass a large request that is waiting for more free seats', () => {
    const fixture = new LedgerFixture([pool(3)]);
    const holder = fixture.client('holder');
    const grants = [holder.take('compare'), holder.take('compare'), holder.take('compare')];
    const large = fixture.client('large').checkout('compare', { count: 2, waitMs: 1000 });
    fixture.client('small').checkout('compare', { waitMs: 1000 });
    holder.checkin(grants[0]!);
    expect(fixture.ledger.assignable(everybody)).toEqual([]);
    holder.checkin(grants[1]!);
    expect(fixture.ledger.assignable(everybody)).toMatchObject([large.kind === 'queued' ? { id: large.entry.id } : {}]);
  });

  it('lets requests for other pools pass', () => {
    const { fixture, holder, held, wait } = full(pool(1, '11.0'), pool(2, '12.0'));
    const high = wait('high', { version: '12', count: 2 });
    const low = wait('low', { version: '11' });
    holder.checkin(held[0]!);
    expect(fixture.ledger.assignable(everybody)).toMatchObject([{ id: low.id }]);
    // And a new checkout for the lower version waits behind `low`, not behind `high`.
    fixture.run({ kind: 'assign', entry: low.id, epoch: 1 });
    holder.checkin(held[1]!);
    expect(fixture.ledger.assignable(everybody)).toMatchObject([{ id: high.id }]);
  });

  it('serves a lower version directly where only higher ones are waited for', () => {
    const { fixture, holder, held, wait } = full(pool(1, '11.0'), pool(1, '12.0'));
    wait('high', { version: '12' });
    holder.checkin(held[0]!);
    expect(fixture.client('low').checkout('compare', { version: '11' })).toMatchObject({ grant: { version: '11.0' } });
  });
});
