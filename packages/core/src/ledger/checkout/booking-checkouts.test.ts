import { describe, expect, it } from 'vitest';
import { bookingsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, secretHash, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, serveQueues } from '../testing/policy-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const booking = secretHash('job');
const book = { booking, book: true };
const takeOver = { ...book, takeOver: true };
const wait = { waitMs: 60_000 };
const cad: TestFeature = { name: 'cad', count: 4 };
const mesh: TestFeature = { name: 'mesh', count: 1 };
const tokens: TestFeature = {
  name: 'tokens',
  count: 4,
  tokens: ['cad', 'mesh'].map((name) => ({ name, version: '1.0', tokens: 1 })),
};
const withMesh = { more: [{ feature: 'mesh', count: 1 }] };
const scheduler = { user: 'ann', host: 'head' };

function seats(fixture: LedgerFixture, feature = 'cad'): string {
  const { inUse, booked = 0 } = fixture.pool(feature)!;
  return `${inUse} in use, ${booked} booked`;
}

describe('a booking', () => {
  it('is understood from its ledger version on', () => {
    const fixture = new LedgerFixture([cad], { ledgerVersion: bookingsVersion });
    fixture.client('booker').take('cad', book);
    expect(seats(fixture)).toBe('1 in use, 1 booked');
  });

  it('without a key is an ordinary checkout, which shares a seat', () => {
    const fixture = new LedgerFixture([{ ...cad, sharedBy: ['user'] }]);
    const ann = fixture.client('ann');
    ann.take('cad');
    ann.take('cad', { book: true });
    expect(seats(fixture)).toBe('1 in use, 0 booked');
  });

  it('outlasts a disconnect of its holder', () => {
    const fixture = new LedgerFixture([{ ...cad, reclaim: 'disconnect' }]);
    const booker = fixture.client('booker');
    booker.take('cad', book);
    fixture.run({ kind: 'disconnect', session: booker.session, epoch: booker.epoch });
    expect(seats(fixture)).toBe('1 in use, 1 booked');
  });

  it('frees its seats immediately, even if the license lets seats linger', () => {
    const fixture = new LedgerFixture([{ ...cad, lingerSeconds: 60 }]);
    const booker = fixture.client('booker');
    booker.checkin(booker.take('cad', book));
    expect(seats(fixture)).toBe('0 in use, 0 booked');
  });

  it('takes free seats, not those of another booking, if a max rule lowers its count', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.client('first').take('cad', { count: 2, ...book });
    applyRules(fixture, [{ feature: 'cad', kind: 'max', by: 'user', name: 'user-second', count: 1 }]);
    fixture.client('second').take('cad', { count: 2, countMin: 1, ...book });
    expect(seats(fixture)).toBe('3 in use, 3 booked');
  });
});

describe('a draw', () => {
  it.each([
    [59_999, '1 in use, 0 booked'],
    [60_000, '1 in use, 1 booked'],
  ])('that is checked in after %i ms of a minimum minute leaves %s', (laterMs, expected) => {
    const fixture = new LedgerFixture([{ ...cad, minimumSeconds: 60 }]);
    fixture.client('booker').take('cad', book);
    const job = fixture.client('job');
    const grant = job.take('cad', { booking });
    fixture.atMs += laterMs;
    job.checkin(grant);
    expect(seats(fixture)).toBe(expected);
  });

  it('of several features takes each booked token once, and none if it is denied', async () => {
    const fixture = new LedgerFixture([tokens]);
    fixture.client('booker').take('tokens', { count: 4, ...book });
    const job = fixture.client('job');
    expect(job.checkout('cad', { count: 4, booking, ...withMesh }).kind).toBe('denied');
    expect(seats(fixture, 'tokens')).toBe('4 in use, 4 booked');
    job.take('cad', { count: 2, booking, ...withMesh });
    expect(seats(fixture, 'tokens')).toBe('4 in use, 1 booked');
    await expectRestoredServersAgree(fixture);
  });

  it('that was cancelled gets no seat when one returns to the booking', () => {
    const fixture = new LedgerFixture([{ ...cad, count: 1 }]);
    fixture.client('booker').take('cad', book);
    const [job, late] = [fixture.client('job'), fixture.client('late')];
    const grant = job.take('cad', { booking });
    late.checkout('cad', { booking, ...wait });
    late.cancel(1);
    job.checkin(grant);
    expect(seats(fixture)).toBe('1 in use, 1 booked');
  });

  it('from the queue also serves an earlier checkout that can share its seat', () => {
    const fixture = new LedgerFixture([{ ...cad, count: 1, sharedBy: ['user'] }]);
    fixture.client('booker').take('cad', book);
    const [job, ann] = [fixture.client('job'), fixture.client('ann')];
    const grant = job.take('cad', { booking });
    ann.checkout('cad', wait);
    ann.checkout('cad', { booking, ...wait });
    job.checkin(grant);
    expect(fixture.ledger.grantsOf(ann.session)).toHaveLength(2);
    expect(seats(fixture)).toBe('1 in use, 0 booked');
  });
});

describe('a takeover', () => {
  it('is reported to the earlier session when it resumes', () => {
    const fixture = new LedgerFixture([cad]);
    const before = fixture.client('before', scheduler);
    const grant = before.take('cad', book);
    before.awaited = 2;
    before.take('cad');
    fixture.client('after', scheduler).take('cad', takeOver);
    expect(before.resume('again')).toMatchObject({ ended: [{ grant, reason: 'superseded' }] });
  });

  it('ends no booking if another of its features is denied', () => {
    const fixture = new LedgerFixture([tokens]);
    const id = fixture.client('before', scheduler).take('cad', { count: 4, ...book });
    expect(fixture.client('after', scheduler).checkout('cad', { count: 4, ...takeOver, ...withMesh }).kind).toBe(
      'denied',
    );
    expect(fixture.ledger.grant(id)).toMatchObject({ state: 'active' });
  });

  it('needs no free tokens for the features that it takes over', () => {
    const fixture = new LedgerFixture([tokens]);
    fixture.client('before', scheduler).take('cad', { count: 3, ...book });
    fixture.client('after', scheduler).take('cad', { count: 3, ...takeOver, ...withMesh });
    expect(seats(fixture, 'tokens')).toBe('4 in use, 4 booked');
  });

  it('waits with all its features if one has to wait', () => {
    const fixture = new LedgerFixture([cad, mesh]);
    fixture.client('before', scheduler).take('cad', book);
    fixture.client('desktop').take('mesh');
    const after = fixture.client('after', scheduler);
    after.checkout('cad', { ...takeOver, ...withMesh, ...wait });
    expect(fixture.ledger.queueOf(after.session)).toMatchObject([{ feature: 'cad' }, { feature: 'mesh' }]);
  });

  it('assigns no named seat, if the license has named users meanwhile', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.client('before', scheduler).take('cad', book);
    fixture.install([{ ...cad, named: { changesMax: 1, per: 'month' } }]);
    fixture.client('after', scheduler).take('cad', takeOver);
    expect([...fixture.ledger.namedSeats()]).toEqual([]);
  });
});

describe('a booking of several features', () => {
  it('leaves no queue entry if its last feature is denied', async () => {
    const fixture = new LedgerFixture([cad, mesh]);
    const booker = fixture.client('booker');
    booker.take('mesh');
    booker.checkout('mesh', wait);
    const more = ['cad', 'unknown'].map((feature) => ({ feature, count: 1 }));
    expect(booker.checkout('mesh', { ...book, more, ...wait })).toMatchObject({ denial: { code: 'UNKNOWN_FEATURE' } });
    expect(fixture.ledger.queueOf(booker.session)).toMatchObject([{ checkoutSeq: 2 }]);
    booker.goodbye();
    await expectRestoredServersAgree(fixture);
  });

  it('is assignable once, and only when its last feature has seats too', () => {
    const fixture = new LedgerFixture([cad, mesh]);
    const desktop = fixture.client('desktop');
    const grant = desktop.take('mesh');
    fixture.client('booker').checkout('cad', { ...book, ...withMesh, ...wait });
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    desktop.checkin(grant);
    expect(fixture.ledger.assignable(() => true)).toMatchObject([{ feature: 'cad' }]);
  });

  it.each([
    ['does not pass a connected checkout that waits for the same pool', '1.0', true, 0],
    ['passes a checkout that is not connected', '1.0', false, 1],
    ['passes a checkout that waits for another pool', '2.0', true, 1],
  ])('%s', (_, version, isConnected, assignable) => {
    const fixture = new LedgerFixture([cad, { ...mesh, count: 2 }, { ...mesh, version: '2.0' }]);
    const [desktop, large] = [fixture.client('desktop'), fixture.client('large')];
    desktop.take('mesh');
    const grant = desktop.take('cad', { count: 4 });
    large.checkout('mesh', { count: 2, ...wait });
    fixture.client('booker').checkout('cad', { ...book, more: [{ feature: 'mesh', version, count: 1 }], ...wait });
    desktop.checkin(grant);
    expect(fixture.ledger.assignable((session) => isConnected || session !== large.session)).toHaveLength(assignable);
  });

  it('counts exactly its seats for a max rule, however often the leader has looked for them', () => {
    const fixture = new LedgerFixture([tokens]);
    applyRules(fixture, [{ feature: 'tokens', kind: 'max', by: 'user', name: 'ann', count: 3 }]);
    const [desktop, booker] = [fixture.client('desktop'), fixture.client('booker', scheduler)];
    const grant = desktop.take('cad', { count: 3 });
    booker.checkout('cad', { ...book, ...withMesh, ...wait });
    expect(serveQueues(fixture)).toEqual([]);
    desktop.checkin(grant);
    serveQueues(fixture);
    expect(booker.checkout('cad', { count: 2, countMin: 1 })).toMatchObject({ grant: { count: 1 } });
  });
});
