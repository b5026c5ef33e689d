import { describe, expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

const features = [
  { name: 'compare', count: 3 },
  { name: 'short', count: 3, leaseSeconds: 20 },
  { name: 'loose', count: 3, reclaim: 'disconnect' },
] as const;
const shortHoldMs = 21_200;

function begin() {
  const fixture = new LedgerFixture(features);
  return { fixture, a: fixture.client('a') };
}

describe('revoke', () => {
  it('leaves a grant ending after a snapshot', async () => {
    const { fixture, a } = begin();
    const grant = a.take('compare');
    fixture.run({ kind: 'revoke', grants: [grant], reason: '' });
    await fixture.ledger.restore(fixture.ledger.snapshot());
    expect([...fixture.ledger.endingGrants()]).toMatchObject([{ id: grant }]);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
  });

  it('makes a grant ending: it counts until the client acknowledges it', () => {
    const { fixture, a } = begin();
    const grant = a.take('compare');
    const { reply, events } = fixture.run({ kind: 'revoke', grants: [grant, 'g99', grant], reason: 'maintenance' });
    expect(reply).toEqual({ kind: 'ok' });
    const ending = { state: 'ending', ending: { reason: 'revoked', note: 'maintenance' } };
    expect(events).toMatchObject([{ kind: 'ending', grant: { id: grant, ...ending } }]);
    expect([...fixture.ledger.endingGrants()]).toMatchObject([{ id: grant }]);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
    expect(a.resume('r1')).toMatchObject({ grants: [{ id: grant, ...ending }] });
    expect(a.acknowledge(grant)).toMatchObject({ kind: 'done' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 0 });
    expect([...fixture.ledger.endingGrants()]).toEqual([]);
  });

  it('ends an unacknowledged grant when its hold has passed', () => {
    const { fixture, a } = begin();
    const [revoked, active] = [a.take('compare'), a.take('compare')];
    fixture.run({ kind: 'revoke', grants: [revoked], reason: 'x' });
    const { events } = fixture.run({ kind: 'settle', grants: [revoked, active, 'g99'] });
    expect(events).toMatchObject([{ kind: 'ended', grant: { id: revoked }, reason: 'revoked', note: 'x' }]);
    expect(fixture.run({ kind: 'settle', grants: [revoked] })).toEqual({
      reply: { kind: 'ok' },
      events: [],
      lines: [],
    });
    expect(fixture.ledger.grantsOf(a.session)).toMatchObject([{ id: active, state: 'active' }]);
  });

  it('keeps its reason, however the grant ends then', () => {
    const { fixture, a } = begin();
    const grants = [a.take('compare'), a.take('compare')];
    fixture.run({ kind: 'revoke', grants, reason: 'x' });
    fixture.run({ kind: 'revoke', grants, reason: 'once more' });
    expect(a.checkin(grants[0]!)).toMatchObject({ kind: 'done' });
    expect(a.checkout('compare', {}, 1)).toMatchObject({ code: 'ENDED', reason: 'revoked' });
    const { events } = fixture.run({ kind: 'goodbye', ...a.envelope() });
    expect(events[0]).toMatchObject({ kind: 'ended', reason: 'revoked', note: 'x' });
  });

  it('reports an unknown or ended grant', () => {
    expect(begin().fixture.reply({ kind: 'revoke', grants: ['g5'], reason: 'x' })).toMatchObject({
      code: 'UNKNOWN_GRANT',
    });
  });
});

describe('acknowledge', () => {
  it('ends neither active grants nor those of others', () => {
    const { fixture, a } = begin();
    const b = fixture.client('b');
    const [mine, foreign] = [a.take('compare'), b.take('compare')];
    fixture.run({ kind: 'revoke', grants: [foreign], reason: 'x' });
    a.acknowledge(mine, foreign);
    expect(fixture.ledger.summary().grants).toBe(2);
  });
});

describe('reclaim', () => {
  it('ends active and ending grants whose hold has passed, and keeps the others and the session', () => {
    const { fixture, a } = begin();
    const grants = [a.take('compare'), a.take('short'), a.take('short')];
    fixture.run({ kind: 'revoke', grants: [grants[2]!], reason: 'x' });
    expect(fixture.run({ kind: 'reclaim', session: a.session, silentMs: shortHoldMs - 1 }).events).toEqual([]);
    const { events } = fixture.run({ kind: 'reclaim', session: a.session, silentMs: shortHoldMs });
    expect(events).toMatchObject([
      { kind: 'ended', grant: { id: grants[1] }, reason: 'reclaimed' },
      { kind: 'ended', grant: { id: grants[2] }, reason: 'revoked' },
    ]);
    expect(a.resume('r1')).toMatchObject({
      grants: [{ id: grants[0] }],
      ended: [
        { grant: grants[1], reason: 'reclaimed' },
        { grant: grants[2], reason: 'revoked' },
      ],
    });
  });

  it('ends the session and all that it holds after its longest hold', () => {
    const { fixture, a } = begin();
    const holder = fixture.client('holder');
    holder.take('compare', { count: 3 });
    const grant = a.take('short');
    a.checkout('compare', { waitMs: 3_600_000 });
    const { events } = fixture.run({ kind: 'reclaim', session: a.session, silentMs: 61_600 });
    expect(events).toMatchObject([
      { kind: 'ended', grant: { id: grant }, reason: 'reclaimed' },
      { kind: 'unqueued', why: 'reclaimed', entry: { position: 1 } },
      { kind: 'sessionEnded', session: a.session, reason: 'reclaimed' },
    ]);
    expect(fixture.reply({ kind: 'reclaim', session: a.session, silentMs: 1e9 })).toMatchObject({
      code: 'UNKNOWN_SESSION',
    });
  });

  it('ends queue entries after the reclaim timeout of their feature', () => {
    const { fixture, a } = begin();
    const holder = fixture.client('holder');
    holder.take('short', { count: 3 });
    a.take('compare');
    a.checkout('short', { waitMs: 3_600_000 });
    const { events } = fixture.run({ kind: 'reclaim', session: a.session, silentMs: shortHoldMs });
    expect(events).toMatchObject([{ kind: 'unqueued', why: 'reclaimed', entry: { feature: 'short' } }]);
    expect(a.checkout('short', {}, 2)).toMatchObject({ code: 'ENDED', reason: 'reclaimed' });
    // A queue entry is not a grant, so a resume does not report its end.
    expect(a.resume('r1')).toMatchObject({ queue: [], ended: [] });
  });

  it('ends a session without grants by the reclaim timeout of the default lease', () => {
    const { fixture, a } = begin();
    a.checkin(a.take('short'));
    expect(fixture.run({ kind: 'reclaim', session: a.session, silentMs: 61_599 }).events).toEqual([]);
    expect(fixture.run({ kind: 'reclaim', session: a.session, silentMs: 61_600 }).events).toHaveLength(1);
  });
});

describe('disconnect', () => {
  it('ends immediately only the grants that the license reclaims on disconnect', () => {
    const { fixture, a } = begin();
    const [kept, loose] = [a.take('compare'), a.take('loose')];
    expect(fixture.reply({ kind: 'disconnect', session: a.session, epoch: 2 })).toMatchObject({ code: 'SUPERSEDED' });
    const { events } = fixture.run({ kind: 'disconnect', session: a.session, epoch: 1 });
    expect(events).toMatchObject([
      { kind: 'ended', grant: { id: loose, reclaim: 'disconnect' }, reason: 'disconnected' },
    ]);
    expect(fixture.ledger.grantsOf(a.session)).toMatchObject([{ id: kept }]);
    const unknown = fixture.client('b').session;
    expect(fixture.reply({ kind: 'disconnect', session: unknown, epoch: 1 })).toMatchObject({
      code: 'UNKNOWN_SESSION',
    });
  });
});

describe('goodbye', () => {
  it('ends the session with all its grants and queue entries, oldest first', () => {
    const { fixture, a } = begin();
    fixture.client('holder').take('short', { count: 3 });
    const grants = [a.take('compare'), a.take('loose')];
    a.checkout('short', { waitMs: 1000 });
    const { reply, events } = fixture.run({ kind: 'goodbye', ...a.envelope() });
    expect(reply).toEqual({ kind: 'done', epoch: 1 });
    expect(events).toMatchObject([
      { kind: 'ended', grant: { id: grants[0] }, reason: 'sessionEnded' },
      { kind: 'ended', grant: { id: grants[1] }, reason: 'sessionEnded' },
      { kind: 'unqueued', why: 'sessionEnded' },
      { kind: 'sessionEnded', reason: 'sessionEnded' },
    ]);
    expect(fixture.ledger.session(a.session)).toBeUndefined();
    expect([fixture.ledger.grantsOf(a.session), fixture.ledger.queueOf(a.session)]).toEqual([[], []]);
    expect(fixture.ledger.summary()).toMatchObject({ sessions: 1, grants: 1, queued: 0 });
  });
});
