import { describe, expect, it } from 'vitest';
import { movedSeatsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, secretHash, sessionId, type TestFeature } from '../testing/ledger-fixture.ts';

const borrow = { longestSeconds: 86_400, countMax: 2 };
const named = { changesMax: 1, per: 'year' } as const;
const denied = (code: string) => ({ denial: { code } });

/** A ledger with 2 seats of `cad` 12. `load` replaces them with 2 seats of each of some versions. */
function site(terms: Partial<TestFeature> = {}, ledgerVersion = movedSeatsVersion) {
  const cad = (version: string): TestFeature => ({ name: 'cad', count: 2, version, ...terms });
  const fixture = new LedgerFixture([cad('12')], { ledgerVersion });
  const { ledger } = fixture;
  return {
    ...{ fixture, ledger, cad, ann: fixture.client('ann'), bob: fixture.client('bob'), cem: fixture.client('cem') },
    load: (...versions: readonly string[]) => expect(fixture.install(versions.map(cad)).kind).toBe('ok'),
    inUse: () => Object.fromEntries(ledger.pools().map(({ version, inUse }) => [version, inUse])),
    owners: () => [...ledger.namedSeats()].map(({ user, version }) => `${user} ${version}`),
  };
}

describe('a license with a new version', () => {
  it('counts grants and borrows against the lowest version that serves them, and keeps the queue', () => {
    const { ledger, ann, bob, cem, load, inUse } = site({ borrow });
    const grant = ann.take('cad');
    bob.borrow('cad');
    cem.checkout('cad', { version: '12', waitMs: 60_000 });
    load('11', '13');
    expect(ledger.assignable(() => true)).toEqual([]);
    load('15', '14');
    expect(inUse()).toEqual({ 14: 2, 15: 0 });
    expect([...ledger.grants()]).toMatchObject(
      ['active', 'borrowed'].map((state) => ({ state, version: '14', grantedVersion: '12' })),
    );
    load('14');
    ann.checkin(grant);
    expect(ledger.assignable(() => true)).toHaveLength(1);
  });

  it('begins an empty pool under earlier ledger versions', () => {
    const { ledger, ann, load, inUse } = site({}, movedSeatsVersion - 1);
    ann.take('cad');
    load('13');
    expect(inUse()).toEqual({ 12: 1, 13: 0 });
    expect([...ledger.endingGrants()]).toHaveLength(1);
  });

  it('passes over a version that has expired', () => {
    const { fixture, cad, ann, inUse } = site();
    ann.take('cad');
    fixture.install([{ ...cad('13'), expiresAt: '2020-01-01' }, cad('14')]);
    expect(inUse()).toEqual({ 13: 0, 14: 1 });
  });

  it('keeps bookings and lingering seats for their holders', () => {
    const { ann, bob, cem, load } = site({ lingerSeconds: 60 });
    const booking = secretHash('job');
    ann.checkin(ann.take('cad'));
    bob.take('cad', { booking, book: true });
    load('13');
    expect(cem.checkout('cad')).toMatchObject(denied('NO_SEATS'));
    expect(cem.checkout('cad', { booking })).toMatchObject({ grant: { version: '13', fromBooking: true } });
    expect(ann.checkout('cad').kind).toBe('granted');
  });

  it.each(['12', '13'])('keeps a feature of tokens at its price, if the tokens are now of version %s', (version) => {
    const { fixture, ledger, cad, ann } = site({ tokens: [{ name: 'mesh', version: '1', tokens: 2 }] });
    ann.take('mesh');
    fixture.install([{ ...cad(version), tokens: [{ name: 'mesh', version: '2', tokens: 1 }] }]);
    expect([...ledger.grants()]).toMatchObject([
      { state: 'active', version: '2', grantedVersion: '1', count: 1, takes: { version, count: 2 } },
    ]);
  });

  it('keeps owners and their limit on changes, also after a time without the feature', () => {
    const { fixture, ann, bob, load, owners } = site({ named });
    const change = (free: string, user: string) => fixture.reply({ kind: 'name', feature: 'cad', free, user });
    for (const client of [ann, bob]) client.checkin(client.take('cad'));
    change('user-bob', 'dan');
    load('13');
    expect(bob.checkout('cad')).toMatchObject(denied('NOT_NAMED'));
    fixture.install([{ name: 'other', count: 1 }]);
    load('14');
    expect(owners()).toEqual(['user-ann 14', 'dan 14']);
    expect(change('dan', 'eve')).toMatchObject({ code: 'CHANGES_USED' });
  });

  it('keeps the owners and changes of only the highest version after a time without the feature', () => {
    const { fixture, ann, bob, cem, load, owners } = site({ named });
    const change = (free: string, user: string) => fixture.reply({ kind: 'name', feature: 'cad', free, user });
    for (const client of [ann, bob]) client.checkin(client.take('cad'));
    change('user-bob', 'dan');
    load('12', '13');
    for (const client of [bob, cem]) client.checkin(client.take('cad', { version: '13' }));
    fixture.install([{ name: 'other', count: 1 }]);
    load('14');
    expect(owners()).toEqual(['user-ann 12', 'dan 12', 'user-bob 14', 'user-cem 14']);
    expect(change('user-cem', 'eve')).toEqual({ kind: 'ok' });
  });

  it('gives the owner of two versions one seat', () => {
    const { ann, load, owners } = site({ named });
    load('12', '13');
    for (const version of ['12', '13']) ann.take('cad', { version });
    load('13');
    expect(owners()).toEqual(['user-ann 13']);
  });

  it('does not bring back owners whom an earlier ledger version has left behind', () => {
    const { fixture, ann, bob, load, owners } = site({ named }, movedSeatsVersion - 1);
    ann.checkin(ann.take('cad'));
    load('13');
    bob.take('cad');
    fixture.run({ kind: 'raiseVersion', ledgerVersion: movedSeatsVersion });
    load('14');
    expect(owners()).toEqual(['user-ann 12', 'user-bob 14']);
  });

  it.each(['month', 'once'] as const)('keeps the used units of a feature that is metered: %s', (metered) => {
    const { ann, load } = site({ metered });
    ann.consume('cad');
    load('13');
    expect(ann.consume('cad', { version: '13' })).toMatchObject({ consumption: { left: 0 } });
    expect(ann.consume('cad')).toMatchObject(denied('USED_UP'));
  });

  it('keeps the count of early returns', () => {
    const { fixture, ann, load } = site({ borrow: { ...borrow, returnsMax: 1, returnsPer: 'year' } });
    for (const id of ['one', 'two']) ann.borrow('cad', { borrow: sessionId(id) });
    fixture.run({ kind: 'return', borrow: sessionId('one') });
    load('13');
    expect(fixture.reply({ kind: 'return', borrow: sessionId('two') })).toMatchObject({
      code: 'BORROW_NOT_RETURNABLE',
    });
  });

  it('counts a borrow of the old version that a recovery has lost', () => {
    const { fixture, load, inUse } = site({ borrow });
    load('13');
    fixture.run({ kind: 'recover' });
    const token = { borrow: sessionId('lost'), feature: 'cad', version: '12', count: 1, user: 'ann', host: 'desk' };
    fixture.run({ kind: 'acceptBorrow', ...token, sinceMs: fixture.atMs, untilMs: fixture.atMs + 60_000 });
    expect(inUse()).toEqual({ 13: 1 });
  });
});

describe('a version that returns to the license', () => {
  it('gets its borrows, owners and used units back, so that alternating licenses gains nothing', () => {
    const [seats, units] = [site({ borrow, named }), site({ metered: 'once' })];
    seats.ann.borrow('cad');
    units.ann.consume('cad');
    for (const { load, inUse } of [seats, units]) {
      load('13');
      load('12', '13');
      expect(inUse()).toEqual({ 12: 1, 13: 0 });
    }
    expect(seats.owners()).toEqual(['user-ann 12']);
  });

  it('ends only the grants of the higher version, also within a share', () => {
    const { ledger, ann, load, inUse } = site({ sharedBy: ['user'] });
    ann.take('cad');
    load('13');
    ann.take('cad');
    load('12');
    expect([...ledger.grants()].map(({ state }) => state)).toEqual(['active', 'ending']);
    expect(inUse()).toEqual({ 12: 1 });
  });
});
