import { describe, expect, it } from 'vitest';
import { LedgerFixture, licenseText, type TestFeature } from '../testing/ledger-fixture.ts';

const compare: TestFeature = { name: 'compare', count: 2, sharedBy: ['host', 'key'], sharersMax: 2 };

describe('a shared seat', () => {
  it('counts once, until its last grant has ended', () => {
    const fixture = new LedgerFixture([compare]);
    const a = fixture.client('a');
    const [one, two] = [a.take('compare', { shareKey: 'k' }), a.take('compare', { shareKey: 'k' })];
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1, free: 1 });
    expect([...fixture.ledger.grants()].map(({ share }) => share)).toEqual([one, one]);
    a.checkin(one);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
    a.checkin(two);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 0 });
  });

  it('is not shared beyond its limit, or if a sharing field differs or is missing', () => {
    const fixture = new LedgerFixture([{ ...compare, count: 9 }]);
    const a = fixture.client('a');
    for (let i = 0; i < 3; i++) a.take('compare', { shareKey: 'k' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 2 });
    a.take('compare', { shareKey: 'l' });
    fixture.client('b').take('compare', { shareKey: 'k' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 4 });
    expect(fixture.ledger.grant(a.take('compare'))).not.toHaveProperty('share');
    expect(fixture.pool('compare')).toMatchObject({ inUse: 5 });
  });

  it('is as large as its largest grant', () => {
    const fixture = new LedgerFixture([{ ...compare, count: 3 }]);
    const a = fixture.client('a');
    a.take('compare', { shareKey: 'k' });
    const large = a.take('compare', { shareKey: 'k', count: 3 });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 3, free: 0 });
    a.checkin(large);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1, free: 2 });
  });

  it("does not exempt queued checkouts from the policy's limit, since they have no share yet", () => {
    const fixture = new LedgerFixture([compare]);
    const rules = [{ line: 2, kind: 'max', feature: 'compare', by: 'user', name: '*', count: 2 }] as const;
    fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    a.take('compare', { shareKey: 'k' });
    const large = { shareKey: 'k', count: 2, waitMs: 9000 };
    const other = b.take('compare');
    expect(a.checkout('compare', large)).toMatchObject({ kind: 'queued', entry: { limit: 'waiting' } });
    a.cancel(a.seq);
    b.checkin(other);
    expect(a.checkout('compare', large)).toMatchObject({ kind: 'granted' });
  });

  it('is joined without queueing, and by queued checkouts as soon as it exists', () => {
    const fixture = new LedgerFixture([{ ...compare, count: 1 }]);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    const first = a.take('compare', { shareKey: 'k' });
    for (let i = 0; i < 2; i++) b.checkout('compare', { shareKey: 'k', waitMs: 9000 });
    expect(a.checkout('compare', { shareKey: 'k' })).toMatchObject({ kind: 'granted', grant: { share: first } });
    a.goodbye();
    const [entry] = fixture.ledger.assignable(() => true);
    const { reply, events } = fixture.run({ kind: 'assign', entry: entry!.id, epoch: 1 });
    expect(reply).toMatchObject({ kind: 'granted' });
    // One command grants both the seat and the queued checkout that shares it.
    expect(events).toMatchObject([{ kind: 'granted' }, { kind: 'granted', fromQueue: true }]);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1, queued: 0 });
  });

  it('is joined by queued checkouts also if the previous one is full or has ended', () => {
    for (const how of ['full', 'ended']) {
      const fixture = new LedgerFixture([{ ...compare, count: 5 }]);
      const [a, b] = [fixture.client('a'), fixture.client('a2', { host: 'host-a' })];
      const [small, other] = [a.take('compare', { shareKey: 'k' }), a.take('compare', { shareKey: 'k' })];
      const large = [1, 2].map(() => a.take('compare', { shareKey: 'k', count: 4 }));
      a.checkin(large[1]!);
      a.checkin(small);
      // The share with one seat has room again, and comes first.
      expect(b.checkout('compare', { shareKey: 'k', count: 4, waitMs: 9000 })).toMatchObject({ kind: 'queued' });
      if (how === 'full') a.take('compare', { shareKey: 'k' });
      else a.checkin(other);
      expect(b.checkout('compare', {}, 1)).toMatchObject({ kind: 'granted', grant: { share: large[0] } });
    }
  });

  it('keeps its terms when the license changes; later checkouts share by the new ones', () => {
    const fixture = new LedgerFixture([compare]);
    const a = fixture.client('a');
    a.take('compare', { shareKey: 'k' });
    const license = licenseText([{ ...compare, sharedBy: ['host'] }]);
    fixture.run({ kind: 'install', license, licenseHash: '1'.repeat(64) });
    a.take('compare', { shareKey: 'k' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 2 });
    a.take('compare', { shareKey: 'x' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 2 });
  });
});

describe('a lingering seat', () => {
  const linger: TestFeature = { name: 'compare', count: 1, lingerSeconds: 30, minimumSeconds: 100 };

  it('stays taken for a while after the checkin, then is free', () => {
    const fixture = new LedgerFixture([linger]);
    const a = fixture.client('a');
    const grant = a.take('compare');
    fixture.atMs += 90_000;
    a.checkin(grant);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1, free: 0 });
    expect([...fixture.ledger.grants()]).toMatchObject([
      { id: grant, state: 'lingering', session: '', user: 'user-a', host: 'host-a', untilMs: fixture.atMs + 30_000 },
    ]);
    expect(fixture.ledger.nextDeadlineMs()).toBe(fixture.atMs + 30_000);
    expect(fixture.client('b').checkout('compare')).toMatchObject({ denial: { code: 'NO_SEATS' } });
    fixture.atMs += 30_000;
    expect(fixture.run({ kind: 'tick' }).events).toMatchObject([{ kind: 'lingered', grant: { id: grant } }]);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 0, free: 1 });
  });

  it('stays taken for the minimum time, counted from the checkout', () => {
    const fixture = new LedgerFixture([linger]);
    const a = fixture.client('a');
    const sinceMs = fixture.atMs;
    const grant = a.take('compare');
    fixture.atMs += 5000;
    a.checkin(grant);
    expect(fixture.ledger.nextDeadlineMs()).toBe(sinceMs + 100_000);
  });

  it('is free immediately if it is checked in at the end of its minimum time', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, minimumSeconds: 100 }]);
    const a = fixture.client('a');
    const grant = a.take('compare');
    fixture.atMs += 100_000;
    a.checkin(grant);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 0 });
  });

  it('is used by its holder again, also by another process of it, and by one that waits', () => {
    const fixture = new LedgerFixture([{ ...linger, count: 1 }]);
    const a = fixture.client('a');
    const grant = a.take('compare');
    a.checkin(grant);
    const again = a.checkout('compare');
    expect(again).toMatchObject({ kind: 'granted' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
    a.checkout('compare', { waitMs: 5000 });
    expect(
      again.kind === 'granted' && fixture.run({ kind: 'checkin', ...a.envelope(), grant: again.grant.id }).events,
    ).toMatchObject([
      { kind: 'ended' },
      { kind: 'lingering' },
      { kind: 'lingered' },
      { kind: 'granted', fromQueue: true },
    ]);
    expect([...fixture.ledger.grants()]).toMatchObject([{ state: 'active' }]);
  });

  it('does not linger after it was taken back or has expired', () => {
    const fixture = new LedgerFixture([{ ...linger, count: 2 }]);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    const revoked = a.take('compare');
    fixture.run({ kind: 'revoke', grants: [revoked], reason: 'x' });
    a.acknowledge(revoked);
    b.take('compare');
    fixture.run({ kind: 'reclaim', session: b.session, silentMs: 1e9 });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 0 });
    const c = fixture.client('c');
    c.checkin(c.take('compare'));
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
    fixture.run({ kind: 'install', license: licenseText([{ name: 'merge', count: 1 }]), licenseHash: '1'.repeat(64) });
    expect(fixture.pool('compare')).toBeUndefined();
  });

  it('lingers when its client says goodbye', () => {
    const fixture = new LedgerFixture([linger]);
    const a = fixture.client('a');
    a.take('compare');
    a.goodbye();
    expect([...fixture.ledger.grants()]).toMatchObject([{ state: 'lingering' }]);
  });

  it('is used by its holder again during the minimum time', () => {
    const a = new LedgerFixture([{ name: 'compare', count: 1, minimumSeconds: 60 }]).client('a');
    a.checkin(a.take('compare'));
    expect(a.checkout('compare').kind).toBe('granted');
  });

  it('only runs out once the license has no lingering any more', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2, lingerSeconds: 60 }]);
    const a = fixture.client('a');
    a.checkin(a.take('compare'));
    fixture.install([{ name: 'compare', count: 2 }]);
    a.take('compare');
    expect(fixture.pool('compare')).toMatchObject({ inUse: 2 });
    fixture.pass(60_000);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
  });

  it('does not go to a checkout that has left the queue', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, lingerSeconds: 60 }]);
    const a = fixture.client('a');
    const grant = a.take('compare');
    a.checkout('compare', { waitMs: 9000 });
    a.cancel(a.seq);
    a.checkin(grant);
    expect([...fixture.ledger.grants()]).toMatchObject([{ state: 'lingering' }]);
  });

  it("serves each user's queued checkout if several begin to linger in one command", () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2, lingerSeconds: 60 }]);
    const [service, next] = ['service', 'next'].map((name) => fixture.client(name, { user: 'web', host: 'pod' }));
    for (const user of ['ann', 'bob']) service!.take('compare', { user });
    for (const user of ['ann', 'bob']) next!.checkout('compare', { user, waitMs: 9000 });
    service!.goodbye();
    expect(fixture.ledger.grantsOf(next!.session)).toMatchObject([{ user: 'ann' }, { user: 'bob' }]);
  });

  it('of a host stays with that host when user names begin to ignore case', () => {
    const feature: TestFeature = { name: 'compare', count: 1, sharedBy: ['host'], lingerSeconds: 60 };
    const fixture = new LedgerFixture([feature], { ledgerVersion: 15 });
    const a = fixture.client('a');
    a.checkin(a.take('compare'));
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    expect(a.checkout('compare').kind).toBe('granted');
  });
});
