import { describe, expect, it } from 'vitest';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import { limited } from '../testing/denial-cases.ts';
import { type CheckoutOptions, LedgerFixture, startMs, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, newClient, serveQueues, type TestRule } from '../testing/policy-fixture.ts';

const cad = { name: 'cad', count: 10, borrow: { longestSeconds: 86_400, countMax: 10 } };
const tokens = ['cad', 'mesh'].map((name) => ({ name, version: '1.0', tokens: 3 }));
const units = { name: 'units', count: 10, tokens };
const forLab = (feature = 'cad', count = 4): TestRule => ({ feature, kind: 'reserve', by: 'user', name: 'lab', count });
const wait = { waitMs: 3_600_000 };
const book = { book: true, booking: 'b'.repeat(64) };
const later = new Date(startMs + 600_000).toISOString();

function ledgerWith(features: readonly TestFeature[], ...rules: readonly TestRule[]): LedgerFixture {
  const fixture = new LedgerFixture(features);
  applyRules(fixture, rules);
  return fixture;
}

const ask = (fixture: LedgerFixture, user: string, request: CheckoutOptions = {}) =>
  newClient(fixture, user).checkout('cad', request);

describe('a new request that no checkin can satisfy', () => {
  it.each<[string, readonly TestFeature[], TestRule, CheckoutOptions]>([
    ['a count', [cad], forLab(), { count: 7 }],
    ['a minimum', [cad], forLab(), { count: 9, countMin: 7 }],
    ['a booking', [cad], forLab(), { count: 7, ...book }],
    ['an overdraft', [{ ...cad, count: 8, overdraft: 2 }], forLab(), { count: 7 }],
    ['a version', [cad, { ...cad, version: '2', count: 4 }], forLab(), { version: '2' }],
    ['a suite', [{ name: 'all', count: 10, suite: [{ name: 'cad', version: '1' }] }], forLab('all'), { count: 7 }],
    ['tokens', [units], forLab('units'), { count: 3 }],
  ])('is denied with the reservation, with or without a wait: %s', (_, features, rule, request) => {
    const fixture = ledgerWith(features, rule);
    const message = expect.stringContaining('Even with every seat free');
    const denial = { code: 'RESERVED', rule: { where: 'line 1' }, message };
    expect(ask(fixture, 'eve', { ...request, ...wait })).toMatchObject({ denial });
    expect(ask(fixture, 'eve', request)).toMatchObject({ denial });
    expect(ask(fixture, 'bob').kind).toBe('granted');
  });

  it('is not blamed on an earlier feature of the checkout that could be granted now', () => {
    const fixture = ledgerWith([cad, { ...cad, version: '2', count: 4 }, { name: 'mesh', count: 1 }], forLab());
    // Seats of the lower version use up the reservation, which would otherwise keep all of version 2.
    ask(fixture, 'lab', { count: 4 });
    newClient(fixture, 'bob').checkout('mesh');
    const reply = ask(fixture, 'eve', { version: '2', more: [{ feature: 'mesh', count: 1 }] });
    expect(reply).toMatchObject({ denial: { code: 'NO_SEATS', feature: 'mesh' } });
  });

  it('is told so even if the queue is full', () => {
    const fixture = ledgerWith([cad], forLab());
    ask(fixture, 'bob', { count: 6 });
    ask(fixture, 'cem', wait);
    const replies = [1, 7].map((count) =>
      limited('queuePerFeatureMax', 1, () => ask(fixture, 'eve', { count, ...wait })),
    );
    expect(replies).toMatchObject([{ denial: { code: 'QUEUE_FULL' } }, { denial: { code: 'RESERVED' } }]);
  });

  it('is denied from the moment at which an add-on expires', () => {
    const fixture = ledgerWith([cad, { ...cad, version: '2', count: 4, expiresAt: later }], forLab());
    fixture.atMs += 600_000;
    expect(ask(fixture, 'eve', { count: 7, ...wait })).toMatchObject({ denial: { code: 'RESERVED' } });
  });

  it('is not told to wait while seats are in use', () => {
    const fixture = ledgerWith([cad], forLab());
    newClient(fixture, 'bob').borrow('cad', { count: 6 });
    const reply = ask(fixture, 'eve', { count: 7 });
    expect(reply).not.toHaveProperty('denial.earliestMs');
    expect(reply).toHaveProperty(
      'denial.message',
      'Line 1 of the policy (cad: reserve user lab 4) keeps seats for others. Even with every seat free, this checkout could get 6 seats of "cad", and it needs 7. Ask the administrator.',
    );
  });

  it('is denied if its features fit only one at a time', () => {
    const both = { count: 2, more: [{ feature: 'mesh', count: 1 }] };
    for (const request of [both, { ...both, ...book, ...wait }]) {
      expect(ask(ledgerWith([units], forLab('units')), 'eve', request)).toMatchObject({ denial: { code: 'RESERVED' } });
      expect(ask(ledgerWith([units]), 'eve', { ...request, count: 3 })).toMatchObject({
        denial: { code: 'COUNT_TOO_HIGH', rule: { where: 'features[units].count' } },
      });
    }
  });
});

it('queues a request that checkins, the end of a borrow or a booking can satisfy', () => {
  const fixture = ledgerWith([cad], forLab());
  newClient(fixture, 'bob').borrow('cad', { count: 3 });
  ask(fixture, 'bob', { count: 3, ...book });
  for (const request of [{ count: 6 }, { count: 9, countMin: 6 }, { count: 7, booking: book.booking }])
    expect(ask(fixture, 'eve', { ...request, ...wait }).kind).toBe('queued');
  expect(ask(fixture, 'lab', { count: 10, ...wait }).kind).toBe('queued');
});

it('queues a booking whose features fit a token pool together', () => {
  const fixture = ledgerWith([units]);
  ask(fixture, 'bob', { count: 3 });
  expect(ask(fixture, 'eve', { ...book, more: [{ feature: 'mesh', count: 1 }], ...wait }).kind).toBe('queued');
});

it('queues a booking whose first feature exactly fills its own pool, which leaves the tokens to the second', () => {
  const fixture = ledgerWith([{ ...cad, count: 2 }, units]);
  ask(fixture, 'bob');
  newClient(fixture, 'bob').take('mesh');
  expect(ask(fixture, 'eve', { count: 2, ...book, more: [{ feature: 'mesh', count: 3 }], ...wait }).kind).toBe(
    'queued',
  );
});

it('a request that waits for its own named seat does not block a booking of floating seats', () => {
  const named = { name: 'cad', version: '2', count: 1, sharersMax: 1, named: { changesMax: 1, per: 'day' } } as const;
  const fixture = ledgerWith([cad, named, { name: 'mesh', count: 1 }]);
  ask(fixture, 'eve', { version: '2' });
  expect(ask(fixture, 'eve', { version: '2', ...wait }).kind).toBe('queued');
  const bob = newClient(fixture, 'bob');
  const mesh = bob.take('mesh');
  expect(ask(fixture, 'dee', { ...book, more: [{ feature: 'mesh', count: 1 }], ...wait }).kind).toBe('queued');
  bob.checkin(mesh);
  expect(serveQueues(fixture)).toMatchObject([{ user: 'dee' }]);
});

describe('a request for which all floating seats are reserved', () => {
  const named: TestFeature = { name: 'cad', version: '2', count: 1, named: { changesMax: 1, per: 'day' } };
  const hopeless = { denial: { message: expect.stringContaining('Even with every seat free') } };

  /** The only named seat belongs to eve, and expires in 10 minutes. */
  function withNamedSeat(): LedgerFixture {
    const fixture = ledgerWith([cad, { ...named, expiresAt: later }], forLab('cad', 10));
    const eve = newClient(fixture, 'eve');
    eve.checkin(eve.take('cad'));
    return fixture;
  }

  it("may wait for its user's named seat in a future license", () => {
    const fixture = withNamedSeat();
    fixture.install([cad, { ...named, startsAt: later }]);
    expect(ask(fixture, 'eve', wait).kind).toBe('queued');
  });

  it.each<[string, string, CheckoutOptions, number]>([
    ['belongs to another user', 'ann', {}, 0],
    ['has just expired', 'eve', {}, 600_000],
    ["can't be booked", 'eve', book, 0],
  ])('is denied if the named seat %s', (_, user, request, afterMs) => {
    const fixture = withNamedSeat();
    fixture.atMs += afterMs;
    expect(ask(fixture, user, { ...request, ...wait })).toMatchObject(hopeless);
  });
});

describe('a waiting booking of two features', () => {
  const features = [cad, { ...cad, version: '2', count: 4, startsAt: later }, { name: 'mesh', count: 1 }];
  const both = { ...book, more: [{ feature: 'mesh', count: 1 }], ...wait };

  it.each([
    [6, usableSeatsVersion, 'denied'],
    [7, usableSeatsVersion, 'granted'],
    [7, usableSeatsVersion - 1, 'denied'],
  ])('keeps the second only if %d of the first are within reach (ledger version %d)', (count, ledgerVersion, kind) => {
    const fixture = new LedgerFixture(features, { ledgerVersion });
    applyRules(fixture, [forLab()]);
    ask(fixture, 'bob');
    expect(ask(fixture, 'eve', { count, ...both }).kind).toBe('queued');
    fixture.atMs += 599_000;
    expect(newClient(fixture, 'dee').checkout('mesh').kind).toBe(kind);
  });

  it('keeps the second if exactly the minimum of the first is within reach', () => {
    const fixture = ledgerWith(features, forLab());
    ask(fixture, 'bob');
    expect(ask(fixture, 'eve', { count: 9, countMin: 6, ...both }).kind).toBe('queued');
    fixture.atMs += 599_000;
    expect(newClient(fixture, 'dee').checkout('mesh').kind).toBe('denied');
  });

  it('passes a request that waits for a future license', () => {
    const fixture = ledgerWith(features, forLab());
    const bob = newClient(fixture, 'bob');
    const grant = bob.take('mesh');
    expect([ask(fixture, 'eve', { count: 7, ...wait }).kind, ask(fixture, 'dee', both).kind]).toEqual([
      'queued',
      'queued',
    ]);
    bob.checkin(grant);
    expect(serveQueues(fixture)).toMatchObject([{ user: 'dee' }]);
  });
});

describe('a waiting request', () => {
  const max: TestRule = { feature: 'cad', kind: 'max', by: 'user', name: '*', count: 5 };
  it.each<[string, string, (fixture: LedgerFixture) => unknown]>([
    ['a reservation', 'RESERVED', (fixture) => applyRules(fixture, [forLab('cad', 5)])],
    ['a limit', 'MAX_REACHED', (fixture) => applyRules(fixture, [max])],
    ['a smaller license', 'RESERVED', (fixture) => fixture.install([{ ...cad, count: 9 }])],
  ])('is denied when %s makes it hopeless', (_, code, change) => {
    const fixture = ledgerWith([cad], forLab());
    ask(fixture, 'bob');
    const eve = newClient(fixture, 'eve');
    eve.checkout('cad', { count: 6, ...wait });
    expect(ask(fixture, 'dee')).toMatchObject({ denial: { code: 'NO_SEATS' } });
    change(fixture);
    expect(eve.checkout('cad', {}, 1)).toMatchObject({ denial: { code, rule: { where: 'line 1' } } });
    expect(ask(fixture, 'dee').kind).toBe('granted');
  });

  it("is denied when a token pool's limit makes it hopeless", () => {
    const fixture = ledgerWith([units]);
    ask(fixture, 'bob', { count: 3 });
    const eve = newClient(fixture, 'eve');
    eve.checkout('cad', { count: 2, ...wait });
    applyRules(fixture, [{ ...max, feature: 'units' }]);
    expect(eve.checkout('cad', {}, 1)).toMatchObject({ denial: { code: 'MAX_REACHED' } });
  });

  it.each([
    ['a checkout', {}],
    ['a booking of two features', { ...book, more: [{ feature: 'mesh', count: 1 }] }],
  ])('blocks nobody until a future license has enough seats for %s', (_, request) => {
    const addOn = { ...cad, version: '2', count: 4, startsAt: later };
    const fixture = ledgerWith([cad, addOn, { name: 'mesh', count: 1 }], forLab());
    expect(ask(fixture, 'eve', { count: 7, ...request, ...wait }).kind).toBe('queued');
    fixture.atMs += 599_000;
    const bob = newClient(fixture, 'bob');
    const grant = bob.take('cad', { count: 6 });
    ask(fixture, 'dee', { count: 4, ...wait });
    bob.checkin(grant);
    expect(serveQueues(fixture)).toMatchObject([{ user: 'dee' }]);
    expect(newClient(fixture, 'bob').borrow('cad').kind).toBe('borrowed');
    fixture.atMs += 1000;
    fixture.run({ kind: 'tick' });
    expect(fixture.ledger.queueHeads()[0]).toMatchObject({ count: 7 });
    expect(ask(fixture, 'bob')).toMatchObject({ denial: { feature: 'cad' } });
  });

  it('blocks only the versions that are large enough for it', () => {
    const fixture = ledgerWith([cad, { ...cad, version: '2', count: 2 }]);
    ask(fixture, 'bob');
    const dee = newClient(fixture, 'dee');
    ask(fixture, 'eve', { count: 10, ...wait });
    const grant = dee.take('cad', { count: 2 });
    ask(fixture, 'cem', wait);
    dee.checkin(grant);
    expect(serveQueues(fixture)).toMatchObject([{ user: 'cem', version: '2' }]);
  });

  it.each([
    [usableSeatsVersion, true],
    [usableSeatsVersion - 1, false],
  ])('under ledger version %d, is assigned to a pool of one of two versions: %s', (ledgerVersion, namesPool) => {
    const fixture = new LedgerFixture([cad, { ...cad, version: '2', count: 1 }], { ledgerVersion });
    const bob = newClient(fixture, 'bob');
    const grant = bob.take('cad');
    ask(fixture, 'eve', { count: 10, ...wait });
    bob.checkin(grant);
    expect(fixture.ledger.assignable(() => true).map(({ pool }) => pool !== undefined)).toEqual([namesPool]);
  });

  it('keeps nobody from reserved seats', () => {
    const fixture = ledgerWith([cad]);
    ask(fixture, 'dee', { count: 6 });
    const bob = newClient(fixture, 'bob');
    const grant = bob.take('cad', { count: 4 });
    applyRules(fixture, [forLab()]);
    ask(fixture, 'eve', { count: 6, ...wait });
    ask(fixture, 'lab', wait);
    bob.checkin(grant);
    expect(serveQueues(fixture)).toMatchObject([{ user: 'lab' }]);
    expect(ask(fixture, 'lab', { count: 5, countMin: 1 })).toMatchObject({ grant: { count: 3 } });
  });

  it('blocks the pool until the ledger version is raised', () => {
    const fixture = new LedgerFixture([cad], { ledgerVersion: usableSeatsVersion - 1 });
    applyRules(fixture, [forLab()]);
    expect(ask(fixture, 'eve', { count: 7, ...wait }).kind).toBe('queued');
    expect(ask(fixture, 'bob')).toMatchObject({ denial: { code: 'NO_SEATS' } });
    // A reload examines the queue by the earlier rules, so the raise must examine it again.
    fixture.install([cad]);
    fixture.run({ kind: 'raiseVersion', ledgerVersion: usableSeatsVersion });
    expect(fixture.ledger.queueHeads()).toEqual([]);
    expect(ask(fixture, 'bob').kind).toBe('granted');
  });
});
