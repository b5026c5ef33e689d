import { describe, expect, it } from 'vitest';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { type CheckoutOptions, LedgerFixture, secretHash, type TestFeature } from '../testing/ledger-fixture.ts';

const booking = secretHash('job');
const book = { booking, book: true };
const cad = { name: 'cad', count: 4 };
const mesh = { name: 'mesh', count: 1 };
const noSeats = { kind: 'denied', denial: { code: 'NO_SEATS' } };

/** A ledger in which ann has booked seats of `cad`. */
function booked(features: readonly TestFeature[] = [cad], request: CheckoutOptions = {}) {
  const fixture = new LedgerFixture(features);
  const booker = fixture.client('booker', { user: 'ann' });
  const id = booker.take('cad', { count: 2, ...book, ...request });
  return { fixture, booker, id, job: fixture.client('job', { user: 'ann' }), desktop: fixture.client('desktop') };
}

function seats(fixture: LedgerFixture, feature = 'cad'): string {
  const { inUse, booked: unused = 0 } = fixture.pool(feature)!;
  return `${inUse} in use, ${unused} booked`;
}

function applyPolicy(fixture: LedgerFixture, rules: string): void {
  const text = `policy: 1\nfeatures:\n  cad:\n    ${rules}\n`;
  expect(fixture.reply({ kind: 'policy', text, document: parsePolicy(text) })).toEqual({ kind: 'ok' });
}

/** Serves the queues as a leader does. */
function assign(fixture: LedgerFixture): void {
  for (const { id, session } of fixture.ledger.assignable(() => true))
    fixture.run({ kind: 'assign', entry: id, epoch: fixture.ledger.session(session)!.epoch });
}

describe('a booking', () => {
  it('gives its seats only to checkouts that show the key, past the queue, and gets them back', () => {
    const { fixture, job, desktop } = booked();
    desktop.take('cad', { count: 2 });
    expect(desktop.checkout('cad', { booking: secretHash('other') })).toMatchObject(noSeats);
    expect(desktop.checkout('cad', { waitMs: 1000 }).kind).toBe('queued');
    const grant = job.take('cad', { count: 2, booking });
    expect(seats(fixture)).toBe('4 in use, 0 booked');
    expect(job.checkout('cad', { booking })).toMatchObject(noSeats);
    job.checkin(grant);
    expect(seats(fixture)).toBe('4 in use, 2 booked');
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
  });

  it('leaves checkouts with an unknown key, or for more than it has, to the free seats', () => {
    const { fixture, job } = booked([{ ...cad, count: 6 }]);
    job.take('cad', { booking: secretHash('other') });
    job.take('cad', { count: 3, booking });
    expect(seats(fixture)).toBe('6 in use, 2 booked');
    expect(job.checkout('cad', { count: 6, countMin: 1, booking })).toMatchObject({ grant: { count: 2 } });
  });

  it.each([
    [11, noSeats],
    [12, { grant: { count: 1, fromBooking: true } }],
  ])('serves a count that a max rule has lowered, from ledger version 12 on: %i', (ledgerVersion, reply) => {
    const fixture = new LedgerFixture([cad], { ledgerVersion });
    fixture.client('booker', { user: 'ann' }).take('cad', { count: 4, ...book });
    applyPolicy(fixture, 'max: [{ user: bob, count: 1 }]');
    const job = fixture.client('job', { user: 'bob' });
    expect(job.checkout('cad', { count: 3, countMin: 1, booking })).toMatchObject(reply);
  });

  it('serves a queued checkout of its job with the seats that another returns', () => {
    const { fixture, job, desktop } = booked([{ ...cad, count: 2 }]);
    const grant = job.take('cad', { count: 2, booking });
    desktop.checkout('cad', { waitMs: 1000 });
    const second = fixture.client('second');
    second.checkout('cad', { booking, waitMs: 1000 });
    job.checkin(grant);
    expect(fixture.ledger.grantsOf(second.session)).toMatchObject([{ fromBooking: true }]);
    expect(seats(fixture)).toBe('2 in use, 1 booked');
  });

  it.each(['checkin', 'reclaim', 'revoke'])('frees only its unused seats at a %s', (how) => {
    const { fixture, booker, id, job } = booked();
    const grant = job.take('cad', { booking });
    if (how === 'checkin') booker.checkin(id);
    if (how === 'reclaim') fixture.run({ kind: 'reclaim', session: booker.session, silentMs: 100_000 });
    if (how === 'revoke') {
      fixture.run({ kind: 'revoke', grants: [id], reason: '' });
      const other = job.take('cad', { booking });
      expect(fixture.ledger.grant(other)).not.toHaveProperty('fromBooking');
      job.checkin(other);
      booker.acknowledge(id);
    }
    expect(seats(fixture)).toBe('1 in use, 0 booked');
    job.checkin(grant);
    expect(seats(fixture)).toBe('0 in use, 0 booked');
  });

  it('does not get back seats that an administrator has revoked', () => {
    const { fixture, job } = booked();
    const grant = job.take('cad', { booking });
    fixture.run({ kind: 'revoke', grants: [grant], reason: '' });
    job.acknowledge(grant);
    expect(seats(fixture)).toBe('1 in use, 1 booked');
  });

  it('loses the seats that a smaller license does not have', () => {
    const { fixture, job, desktop } = booked([cad], { count: 3 });
    desktop.take('cad');
    const grant = job.take('cad', { count: 2, booking });
    fixture.install([{ ...cad, count: 2 }]);
    expect(seats(fixture)).toBe('3 in use, 0 booked');
    expect(job.checkout('cad', { booking })).toMatchObject(noSeats);
    job.checkin(grant);
    expect(seats(fixture)).toBe('2 in use, 1 booked');
  });

  it("is no way around the license's versions, named users and lingering", () => {
    const named = { name: 'named', count: 2, named: { changesMax: 1, per: 'day' } } as const;
    const { fixture, booker, job, desktop } = booked([{ ...cad, count: 2, lingerSeconds: 30 }, named]);
    expect(booker.checkout('named', book)).toMatchObject({ denial: { code: 'INVALID_REQUEST' } });
    expect(job.checkout('cad', { version: '2', booking })).toMatchObject({ denial: { code: 'VERSION_NOT_LICENSED' } });
    job.checkin(job.take('cad', { count: 2, booking }));
    expect(desktop.checkout('cad', { booking })).toMatchObject(noSeats);
    fixture.atMs += 30_000;
    fixture.run({ kind: 'tick' });
    expect(seats(fixture)).toBe('2 in use, 2 booked');
  });

  it('gets its lingering seats back after a snapshot, and their holder may use them meanwhile', async () => {
    const { fixture, job } = booked([{ ...cad, count: 2, lingerSeconds: 30 }]);
    job.checkin(job.take('cad', { count: 2, booking }));
    await fixture.ledger.restore(fixture.ledger.snapshot());
    job.checkin(job.take('cad', { booking }));
    fixture.atMs += 30_000;
    fixture.run({ kind: 'tick' });
    expect(seats(fixture)).toBe('2 in use, 2 booked');
  });

  it('is no way around the policy, which counts drawn seats once', () => {
    const { fixture, booker, job, desktop } = booked();
    applyPolicy(fixture, 'exclude: [{ user: user-desktop }]\n    max: [{ user: ann, count: 2 }]');
    expect(booker.checkout('cad', book)).toMatchObject({ denial: { code: 'MAX_REACHED' } });
    expect(desktop.checkout('cad', { booking })).toMatchObject({ denial: { code: 'EXCLUDED' } });
    job.checkin(job.take('cad', { count: 2, booking }));
    const bob = fixture.client('bob');
    const grant = bob.take('cad', { count: 2, booking });
    job.take('cad');
    bob.checkin(grant);
    expect(seats(fixture)).toBe('2 in use, 1 booked');
  });

  it('is taken over by the same identity with the seats that are drawn from it', () => {
    const { fixture, id, job } = booked([{ ...cad, count: 2 }]);
    const grant = job.take('cad', { booking });
    const again = { count: 2, ...book, takeOver: true };
    expect(fixture.client('thief').checkout('cad', again)).toMatchObject(noSeats);
    fixture.client('restarted', { user: 'ann', host: 'host-booker' }).take('cad', again);
    expect(fixture.ledger.grant(id)).toBeUndefined();
    job.checkin(grant);
    expect(seats(fixture)).toBe('2 in use, 2 booked');
  });

  it('is one of a limited number under its key', { tags: 'slow' }, () => {
    const { booker } = booked([{ name: 'cad', count: 'uncounted' }]);
    for (let made = 1; made < ledgerLimits.bookingsPerKeyMax; made++) booker.take('cad', book);
    expect(booker.checkout('cad', book)).toMatchObject({ denial: { code: 'TOO_MANY_GRANTS' } });
  });

  it('is in the usage record with its unused seats, and without its key', () => {
    const { fixture, job } = booked();
    const { lines } = fixture.run(job.checkoutCommand('cad', { booking }));
    expect(JSON.stringify(lines)).toMatch(/booked.+count\W+1,.+inUse\W+2,.+granted.+inUse\W+2,.+fromBooking/);
    expect(JSON.stringify([lines, [...fixture.ledger.grants()]])).not.toContain(booking);
  });

  it('is an ordinary checkout before ledger version 11, as on older servers', () => {
    const fixture = new LedgerFixture([cad], { ledgerVersion: 10 });
    fixture.client('booker').take('cad', { count: 2, ...book });
    expect(seats(fixture)).toBe('2 in use, 0 booked');
  });

  it('loses seats to a smaller license before an older booking does', () => {
    const { fixture, desktop } = booked();
    desktop.take('cad', { count: 2, book: true, booking: secretHash('newer') });
    fixture.install([{ ...cad, count: 3 }]);
    expect([...fixture.ledger.grants()].map(({ count }) => count)).toEqual([2, 1]);
  });

  it('of a removed feature keeps its seats while it is ending', () => {
    const { fixture, id } = booked();
    fixture.install([mesh]);
    expect(fixture.ledger.grant(id)).toMatchObject({ state: 'ending', count: 2 });
  });

  it('is not taken over by its own session, or by a booking of another size', () => {
    const { fixture, booker } = booked([{ ...cad, count: 9 }]);
    booker.take('cad', { count: 2, ...book, takeOver: true });
    expect(seats(fixture)).toBe('4 in use, 4 booked');
    const restarted = fixture.client('restarted', { user: 'ann', host: 'host-booker' });
    restarted.take('cad', { count: 3, ...book, takeOver: true });
    expect(seats(fixture)).toBe('7 in use, 7 booked');
  });

  it("serves a queued checkout together with its holder's lingering seats", () => {
    const { fixture, job } = booked([{ ...cad, count: 3, lingerSeconds: 60 }]);
    const grant = job.take('cad');
    expect(job.checkout('cad', { count: 3, booking, waitMs: 1000 }).kind).toBe('queued');
    job.checkin(grant);
    expect(fixture.ledger.grantsOf(job.session)).toMatchObject([{ count: 3, fromBooking: true }]);
    expect(seats(fixture)).toBe('3 in use, 0 booked');
  });
});

describe('a waiting booking of several features', () => {
  const both = { count: 4, ...book, more: [{ feature: 'mesh', count: 1 }], waitMs: 3_600_000 };

  function waiting() {
    const fixture = new LedgerFixture([{ ...cad, count: 5 }, mesh]);
    const [desktop, booker] = [fixture.client('desktop'), fixture.client('booker')];
    const meshGrant = desktop.take('mesh');
    expect(booker.checkout('cad', both).kind).toBe('queued');
    return { fixture, desktop, booker, meshGrant };
  }

  it('holds no part, and gets all features together', () => {
    const { fixture, desktop, meshGrant } = waiting();
    const grant = desktop.take('cad', { count: 5 });
    desktop.checkin(meshGrant);
    assign(fixture);
    expect(seats(fixture, 'mesh')).toBe('0 in use, 0 booked');
    desktop.checkin(grant);
    assign(fixture);
    expect([seats(fixture), seats(fixture, 'mesh')]).toEqual(['4 in use, 4 booked', '1 in use, 1 booked']);
  });

  it('does not starve: after a while, others get only the seats that it does not need', () => {
    const { fixture, desktop, booker, meshGrant } = waiting();
    fixture.atMs += ledgerLimits.bookingPassedMsMax;
    desktop.take('cad');
    expect(desktop.checkout('cad')).toMatchObject(noSeats);
    desktop.checkout('mesh', { waitMs: 1000 });
    desktop.checkin(meshGrant);
    assign(fixture);
    expect(fixture.ledger.grantsOf(booker.session)).toHaveLength(2);
  });

  it('passes no earlier checkout, and does not deadlock with a booking in the other order', () => {
    const fixture = new LedgerFixture([cad, mesh]);
    const desktop = fixture.client('desktop');
    desktop.take('cad', { count: 4, more: [{ feature: 'mesh', count: 1 }] });
    const clients = ['single', 'first', 'second'].map((name) => fixture.client(name));
    clients[0]!.checkout('mesh', { waitMs: both.waitMs });
    clients[1]!.checkout('cad', both);
    clients[2]!.checkout('mesh', { ...both, count: 1, more: [{ feature: 'cad', count: 4 }] });
    fixture.atMs += ledgerLimits.bookingPassedMsMax;
    desktop.goodbye();
    for (const client of clients) {
      assign(fixture);
      expect(new Set([...fixture.ledger.grants()].map(({ session }) => session))).toEqual(new Set([client.session]));
      client.goodbye();
    }
  });

  it.each(['cancel', 'timeout', 'reload'])('leaves all queues at a %s', (how) => {
    const { fixture, booker } = waiting();
    if (how === 'cancel') booker.cancel(1);
    if (how === 'reload') fixture.install([cad]);
    fixture.atMs += how === 'timeout' ? both.waitMs : 0;
    fixture.run({ kind: 'tick' });
    expect(fixture.ledger.summary().queued).toBe(0);
  });
});
