import { describe, expect, it } from 'vitest';
import type { Denial } from '../contract/denial.ts';
import { type CheckoutOptions, LedgerFixture, startMs, type TestFeature } from '../testing/ledger-fixture.ts';

const instant = (ms: number) => new Date(startMs + ms).toISOString();

function denialOf(fixture: LedgerFixture, feature: string, request: CheckoutOptions = {}): Denial {
  const reply = fixture.client('requester').checkout(feature, request);
  if (reply.kind !== 'denied') throw new Error(`expected denied, got ${JSON.stringify(reply)}`);
  return reply.denial;
}

function fixtureWith(...features: readonly TestFeature[]): LedgerFixture {
  return new LedgerFixture(features);
}

it('a checkout with `isHalted` is denied STATE_DIFFERS, but a repeat keeps its grant', () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 2 }]);
  const a = fixture.client('a');
  const grant = a.take('compare');
  expect(a.checkout('compare', { isHalted: true, waitMs: 1_000 })).toMatchObject({
    kind: 'denied',
    denial: { code: 'STATE_DIFFERS', message: expect.stringContaining('nothing is granted') },
  });
  expect(fixture.ledger.grant(grant)?.state).toBe('active');
  expect(a.checkout('compare')).toMatchObject({ kind: 'granted' });
});

describe('a denial', () => {
  it('of a full pool names seats, in use, queued and the oldest holders of that feature', () => {
    const fixture = fixtureWith({ name: 'compare', count: 12 }, { name: 'merge', count: 1 });
    fixture.client('other').take('merge');
    for (let i = 0; i < 12; i++, fixture.atMs += 10) fixture.client(`holder-${i}`).take('compare');
    const denial = denialOf(fixture, 'compare', { count: 2 });
    expect(denial).toMatchObject({
      code: 'NO_SEATS',
      feature: 'compare',
      requested: 2,
      count: 12,
      inUse: 12,
      queued: 0,
    });
    expect(denial.holders?.map(({ user }) => user)).toEqual(Array.from({ length: 10 }, (_, i) => `user-holder-${i}`));
    expect(denial.holders?.[3]).toEqual({
      user: 'user-holder-3',
      host: 'host-holder-3',
      count: 1,
      sinceMs: startMs + 30,
    });
    expect(denial.message).toMatch(/12 of 12 seats of "compare" are in use/);
  });

  it('says what is wrong with the license or the request', () => {
    const fixture = fixtureWith({ name: 'compare', count: 3 });
    expect(denialOf(fixture, 'Compare')).toMatchObject({ code: 'UNKNOWN_FEATURE' });
    expect(
      denialOf(fixtureWith({ name: 'compare', count: 3, version: '12.0' }), 'compare', { version: '12.1' }),
    ).toMatchObject({
      code: 'VERSION_NOT_LICENSED',
      versions: ['12.0'],
    });
    expect(denialOf(fixtureWith({ name: 'early', count: 1, startsAt: instant(5000) }), 'early')).toMatchObject({
      code: 'NOT_STARTED',
      message: expect.stringContaining(instant(5000)),
    });
    expect(denialOf(fixtureWith({ name: 'late', count: 1, expiresAt: instant(0) }), 'late')).toMatchObject({
      code: 'EXPIRED',
    });
  });

  it.each([0, -1, 1.5, 1_000_001])('refuses a count of %d seats', (count) => {
    expect(denialOf(fixtureWith({ name: 'compare', count: 3 }), 'compare', { count })).toMatchObject({
      code: 'INVALID_REQUEST',
    });
  });

  it.each(['', 'twelve', '1..2', '1.2.3.4.5.6.7.8.9'])('refuses the invalid version "%s"', (version) => {
    expect(denialOf(fixtureWith({ name: 'compare', count: 3 }), 'compare', { version })).toMatchObject({
      code: 'INVALID_REQUEST',
    });
  });

  it('is immediate if the count exceeds the license, even if the client would wait', () => {
    const fixture = fixtureWith({ name: 'compare', count: 3 });
    const denial = denialOf(fixture, 'compare', { count: 4, waitMs: 60_000 });
    expect(denial).toMatchObject({ code: 'COUNT_TOO_HIGH', requested: 4, count: 3 });
  });
});

describe('a requested version', () => {
  const fixture = () =>
    fixtureWith(
      { name: 'compare', count: 1, version: '11.0' },
      { name: 'compare', count: 1, version: '9' },
      { name: 'compare', count: 1, version: '12.0' },
    );
  const take = (on: LedgerFixture, name: string, request: CheckoutOptions = {}) => {
    const reply = on.client(name).checkout('compare', request);
    return reply.kind === 'granted' ? reply.grant.version : reply.kind === 'denied' ? reply.denial.code : reply.kind;
  };

  it('is served from the lowest pool that suffices, then from the next', () => {
    const on = fixture();
    expect(take(on, 'a', { version: '10' })).toBe('11.0');
    expect(take(on, 'b', { version: '10.5' })).toBe('12.0');
    expect(take(on, 'c', { version: '10' })).toBe('NO_SEATS');
    expect(take(on, 'd')).toBe('9');
  });

  it('is compared number by number, a missing part being 0', () => {
    expect(take(fixture(), 'a', { version: '11.0.0' })).toBe('11.0');
    expect(take(fixture(), 'a', { version: '011' })).toBe('11.0');
    expect(take(fixture(), 'a', { version: '11.0.1' })).toBe('12.0');
    expect(take(fixture(), 'a', { version: '9.10' })).toBe('11.0');
  });

  it('counts only the pools that suffice in a denial', () => {
    const on = fixture();
    take(on, 'a', { version: '12' });
    const denial = denialOf(on, 'compare', { version: '12' });
    expect(denial).toMatchObject({ code: 'NO_SEATS', count: 1, inUse: 1, holders: [{ user: 'user-a' }] });
  });
});

describe('an uncounted feature', () => {
  it('never runs out', () => {
    const fixture = fixtureWith({ name: 'viewer', count: 'uncounted' });
    const a = fixture.client('a');
    for (let i = 0; i < 50; i++) a.take('viewer', { count: 1_000_000 });
    expect(fixture.pool('viewer')).toEqual({
      feature: 'viewer',
      version: '1.0',
      count: 'uncounted',
      inUse: 50_000_000,
      free: null,
      queued: 0,
      expiresAtMs: null,
    });
  });
});

describe('before checkouts open (M1 Forming)', () => {
  it('denies NOT_OPEN_YET with the time left, until `opened`', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, leaseSeconds: 120 }], { isNew: false });
    fixture.run({ kind: 'waited', totalMs: 20_000 });
    const denial = denialOf(fixture, 'compare', { waitMs: 5000 });
    expect(denial).toMatchObject({ code: 'NOT_OPEN_YET', leftMs: fixture.ledger.longestHoldMs() - 20_000 });
    expect(fixture.run({ kind: 'opened' })).toMatchObject({ reply: { kind: 'ok' }, events: [{ kind: 'opened' }] });
    expect(fixture.run({ kind: 'opened' }).events).toEqual([]);
    fixture.client('a').take('compare');
  });
});

describe('leases', () => {
  const leases = (allowShortLeases: boolean) => {
    const fixture = new LedgerFixture(
      [
        { name: 'default', count: 1 },
        { name: 'long', count: 1, leaseSeconds: 600 },
        { name: 'short', count: 1, leaseSeconds: 2 },
      ],
      { settings: { leaseMs: 60_000, drift: 0.01, marginMs: 1000, allowShortLeases } },
    );
    const a = fixture.client('a');
    for (const name of ['default', 'long', 'short']) a.take(name);
    return {
      fixture,
      a,
      grants: fixture.ledger.grantsOf(a.session).map(({ leaseMs, holdMs }) => ({ leaseMs, holdMs })),
    };
  };

  it('are the feature’s or the default, and short ones are raised to 10 s', () => {
    const { fixture, grants } = leases(false);
    expect(grants).toEqual([
      { leaseMs: 60_000, holdMs: 61_600 },
      { leaseMs: 600_000, holdMs: 607_000 },
      { leaseMs: 10_000, holdMs: 11_100 },
    ]);
    expect([fixture.ledger.shortestHoldMs(), fixture.ledger.longestHoldMs(), fixture.ledger.longestLeaseMs()]).toEqual([
      11_100, 607_000, 600_000,
    ]);
  });

  it('may be short where every server allows it', () => {
    expect(leases(true).grants[2]).toEqual({ leaseMs: 2000, holdMs: 3020 });
  });

  it("determine the session's bounds, which default without grants", () => {
    const { fixture, a } = leases(false);
    expect(fixture.ledger.session(a.session)).toMatchObject({
      leaseMsMin: 10_000,
      holdMsMin: 11_100,
      holdMsMax: 607_000,
    });
    for (const { id } of fixture.ledger.grantsOf(a.session)) a.checkin(id);
    expect(fixture.ledger.session(a.session)).toMatchObject({
      leaseMsMin: 60_000,
      holdMsMin: 61_600,
      holdMsMax: 61_600,
    });
  });
});
