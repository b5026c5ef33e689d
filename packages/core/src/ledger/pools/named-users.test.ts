import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { ledgerVersions } from '../contract/ledger-versions.ts';
import { LedgerFixture, startMs, type TestFeature } from '../testing/ledger-fixture.ts';

const cad: TestFeature = { name: 'cad', count: 2, named: { changesMax: 1, per: 'month' } };

/** A fixture with one client per user name, each on its own host. */
function namedFixture(feature: Partial<TestFeature> = {}, ledgerVersion: number = ledgerVersions.current) {
  const fixture = new LedgerFixture([{ ...cad, ...feature }], { ledgerVersion });
  const client = (user: string, at = user) => fixture.client(`${user}-${at}`, { user, host: at });
  const name = (names: { readonly free?: string; readonly user?: string; readonly version?: string }) =>
    fixture.reply({ kind: 'name', feature: 'cad', ...names });
  const users = () => [...fixture.ledger.namedSeats()].map(({ user, isFree }) => (isFree ? `(${user})` : user));
  return { fixture, client, name, users };
}

describe('seats of named users', () => {
  it('are assigned to the first users, and kept for them', () => {
    const { client, fixture, users } = namedFixture();
    const [ann, bob, cem] = [client('ann'), client('bob'), client('cem')];
    ann.checkin(ann.take('cad'));
    bob.checkin(bob.take('cad'));
    expect(users()).toEqual(['ann', 'bob']);
    expect(fixture.pool('cad')).toMatchObject({ inUse: 0, named: { seats: 2, changesLeft: 1 } });
    expect(cem.checkout('cad', { waitMs: 60_000 })).toMatchObject({
      kind: 'denied',
      denial: {
        code: 'NOT_NAMED',
        holders: [{ user: 'ann', host: '' }, { user: 'bob' }],
        rule: { where: 'features[cad].named' },
      },
    });
    ann.take('cad');
  });

  it('count once per user, on any number of hosts, also if borrowed', () => {
    const { client, fixture } = namedFixture({ sharersMax: 3, borrow: { longestSeconds: 3600, countMax: 2 } });
    const [here, there] = [client('ann', 'desk'), client('ann', 'laptop')];
    here.take('cad');
    there.take('cad');
    expect(there.borrow('cad')).toMatchObject({ kind: 'borrowed' });
    expect(fixture.pool('cad')).toMatchObject({ inUse: 1, named: { seats: 1 } });
    expect(here.checkout('cad')).toMatchObject({ kind: 'denied', denial: { code: 'NO_SEATS' } });
    client('bob').take('cad');
    expect(here.checkout('cad', { count: 2 })).toMatchObject({ kind: 'denied', denial: { code: 'COUNT_TOO_HIGH' } });
  });

  it('serve a queued checkout of their own user, and no other', () => {
    const { client, fixture } = namedFixture({ sharersMax: 1 });
    const [here, there] = [client('ann', 'desk'), client('ann', 'laptop')];
    const grant = here.take('cad');
    expect(there.checkout('cad', { waitMs: 60_000 })).toMatchObject({ kind: 'queued' });
    client('bob').take('cad');
    here.checkin(grant);
    expect(fixture.ledger.grantsOf(there.session)).toMatchObject([{ state: 'active' }]);
  });

  it('serve no checkout that needs several seats', () => {
    const fixture = new LedgerFixture([cad, { name: 'cad', version: '2.0', count: 2 }]);
    fixture.client('bob').take('cad', { version: '2.0' });
    expect(fixture.client('ann').checkout('cad', { count: 2 })).toMatchObject({ kind: 'denied' });
  });

  it("serve their user's queued checkout while other seats are unused", () => {
    const ann = namedFixture({ sharersMax: 1 }).client('ann');
    const grant = ann.take('cad');
    ann.checkout('cad', { waitMs: 60_000 });
    ann.checkin(grant);
    expect(ann.checkout('cad', {}, 2).kind).toBe('granted');
  });

  it('are used in turn if a smaller license has fewer than are assigned', () => {
    const { client, fixture, name } = namedFixture();
    const [ann, bob] = [client('ann'), client('bob')];
    const grant = ann.take('cad');
    name({ user: 'bob' });
    fixture.install([{ ...cad, count: 1 }]);
    expect(bob.checkout('cad', { waitMs: 60_000 }).kind).toBe('queued');
    ann.checkin(grant);
    expect(fixture.ledger.grantsOf(bob.session)).toHaveLength(1);
  });

  it('serve no queued checkout while they may have expired, and end it once they have', () => {
    const { client, fixture } = namedFixture({ sharersMax: 2, expiresAt: '2026-06-01T01:00:00Z' });
    const ann = client('ann');
    const [grant] = [ann.take('cad'), ann.take('cad')];
    ann.checkout('cad', { waitMs: 3 * hourMs });
    fixture.step(2 * hourMs, 'start');
    ann.checkin(grant);
    expect(fixture.ledger.summary()).toMatchObject({ grants: 1, queued: 1 });
    const { events } = fixture.run({ kind: 'acceptTime' });
    expect(events.filter(({ kind }) => kind === 'unqueued')).toMatchObject([{ denial: { code: 'EXPIRED' } }]);
  });
});

describe('changes of named users', () => {
  it('are counted when a seat goes to another user, also where it was freed before', () => {
    const { client, name, users, fixture } = namedFixture();
    client('ann').take('cad');
    client('bob').take('cad');
    expect(name({ free: 'ann' })).toEqual({ kind: 'ok' });
    expect(name({ free: 'bob' })).toEqual({ kind: 'ok' });
    fixture.run({ kind: 'settle', grants: [...fixture.ledger.grants()].map(({ id }) => id) });
    client('cem').take('cad');
    expect(users()).toEqual(['cem', '(bob)']);
    expect(fixture.pool('cad')).toMatchObject({ named: { seats: 1, changesLeft: 0, untilMs: startMs + 30 * dayMs } });
    expect(client('dee').checkout('cad')).toMatchObject({
      denial: { code: 'CHANGES_USED', earliestMs: startMs + 30 * dayMs },
    });
    expect(name({ user: 'dee' })).toMatchObject({ kind: 'rejected', code: 'CHANGES_USED' });
    // The seat's last user gets it back without using up a change.
    client('bob', 'home').take('cad');
    expect(users()).toEqual(['cem', 'bob']);
  });

  it('are allowed again in the next period, without a command', () => {
    const { name, users, fixture } = namedFixture();
    for (const user of ['ann', 'bob']) name({ user });
    expect(name({ free: 'ann', user: 'cem' })).toEqual({ kind: 'ok' });
    expect(name({ free: 'bob', user: 'dee' })).toMatchObject({ code: 'CHANGES_USED' });
    expect(users()).toEqual(['cem', 'bob']);
    fixture.atMs += 30 * dayMs;
    expect(name({ free: 'bob', user: 'dee' })).toEqual({ kind: 'ok' });
    expect(users()).toEqual(['cem', 'dee']);
    expect(name({ free: 'cem', user: 'eve' })).toMatchObject({ code: 'CHANGES_USED' });
  });

  it('are not avoided by licenses without the feature, with fewer seats, or without named users', () => {
    const { name, users, fixture } = namedFixture({ named: { changesMax: 0, per: 'year' } });
    for (const user of ['ann', 'bob']) name({ user });
    name({ free: 'ann' });
    const never = { named: { changesMax: 0, per: 'year' } } as const;
    for (const features of [[{ name: 'x', count: 1 }], [{ ...cad, ...never, count: 1 }], [{ name: 'cad', count: 2 }]]) {
      fixture.install(features);
      fixture.install([{ ...cad, ...never }]);
      expect(name({ user: 'cem' })).toMatchObject({ code: 'CHANGES_USED' });
      expect(users()).toEqual(['(ann)', 'bob']);
    }
  });

  it('do not include the return of the last user, whose seat keeps its date', () => {
    const { name, fixture } = namedFixture();
    name({ user: 'ann' });
    name({ free: 'ann' });
    fixture.pass(dayMs);
    name({ user: 'ann' });
    expect([...fixture.ledger.namedSeats()]).toMatchObject([{ user: 'ann', sinceMs: startMs }]);
  });

  it('of a wrong month count in the real one after a reset', () => {
    const { name, fixture } = namedFixture({ count: 1, named: { changesMax: 2, per: 'month' } });
    name({ user: 'ann' });
    name({ free: 'ann', user: 'bob' });
    fixture.step(31 * dayMs, 'agreed');
    name({ free: 'bob', user: 'cem' });
    fixture.reset(31 * dayMs);
    expect(name({ free: 'cem', user: 'dee' })).toMatchObject({ code: 'CHANGES_USED' });
  });

  it('set no deadline at the raise to ledger version 16 if there were none', () => {
    const fixture = new LedgerFixture([cad], { ledgerVersion: 15 });
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });
});

describe('a seat that goes to another user', () => {
  it('is theirs once the previous user has stopped (I3), and their queued checkout is served then', () => {
    const { client, name, fixture } = namedFixture({ count: 1 });
    const [ann, bob] = [client('ann'), client('bob')];
    const grant = ann.take('cad');
    expect(name({ free: 'ann', user: 'bob' })).toEqual({ kind: 'ok' });
    expect(fixture.ledger.grant(grant)).toMatchObject({ state: 'ending', ending: { reason: 'revoked' } });
    expect(ann.checkout('cad')).toMatchObject({ denial: { code: 'NOT_NAMED', holders: [{ user: 'bob' }] } });
    expect(bob.checkout('cad')).toMatchObject({ denial: { code: 'NO_SEATS' } });
    expect(bob.checkout('cad', { waitMs: 60_000 })).toMatchObject({ kind: 'queued' });
    ann.acknowledge(grant);
    expect(fixture.ledger.grantsOf(bob.session)).toMatchObject([{ state: 'active' }]);
    expect(fixture.pool('cad')).toMatchObject({ inUse: 1 });
  });

  it('stays with its user until their borrow expires', () => {
    const { client, name, fixture } = namedFixture({ borrow: { longestSeconds: 3600, countMax: 1 } });
    client('ann').borrow('cad');
    expect(name({ free: 'ann', user: 'bob' })).toMatchObject({ code: 'SEAT_BORROWED' });
    fixture.run({ kind: 'return', borrow: [...fixture.ledger.grants()][0]!.id });
    expect(name({ free: 'ann', user: 'bob' })).toEqual({ kind: 'ok' });
  });

  it('ends the queued checkout of its previous user, which could never be served', () => {
    const { client, name } = namedFixture({ sharersMax: 1 });
    const [here, there] = [client('ann', 'desk'), client('ann', 'laptop')];
    here.take('cad');
    there.checkout('cad', { waitMs: 60_000 });
    name({ free: 'ann' });
    expect(there.checkout('cad', { waitMs: 60_000 }, 1)).toMatchObject({ denial: { code: 'NO_SEATS' } });
  });

  it('waits for its previous user also while other seats are unused', () => {
    const { client, name, fixture } = namedFixture();
    const [ann, bob] = [client('ann'), client('bob')];
    const grant = ann.take('cad');
    name({ user: 'cem' });
    name({ free: 'ann', user: 'bob' });
    expect(bob.checkout('cad', { waitMs: 60_000 }).kind).toBe('queued');
    ann.acknowledge(grant);
    expect(fixture.ledger.grantsOf(bob.session)).toHaveLength(1);
  });

  it('is refused as in use if it was freed earlier and its user has not stopped', () => {
    const { client, name } = namedFixture({ count: 1 });
    client('ann').take('cad');
    name({ free: 'ann' });
    expect(name({ user: 'bob' })).toMatchObject({ code: 'SEAT_IN_USE' });
  });
});

describe("an administrator's change of named users", () => {
  it('is applied once, and refused entirely if any part is invalid', () => {
    const { name, users } = namedFixture({ count: 1 });
    expect(name({ user: 'ann' })).toEqual({ kind: 'ok' });
    expect(name({ user: 'ann' })).toEqual({ kind: 'ok' });
    expect(name({ user: 'bob' })).toMatchObject({ code: 'SEATS_TAKEN' });
    expect(name({ free: 'cem' })).toMatchObject({ code: 'NOT_NAMED' });
    expect(name({ free: 'ann', user: 'bob' })).toEqual({ kind: 'ok' });
    expect(name({ free: 'ann', user: 'bob' })).toEqual({ kind: 'ok' });
    expect(name({ free: 'bob', user: 'cem' })).toMatchObject({ code: 'CHANGES_USED' });
    expect(users()).toEqual(['bob']);
  });

  it('names one version of a feature, and one that has named users', () => {
    const fixture = new LedgerFixture([cad, { ...cad, version: '2.0' }, { name: 'x', count: 1 }]);
    expect(fixture.reply({ kind: 'name', feature: 'x', user: 'ann' })).toMatchObject({ code: 'UNKNOWN_FEATURE' });
    expect(fixture.reply({ kind: 'name', feature: 'cad', user: 'ann' })).toMatchObject({ code: 'VERSION_NEEDED' });
    expect(fixture.reply({ kind: 'name', feature: 'cad', version: '3', user: 'ann' })).toMatchObject({
      code: 'UNKNOWN_FEATURE',
    });
    expect(fixture.reply({ kind: 'name', feature: 'cad', version: '2', user: 'ann' })).toEqual({ kind: 'ok' });
    expect([...fixture.ledger.namedSeats()]).toMatchObject([{ feature: 'cad', version: '2.0', user: 'ann' }]);
  });

  it('has to wait for all servers to know it', () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion: 2 });
    expect(fixture.reply({ kind: 'name', feature: 'cad', user: 'ann' })).toMatchObject({ code: 'LEDGER_VERSION' });
    expect(new LedgerFixture([cad], { ledgerVersion: 2 }).ledger.license()).toBeNull();
  });
});

describe('a seat that is spare since two spellings became one user', () => {
  function heldUpgrade(feature: Partial<TestFeature> = {}) {
    const site = namedFixture(feature, 15);
    return {
      ...site,
      raise: () => site.fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 }),
      changesLeft: () => site.fixture.pool('cad')?.named?.changesLeft,
    };
  }

  it('is assigned before a freed seat, which would cost a change', () => {
    const { name, raise, users, changesLeft } = heldUpgrade({ count: 3 });
    for (const user of ['bob', 'Ann', 'ann']) name({ user });
    name({ free: 'bob' });
    raise();
    name({ user: 'cem' });
    expect([users(), changesLeft()]).toEqual([['(bob)', 'Ann', 'cem'], 1]);
  });

  it('costs no change while it is still in use', () => {
    const { client, name, raise, users, changesLeft } = heldUpgrade({ sharersMax: 1 });
    for (const user of ['Ann', 'ann']) client(user).take('cad');
    raise();
    name({ user: 'bob' });
    expect([users(), changesLeft()]).toEqual([['Ann', 'bob'], 1]);
  });

  it('gets the date of its assignment, without the changes of an earlier period', () => {
    const { fixture, name, raise, changesLeft } = heldUpgrade();
    for (const names of [{ user: 'Ann' }, { user: 'bob' }, { free: 'bob', user: 'ann' }]) name(names);
    raise();
    fixture.pass(30 * dayMs);
    name({ user: 'cem' });
    expect([...fixture.ledger.namedSeats()].at(-1)).toMatchObject({ user: 'cem', sinceMs: fixture.atMs });
    expect(changesLeft()).toBe(1);
  });

  it('can change its user while the other seat waits for the use that was once on it', () => {
    const { client, fixture, name, raise } = heldUpgrade({
      count: 3,
      sharersMax: 1,
      named: { changesMax: 2, per: 'day' },
    });
    const [upper, lower, bob] = [client('Ann'), client('ann'), client('bob')];
    const [first, second] = [upper.take('cad'), lower.take('cad')];
    name({ user: 'eve' });
    raise();
    upper.checkin(first);
    client('cem').take('cad');
    name({ free: 'ann', user: 'bob' });
    name({ free: 'cem', user: 'dee' });
    expect(bob.checkout('cad', { waitMs: 60_000 }).kind).toBe('queued');
    lower.acknowledge(second);
    expect(fixture.ledger.grantsOf(bob.session)).toHaveLength(1);
  });
});
