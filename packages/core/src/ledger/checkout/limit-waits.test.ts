import { describe, expect, it } from 'vitest';
import type { LedgerReply } from '../contract/replies.ts';
import { createLedger } from '../create-ledger.ts';
import { type CheckoutOptions, LedgerFixture, secretHash, type TestFeature } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';
import { applyRules, newClient, serveQueues, type TestRule } from '../testing/policy-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const wait = { waitMs: 600_000 };
const cad = { name: 'cad', count: 10 };
const eachUser = (count: number, feature = 'cad'): TestRule => ({ feature, kind: 'max', by: 'user', name: '*', count });
const team = (count: number): TestRule => ({ feature: 'cad', kind: 'max', by: 'group', name: 'team', count });
const outcomeOf = (reply: LedgerReply): string => (reply.kind === 'denied' ? reply.denial.code : reply.kind);

function siteWith(rules: readonly TestRule[], features: readonly TestFeature[] = [cad], ledgerVersion = 16) {
  const fixture = new LedgerFixture(features, { ledgerVersion });
  const setRules = (next: readonly TestRule[]) => applyRules(fixture, next, { team: ['ann', 'bob'] });
  setRules(rules);
  return {
    fixture,
    setRules,
    ask: (user: string, options: CheckoutOptions = {}) => outcomeOf(newClient(fixture, user).checkout('cad', options)),
    /** Returns a function that checks the seats in. */
    hold(user: string, options: CheckoutOptions = {}, feature = 'cad') {
      const client = newClient(fixture, user);
      const grant = client.take(feature, options);
      return () => client.checkin(grant);
    },
    queue: () =>
      [...fixture.ledger.queue('cad')].map(({ user, count, limit }) => `${user} ${count} ${limit ?? 'queued'}`),
    served: () => serveQueues(fixture).map(({ user, count }) => `${user} ${count}`),
  };
}

describe('a checkout that waits for a limit', () => {
  it('runs five tasks two at a time, in order of arrival', { tags: 'guarantee' }, () => {
    const { fixture } = siteWith([eachUser(2)]);
    const tasks = [1, 2, 3, 4, 5].map((task) => fixture.client(`task${task}`, { user: 'ann' }));
    expect(tasks.map((task) => task.checkout('cad', wait).kind).join()).toBe('granted,granted,queued,queued,queued');
    for (const [at, task] of tasks.entries()) {
      serveQueues(fixture);
      const running = [...fixture.ledger.grants()].map(({ session }) => session);
      expect(running).toEqual(tasks.slice(at, at + 2).map(({ session }) => session));
      task.goodbye();
    }
  });

  it('is denied without a wait, above the limit by itself, and under ledger version 15', () => {
    const { ask, hold } = siteWith([eachUser(2)]);
    hold('ann', { count: 2 });
    expect([ask('ann'), ask('ann', { ...wait, count: 3 })]).toEqual(['MAX_REACHED', 'MAX_REACHED']);
    const earlier = siteWith([eachUser(1)], [cad], 15);
    earlier.hold('ann');
    expect(earlier.ask('ann', wait)).toBe('MAX_REACHED');
  });

  it('does not close the pool to others, outside the queue or on its way through it', () => {
    const { ask, hold, served } = siteWith([eachUser(1)], [{ ...cad, count: 3 }]);
    const checkIn = hold('ann');
    expect([ask('ann', wait), ask('bob')]).toEqual(['queued', 'granted']);
    checkIn();
    expect([ask('cem'), ask('dee')]).toEqual(['granted', 'NO_SEATS']);
    expect(served()).toEqual(['ann 1']);
  });

  it('joins the queue behind those who came later and wait there', () => {
    const { ask, hold, queue, served } = siteWith([eachUser(1)], [{ ...cad, count: 1 }]);
    const checkIn = hold('ann');
    for (const user of ['ann', 'bob']) ask(user, wait);
    expect(queue()).toEqual(['bob 1 queued', 'ann 1 waiting']);
    checkIn();
    expect(queue()).toEqual(['bob 1 queued', 'ann 1 admitted']);
    expect(served()).toEqual(['bob 1']);
  });

  it('is not overtaken by later requests under the same limit', () => {
    const { ask, hold, served } = siteWith([team(3)]);
    const checkIn = hold('ann', { count: 2 });
    ask('ann', { ...wait, count: 2 });
    expect([ask('ann'), ask('bob'), ask('bob', wait), ask('cem')].join()).toBe(
      'MAX_REACHED,MAX_REACHED,queued,granted',
    );
    expect(served()).toEqual([]);
    checkIn();
    expect(served()).toEqual(['ann 2', 'bob 1']);
  });

  it("leaves a group's seats to the other members while its own user is at a limit", () => {
    const { ask, hold, queue, served } = siteWith([team(3), eachUser(2)]);
    const checkIn = hold('ann', { count: 2 });
    ask('ann', { ...wait, count: 2 });
    const checkInBob = hold('bob');
    ask('bob', wait);
    checkInBob();
    expect(served()).toEqual(['bob 1']);
    expect(queue()).toEqual(['ann 2 waiting']);
    checkIn();
    expect(served()).toEqual(['ann 2']);
  });

  it("waits for its user's limit and for the service's", () => {
    const { fixture, served } = siteWith([eachUser(1), { ...eachUser(2), name: 'service' }]);
    const service = newClient(fixture, 'service');
    const [ofAnn, ofBob] = ['ann', 'bob'].map((user) => service.take('cad', { user }));
    for (const user of ['ann', 'cem', 'dee']) service.checkout('cad', { ...wait, user });
    service.checkin(ofBob!);
    expect(served()).toEqual(['cem 1']);
    service.checkin(ofAnn!);
    expect(served()).toEqual(['ann 1']);
  });

  it('gets as much of its count as the limit allows at its admission', () => {
    const { ask, hold, served } = siteWith([eachUser(4)]);
    const checkIn = hold('ann', { count: 3 });
    hold('ann');
    ask('ann', { ...wait, count: 8, countMin: 2 });
    checkIn();
    expect(served()).toEqual(['ann 3']);
  });

  it('books several features once the limits of all allow it', () => {
    const { fixture, ask, hold, served } = siteWith([eachUser(1, '*')], [cad, { name: 'mesh', count: 5 }]);
    const checkIn = hold('ann', {}, 'mesh');
    const booking = { ...wait, book: true, booking: secretHash('job') };
    expect(ask('ann', { ...booking, more: [{ feature: 'mesh', count: 2 }] })).toBe('MAX_REACHED');
    expect(ask('ann', { ...booking, more: [{ feature: 'mesh', count: 1 }] })).toBe('queued');
    expect(served()).toEqual([]);
    checkIn();
    served();
    expect([...fixture.ledger.grants()].map(({ feature }) => feature)).toEqual(['cad', 'mesh']);
  });

  it('draws from its booking, past an earlier booking that waits for the same limit', () => {
    const { ask, hold, queue } = siteWith([eachUser(1)]);
    const booking = secretHash('job');
    hold('ann', { book: true, booking });
    ask('ann', { ...wait, book: true, booking: secretHash('next') });
    const checkIn = hold('ann', { booking });
    expect(ask('ann', { ...wait, booking })).toBe('queued');
    checkIn();
    expect(queue()).toEqual(['ann 1 waiting']);
  });

  it('draws from its booking, past an earlier checkout of another feature under the same key', () => {
    const { fixture, ask, hold, queue } = siteWith([eachUser(1, '*')], [cad, { name: 'mesh', count: 5 }]);
    const booking = secretHash('job');
    hold('ann', { book: true, booking });
    hold('ann', {}, 'mesh');
    expect(newClient(fixture, 'ann').checkout('mesh', { ...wait, booking }).kind).toBe('queued');
    const checkIn = hold('ann', { booking });
    expect(ask('ann', { ...wait, booking })).toBe('queued');
    checkIn();
    expect(queue()).toEqual([]);
  });

  it('shares the seat that an earlier waiter gets', () => {
    const shared: TestFeature = { ...cad, sharedBy: ['key'], sharersMax: 3 };
    const { fixture, ask, hold, queue, served } = siteWith([eachUser(1)], [shared]);
    const checkIn = hold('ann', { shareKey: 'first' });
    for (const shareKey of ['a', 'b', 'a', 'a', 'a']) ask('ann', { ...wait, shareKey });
    checkIn();
    served();
    expect([...fixture.ledger.grants()]).toHaveLength(3);
    expect(fixture.ledger.pools()).toMatchObject([{ inUse: 1 }]);
    expect(queue()).toEqual(['ann 1 waiting', 'ann 1 waiting']);
  });

  it("shares the named seat that its user's earlier checkout gets, up to the limit of sharers", () => {
    const named: TestFeature = { ...cad, named: { changesMax: 0, per: 'day' }, sharersMax: 2 };
    const { fixture, queue } = siteWith([{ ...eachUser(1), name: 'service' }], [named]);
    fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
    const service = newClient(fixture, 'service');
    const ofBob = service.take('cad', { user: 'bob' });
    for (const user of ['ann', 'Ann', 'ann']) service.checkout('cad', { ...wait, user });
    expect(outcomeOf(service.checkout('cad', { ...wait, user: 'cem' }))).toBe('MAX_REACHED');
    service.checkin(ofBob);
    expect([...fixture.ledger.grants()].map(({ user }) => user)).toEqual(['ann', 'Ann']);
    expect(queue()).toEqual(['ann 1 waiting']);
    service.checkin([...fixture.ledger.grants()][0]!.id);
    expect(queue()).toEqual([]);
  });

  it('shares a named seat only while its user owns it', () => {
    const named: TestFeature = { ...cad, named: { changesMax: 0, per: 'day' }, sharersMax: 2 };
    const { fixture, ask, hold, queue } = siteWith([eachUser(1)], [named, { ...cad, version: '99.0' }]);
    fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
    const checkIn = hold('ann');
    hold('ann');
    ask('ann', wait);
    fixture.run({ kind: 'name', feature: 'cad', free: 'ann' });
    checkIn();
    expect(queue()).toEqual(['ann 1 waiting']);
    fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
    expect(queue()).toEqual([]);
  });

  it("shares no seat that would exceed its own user's limit", () => {
    const { ask, hold, queue, served } = siteWith([eachUser(1)], [{ ...cad, sharedBy: ['key'] }]);
    const checkIn = hold('ann', { shareKey: 'first' });
    hold('bob', { shareKey: 'second' });
    for (const user of ['ann', 'bob']) ask(user, { ...wait, shareKey: 'a' });
    checkIn();
    expect(served()).toEqual(['ann 1']);
    expect(queue()).toEqual(['bob 1 waiting']);
  });

  it('shares a seat past an earlier waiter that its own limit stops', () => {
    const { ask, hold, queue, served } = siteWith([eachUser(1)], [{ ...cad, sharedBy: ['key'] }]);
    const checkIn = hold('ann', { shareKey: 'first' });
    hold('bob', { shareKey: 'second' });
    for (const user of ['bob', 'ann', 'ann']) ask(user, { ...wait, shareKey: 'a' });
    checkIn();
    served();
    expect(queue()).toEqual(['bob 1 waiting']);
  });

  it('takes a place that becomes free in a share', () => {
    const { ask, hold, queue } = siteWith([eachUser(1)], [{ ...cad, sharedBy: ['key'], sharersMax: 2 }]);
    hold('bob', { shareKey: 'second' });
    hold('ann', { shareKey: 'a' });
    const checkIn = hold('cem', { shareKey: 'a' });
    for (const user of ['bob', 'ann', 'ann']) ask(user, { ...wait, shareKey: 'a' });
    checkIn();
    expect(queue()).toEqual(['bob 1 waiting', 'ann 1 waiting']);
  });

  it("shares its group's seat once its other limit has room", () => {
    const ofProject: TestRule = { feature: 'cad', kind: 'max', by: 'project', name: 'p', count: 1 };
    const { ask, hold, queue } = siteWith([team(1), ofProject], [{ ...cad, sharedBy: ['key'] }]);
    hold('ann', { shareKey: 'a' });
    const checkIn = hold('cem', { shareKey: 'b', project: 'p' });
    ask('bob', { ...wait, shareKey: 'a', project: 'p' });
    expect(queue()).toEqual(['bob 1 waiting']);
    checkIn();
    expect(queue()).toEqual([]);
  });

  it('counts in its pool, apart from the queue', () => {
    const { fixture, ask, hold, setRules } = siteWith([eachUser(1)]);
    const checkIn = hold('ann');
    for (const user of ['ann', 'ann', 'ann']) ask(user, wait);
    const counts = () => fixture.ledger.pools().flatMap(({ queued, atLimit }) => [queued, atLimit]);
    expect(counts()).toEqual([0, 3]);
    checkIn();
    expect(counts()).toEqual([1, 2]);
    setRules([]);
    expect(counts()).toEqual([3, undefined]);
  });

  it('follows a new policy', () => {
    const { ask, hold, queue, setRules } = siteWith([eachUser(2)]);
    hold('ann', { count: 2 });
    for (const count of [2, 1, 1]) ask('ann', { ...wait, count });
    setRules([eachUser(1)]);
    expect(queue()).toEqual(['ann 1 waiting', 'ann 1 waiting']);
    setRules([eachUser(3)]);
    expect(queue()).toEqual(['ann 1 admitted', 'ann 1 waiting']);
    setRules([]);
    expect(queue()).toEqual(['ann 1 admitted', 'ann 1 admitted']);
  });

  it("times out with the limit's rule, is recorded as a policy denial, and lets the next one in", () => {
    const { fixture, ask, hold, served } = siteWith([eachUser(2)]);
    hold('ann');
    const records = fixture.ledger.usage().records;
    ask('ann', { waitMs: 1000, count: 2 });
    ask('ann', wait);
    expect(fixture.ledger.usage().records).toBe(records);
    const { events, lines } = fixture.pass(1000);
    const denial = { code: 'WAIT_OVER', rule: { source: 'policy', where: 'line 1' } };
    expect(events).toMatchObject([{ kind: 'unqueued', denial }, { kind: 'admitted' }]);
    expect(JSON.stringify(lines)).toMatch(/denied.*MAX_REACHED.*queued/);
    expect(served()).toEqual(['ann 1']);
  });

  it('has limits of its own, and takes none of the places in the queue', () => {
    lowerLimits({ limitWaitersPerUserMax: 2, limitWaitersPerFeatureMax: 3, queuePerFeatureMax: 1 });
    const { ask, hold, setRules } = siteWith([team(1)], [{ ...cad, count: 1 }]);
    hold('ann');
    const askAll = (...users: string[]): string => users.map((user) => ask(user, wait)).join();
    expect(askAll('ann', 'ann', 'ann', 'bob', 'bob')).toBe('queued,queued,QUEUE_FULL,queued,QUEUE_FULL');
    setRules([]);
    expect(askAll('cem', 'dee')).toBe('queued,QUEUE_FULL');
  });

  it('keeps its place in a snapshot', async () => {
    const { fixture, ask, hold } = siteWith([team(3), eachUser(2)]);
    const checkIn = hold('ann', { count: 2 });
    hold('bob');
    for (const user of ['bob', 'ann', 'ann']) ask(user, wait);
    checkIn();
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    expect([...copy.queue('cad')].map(({ limit }) => limit)).toEqual(['admitted', 'admitted', 'waiting']);
    expect([...copy.queue('cad')]).toEqual([...fixture.ledger.queue('cad')]);
    expect(copy.hash()).toBe(fixture.ledger.hash());
  });
});

describe('a limit with room', () => {
  it("keeps it for the earlier waiter, when a later one's other limit frees", () => {
    const { ask, hold, queue } = siteWith([team(3), eachUser(2)]);
    const checkIn = hold('bob');
    hold('bob');
    ask('ann', { ...wait, count: 2 });
    ask('bob', wait);
    expect(queue()).toEqual(['ann 2 waiting', 'bob 1 waiting']);
    checkIn();
    expect(queue()).toEqual(['ann 2 admitted', 'bob 1 waiting']);
  });

  it('is not taken by a waiter that has just passed its own limit, while an earlier one needs more', () => {
    const ofProject: TestRule = { feature: 'cad', kind: 'max', by: 'project', name: 'p', count: 1 };
    const { ask, hold, queue } = siteWith([team(3), ofProject]);
    hold('ann', { count: 2 });
    const checkIn = hold('cem', { project: 'p' });
    ask('ann', { ...wait, count: 2 });
    ask('bob', { ...wait, project: 'p' });
    checkIn();
    expect(queue()).toEqual(['ann 2 waiting', 'bob 1 waiting']);
  });

  it('admits no waiter whose lower limit has filled up meanwhile', () => {
    const ofProject: TestRule = { feature: 'cad', kind: 'max', by: 'project', name: 'p', count: 1 };
    const { ask, hold, queue } = siteWith([team(2), ofProject]);
    const checkInAnn = hold('ann', { count: 2 });
    ask('bob', { ...wait, project: 'p' });
    const checkInCem = hold('cem', { project: 'p' });
    checkInAnn();
    expect(queue()).toEqual(['bob 1 waiting']);
    checkInCem();
    expect(queue()).toEqual(['bob 1 admitted']);
  });

  it('goes to the waiter before a request of the command in which an earlier wait times out', () => {
    const { fixture, ask, hold, queue } = siteWith([eachUser(3)]);
    hold('ann');
    ask('ann', { waitMs: 1000, count: 3 });
    ask('ann', wait);
    fixture.atMs += 1000;
    expect([ask('ann'), ask('ann')]).toEqual(['granted', 'MAX_REACHED']);
    expect(queue()).toEqual(['ann 1 admitted']);
  });

  it('is named when a wait behind an earlier waiter times out', () => {
    const { fixture, ask, hold } = siteWith([eachUser(3)]);
    hold('ann');
    ask('ann', { ...wait, count: 3 });
    ask('ann', { waitMs: 1000 });
    expect(fixture.pass(1000).events).toMatchObject([{ denial: { code: 'WAIT_OVER', rule: { where: 'line 1' } } }]);
  });

  it('says in a denial that an earlier checkout waits for it', () => {
    const { fixture, ask, hold } = siteWith([eachUser(2)]);
    const denialOf = (count: number) => JSON.stringify(newClient(fixture, 'ann').checkout('cad', { count }));
    hold('ann');
    ask('ann', { ...wait, count: 2 });
    expect(denialOf(1)).toContain('1 are held or waited for. An earlier checkout is waiting for the rest.');
    expect(denialOf(2)).toMatch(/MAX_REACHED/);
    expect(denialOf(2)).not.toContain('An earlier checkout');
  });

  it('is not named at a timeout if another limit has none', () => {
    const { fixture, ask, hold } = siteWith([{ ...eachUser(1), name: 'ann' }, team(2)]);
    hold('bob', { count: 2 });
    ask('ann', { waitMs: 1000 });
    expect(fixture.pass(1000).events).toMatchObject([{ denial: { code: 'WAIT_OVER', rule: { where: 'line 2' } } }]);
  });

  it('goes to a waiter when a checkout that it counted leaves the queue', () => {
    const { fixture, ask, hold, queue } = siteWith([eachUser(1)], [{ ...cad, count: 1 }]);
    hold('bob');
    const leaving = newClient(fixture, 'ann');
    leaving.checkout('cad', wait);
    ask('ann', wait);
    leaving.goodbye();
    expect(queue()).toEqual(['ann 1 admitted']);
  });

  it('is open again once its waiter has left, also after a reload', () => {
    const { fixture, ask, hold } = siteWith([eachUser(2)]);
    hold('ann');
    const leaving = newClient(fixture, 'ann');
    leaving.checkout('cad', { ...wait, count: 2 });
    fixture.install([{ ...cad, count: 11 }]);
    leaving.goodbye();
    expect(ask('ann')).toBe('granted');
  });
});

describe('an admitted checkout', () => {
  it('keeps only its own seats from later requests, and none once it has left', () => {
    const { fixture, ask, hold } = siteWith([eachUser(2)], [{ ...cad, count: 4 }]);
    const checkIn = hold('ann', { count: 2 });
    const ann = newClient(fixture, 'ann');
    ann.checkout('cad', { ...wait, count: 2 });
    checkIn();
    expect([ask('bob'), ask('cem', { count: 2 }), ask('dee')]).toEqual(['granted', 'NO_SEATS', 'granted']);
    ann.goodbye();
    expect(ask('eve', { count: 2 })).toBe('granted');
  });

  it('does not open the pool while another checkout waits in the queue', () => {
    const { fixture, ask, hold, setRules } = siteWith([{ ...eachUser(1), name: 'ann' }], [{ ...cad, count: 3 }]);
    const checkIn = hold('ann');
    ask('ann', wait);
    const bob = newClient(fixture, 'bob');
    bob.checkout('cad', { ...wait, count: 3 });
    checkIn();
    setRules([]);
    expect(ask('cem')).toBe('NO_SEATS');
    bob.goodbye();
    expect([ask('cem', { count: 2 }), ask('dee')]).toEqual(['granted', 'NO_SEATS']);
  });

  it('gives its place among the waiters back when it is served or leaves', () => {
    lowerLimits({ limitWaitersPerUserMax: 1 });
    const { fixture, ask, hold, served } = siteWith([eachUser(1)]);
    const checkIn = hold('ann');
    const leaving = newClient(fixture, 'ann');
    leaving.checkout('cad', wait);
    leaving.goodbye();
    expect(ask('ann', wait)).toBe('queued');
    checkIn();
    expect(ask('ann', wait)).toBe('QUEUE_FULL');
    served();
    expect(ask('ann', wait)).toBe('queued');
  });

  it('leaves the seats that it does not need to borrowers', () => {
    const borrow = { longestSeconds: 3600, countMax: 2 };
    const { fixture, ask, hold } = siteWith([eachUser(1)], [{ ...cad, count: 2, borrow }]);
    const checkIn = hold('ann');
    ask('ann', wait);
    checkIn();
    const outcomes = ['bob', 'cem'].map((user) => outcomeOf(newClient(fixture, user).borrow('cad')));
    expect(outcomes).toEqual(['borrowed', 'NO_SEATS']);
  });

  it('adds no place to the queue by being served', () => {
    lowerLimits({ queuePerFeatureMax: 1 });
    const { ask, hold, served } = siteWith([eachUser(1)], [{ ...cad, count: 1 }]);
    const checkIn = hold('ann');
    ask('ann', wait);
    checkIn();
    served();
    expect([ask('bob', wait), ask('cem', wait)]).toEqual(['queued', 'QUEUE_FULL']);
  });
});

describe('a checkout in the queue', () => {
  it('times out for lack of seats, although it fills its limit', () => {
    const { fixture, ask, hold } = siteWith([eachUser(1)], [{ ...cad, count: 1 }]);
    hold('bob');
    ask('ann', { waitMs: 1000 });
    expect(fixture.pass(1000).events).toMatchObject([{ denial: { code: 'WAIT_OVER', count: 1, inUse: 1 } }]);
  });

  it('is served after another has left, while as many wait for a limit', () => {
    const { fixture, ask, hold, served } = siteWith([eachUser(1)], [{ ...cad, count: 2 }]);
    hold('ann');
    const checkIn = hold('bob');
    for (const user of ['ann', 'cem']) ask(user, wait);
    const leaving = newClient(fixture, 'dee');
    leaving.checkout('cad', wait);
    leaving.goodbye();
    checkIn();
    expect(served()).toEqual(['cem 1']);
  });
});

describe('a waiter', () => {
  const booking = secretHash('job');
  const holders = ({ ledger }: LedgerFixture): string[] =>
    [...ledger.grants()].filter(({ booked }) => booked === undefined).map(({ user }) => user);

  it('cannot be assigned', () => {
    const { fixture, ask, hold } = siteWith([eachUser(1)]);
    hold('ann');
    ask('ann', wait);
    const [waiter] = fixture.ledger.queue('cad');
    expect(fixture.reply({ kind: 'assign', entry: waiter!.id, epoch: 1 })).toMatchObject({ code: 'NO_SEATS' });
  });

  it('is denied if another part of its booking is unlicensed', () => {
    const { ask, hold } = siteWith([eachUser(1)]);
    hold('ann');
    const more = [{ feature: 'unlicensed', count: 1 }];
    expect(ask('ann', { ...wait, book: true, booking, more })).toBe('UNKNOWN_FEATURE');
  });

  it('is denied once a new policy makes its limit too low for it', () => {
    const { ask, hold, queue, setRules } = siteWith([eachUser(2)]);
    hold('ann');
    ask('ann', { ...wait, count: 2 });
    setRules([eachUser(1)]);
    expect(queue()).toEqual([]);
  });

  it('counts each part of its booking against the limit of their common suite', () => {
    const tokens = ['cad', 'mesh'].map((name) => ({ name, version: '1.0', tokens: 2 }));
    const { fixture, ask, hold, queue } = siteWith([eachUser(5, 'pool')], [{ name: 'pool', count: 20, tokens }]);
    const checkIn = hold('ann');
    expect(ask('ann', { ...wait, book: true, booking, more: [{ feature: 'mesh', count: 1 }] })).toBe('queued');
    expect(queue()).toEqual(['ann 1 waiting', 'ann 1 waiting']);
    checkIn();
    expect(serveQueues(fixture)).toHaveLength(1);
    expect(fixture.pool('pool')?.inUse).toBe(4);
  });

  it('draws from a booking that is made later, in order of arrival, and not while checkouts are closed', async () => {
    const { fixture, ask, hold, queue } = siteWith([team(1)]);
    const checkIn = hold('ann');
    ask('ann', { ...wait, book: true, booking });
    const bob = newClient(fixture, 'bob');
    bob.checkout('cad', { ...wait, booking });
    ask('ann', { ...wait, booking });
    checkIn();
    serveQueues(fixture);
    expect([holders(fixture), queue()]).toEqual([['bob'], ['ann 1 waiting']]);
    fixture.run({ kind: 'yield', on: true });
    bob.goodbye();
    expect(holders(fixture)).toEqual([]);
    fixture.run({ kind: 'yield', on: false });
    expect([holders(fixture), queue()]).toEqual([['ann'], []]);
    await expectRestoredServersAgree(fixture);
  });

  it('takes a place in a share that became free while checkouts were closed', async () => {
    const { fixture, ask, hold, queue } = siteWith([eachUser(1)], [{ ...cad, sharedBy: ['key'], sharersMax: 2 }]);
    hold('ann', { shareKey: 'a' });
    const checkIn = hold('cem', { shareKey: 'a' });
    ask('ann', { ...wait, shareKey: 'a' });
    fixture.run({ kind: 'yield', on: true });
    checkIn();
    expect(queue()).toEqual(['ann 1 waiting']);
    fixture.run({ kind: 'yield', on: false });
    expect(queue()).toEqual([]);
    await expectRestoredServersAgree(fixture);
  });

  it('still shares a seat after a new policy, once the waiter before it has left', async () => {
    const { fixture, ask, hold, queue, setRules } = siteWith(
      [eachUser(1)],
      [{ ...cad, sharedBy: ['key'], sharersMax: 2 }],
    );
    hold('ann', { shareKey: 'a' });
    const checkIn = hold('cem', { shareKey: 'a' });
    const leaving = newClient(fixture, 'ann');
    leaving.checkout('cad', { ...wait, shareKey: 'a' });
    ask('ann', { ...wait, shareKey: 'a' });
    setRules([team(5), eachUser(1)]);
    leaving.goodbye();
    checkIn();
    expect([holders(fixture), queue()]).toEqual([['ann', 'ann'], []]);
    await expectRestoredServersAgree(fixture);
  });

  it("shares a seat as soon as its own limit counts that seat, through another of its user's checkouts", () => {
    const { fixture, ask, hold, queue } = siteWith([eachUser(1)], [{ ...cad, sharedBy: ['key'] }]);
    hold('cem', { shareKey: 'a' });
    const checkIn = hold('ann', { shareKey: 'own' });
    for (const shareKey of ['a', 'b', 'a']) ask('ann', { ...wait, shareKey });
    checkIn();
    expect([holders(fixture), queue()]).toEqual([['cem', 'ann', 'ann'], ['ann 1 waiting']]);
  });

  it('shares only a seat that is large enough, or as much of its count as the share has', () => {
    const { ask, hold, queue, fixture } = siteWith([eachUser(3)], [{ ...cad, sharedBy: ['key'], sharersMax: 2 }]);
    hold('ann', { shareKey: 'a', count: 2 });
    hold('ann', { shareKey: 'b' });
    const checkIn = hold('cem', { shareKey: 'a' });
    ask('ann', { ...wait, shareKey: 'a', count: 3 });
    ask('ann', { ...wait, shareKey: 'a', count: 3, countMin: 2 });
    checkIn();
    expect(queue()).toEqual(['ann 3 waiting']);
    expect([...fixture.ledger.grants()].at(-1)).toMatchObject({ user: 'ann', count: 2 });
  });

  it('that came first gets the free place in a share', () => {
    const { ask, hold, queue } = siteWith([team(1)], [{ ...cad, sharedBy: ['key'], sharersMax: 2 }]);
    hold('ann', { shareKey: 'a' });
    const checkIn = hold('cem', { shareKey: 'a' });
    ask('bob', { ...wait, shareKey: 'a' });
    ask('ann', { ...wait, shareKey: 'a', version: '1.0' });
    checkIn();
    expect(queue()).toEqual(['ann 1 waiting']);
  });

  it("is denied if it exceeds its limit by itself, although it presents a booking's key", () => {
    const { ask } = siteWith([eachUser(2)]);
    expect(ask('ann', { ...wait, booking, count: 3 })).toBe('MAX_REACHED');
  });

  it("divides the room of a common limit among its booking's parts, the first part first", async () => {
    const tokens = ['cad', 'mesh'].map((name) => ({ name, version: '1.0', tokens: 2 }));
    const { fixture, ask, hold, queue } = siteWith([eachUser(6, 'pool')], [{ name: 'pool', count: 20, tokens }]);
    const checkIn = hold('ann', { count: 3 });
    const counts = { count: 2, countMin: 1 };
    ask('ann', { ...wait, book: true, booking, ...counts, more: [{ feature: 'mesh', ...counts }] });
    checkIn();
    expect(queue()).toEqual(['ann 2 admitted', 'ann 1 admitted']);
    await expectRestoredServersAgree(fixture);
  });

  it('draws in the command that makes the booking, as do all others that it has seats for', () => {
    const { fixture, ask, hold, queue } = siteWith([team(2)]);
    const checkIn = hold('ann', { count: 2 });
    ask('ann', { ...wait, book: true, booking, count: 2 });
    for (const user of ['bob', 'ann', 'bob']) ask(user, { ...wait, booking });
    checkIn();
    serveQueues(fixture);
    expect([holders(fixture), queue()]).toEqual([['bob', 'ann'], ['bob 1 waiting']]);
  });

  it('draws before a later one that asks for another feature of the booked tokens', () => {
    const tokens = ['cad', 'mesh'].map((name) => ({ name, version: '1.0', tokens: 1 }));
    const { fixture, ask, hold } = siteWith([eachUser(1, 'pool')], [{ name: 'pool', count: 9, tokens }]);
    hold('ann', { book: true, booking });
    const checkIn = hold('ann', { booking });
    const leaving = newClient(fixture, 'ann');
    leaving.checkout('cad', { ...wait, booking });
    newClient(fixture, 'ann').checkout('mesh', { ...wait, booking });
    ask('ann', { ...wait, booking });
    leaving.goodbye();
    checkIn();
    expect([...fixture.ledger.grants()].at(-1)).toMatchObject({ feature: 'mesh', fromBooking: true });
  });

  it("draws from the booking that its limit counts, and not from another user's under the same key", () => {
    const { fixture, ask, hold } = siteWith([eachUser(1)]);
    for (const user of ['cem', 'ann']) hold(user, { book: true, booking });
    const checkIn = hold('ann', { booking });
    ask('ann', { ...wait, booking });
    checkIn();
    expect([...fixture.ledger.grants()].map(({ user, count }) => `${user} ${count}`).join()).toBe('cem 1,ann 0,ann 1');
  });

  it.each<[string, CheckoutOptions]>([
    ['draws from a booking', { booking }],
    ['joins a share', { shareKey: 'a' }],
  ])('is recorded as admitted before it %s', (_, request) => {
    const { fixture, ask, hold } = siteWith([eachUser(1)], [{ ...cad, sharedBy: ['key'], sharersMax: 2 }]);
    hold('ann', { ...request, ...(request.booking && { book: true }) });
    const ann = newClient(fixture, 'ann');
    ann.take('cad', request);
    ask('ann', { ...wait, ...request });
    const kinds = fixture.run({ kind: 'goodbye', ...ann.envelope() }).events.map(({ kind }) => kind);
    expect(kinds.filter((kind) => kind === 'admitted' || kind === 'granted')).toEqual(['admitted', 'granted']);
  });

  it('is served in order of arrival if places in several shares become free at once', () => {
    const { fixture, ask, hold } = siteWith(
      [{ ...eachUser(3), name: 'ann' }],
      [{ ...cad, sharedBy: ['key'], sharersMax: 2 }],
    );
    const cem = newClient(fixture, 'cem');
    for (const shareKey of ['b', 'a', 'c']) {
      hold('ann', { shareKey });
      cem.take('cad', { shareKey });
    }
    for (const shareKey of ['a', 'b', 'c']) ask('ann', { ...wait, shareKey, label: shareKey });
    cem.goodbye();
    expect([...fixture.ledger.grants()].flatMap(({ label }) => label ?? [])).toEqual(['a', 'b', 'c']);
  });

  it("joins the share that its limit counts, and not another user's in a lower version", () => {
    const shared: TestFeature = { ...cad, sharedBy: ['key'], sharersMax: 2 };
    const { fixture, ask, hold } = siteWith([eachUser(1)], [shared, { ...shared, version: '2.0' }]);
    hold('ann', { shareKey: 'a', version: '2.0' });
    const checkIn = hold('bob', { shareKey: 'a', version: '2.0' });
    hold('cem', { shareKey: 'a' });
    ask('ann', { ...wait, shareKey: 'a' });
    checkIn();
    expect([...fixture.ledger.grants()].at(-1)).toMatchObject({ user: 'ann', version: '2.0' });
  });

  it('takes a place that becomes free in its own share, while another share under the key is open', () => {
    const { fixture, ask, hold, queue } = siteWith([eachUser(1)], [{ ...cad, sharedBy: ['key'], sharersMax: 2 }]);
    hold('ann', { shareKey: 'a' });
    const checkIn = hold('bob', { shareKey: 'a' });
    hold('cem', { shareKey: 'a' });
    expect(ask('ann', { ...wait, shareKey: 'a' })).toBe('queued');
    checkIn();
    expect([holders(fixture), queue()]).toEqual([['ann', 'cem', 'ann'], []]);
  });

  it("joins a share that was too small, once another of its user's checkouts has enlarged it", () => {
    const { ask, hold, queue, served } = siteWith([eachUser(2)], [{ ...cad, sharedBy: ['key'] }]);
    hold('cem', { shareKey: 'a' });
    const checkIn = hold('ann', { shareKey: 'own', count: 2 });
    for (const request of [{ shareKey: 'a' }, { shareKey: 'b' }, { shareKey: 'a', version: '1.0' }])
      ask('ann', { ...wait, count: 2, ...request });
    checkIn();
    served();
    expect(queue()).toEqual(['ann 2 waiting']);
  });

  it('joins a share once after a reload', () => {
    const shared: TestFeature = { ...cad, sharedBy: ['key'], sharersMax: 3 };
    const { fixture, ask, hold, queue } = siteWith([eachUser(1)], [shared]);
    hold('ann', { shareKey: 'a' });
    const checkIns = ['bob', 'cem'].map((user) => hold(user, { shareKey: 'a' }));
    for (const shareKey of ['a', 'b']) ask('ann', { ...wait, shareKey });
    fixture.install([{ ...shared, count: 11 }]);
    for (const checkIn of checkIns) checkIn();
    expect([holders(fixture), queue()]).toEqual([['ann', 'ann'], ['ann 1 waiting']]);
  });

  it('has consecutive ids for the parts of its booking', () => {
    const { fixture, ask, hold } = siteWith([eachUser(1)], [cad, { name: 'mesh', count: 5 }]);
    hold('ann');
    ask('ann', { ...wait, book: true, booking, more: [{ feature: 'mesh', count: 1 }] });
    const [first, second] = ['cad', 'mesh'].map((name) => Number([...fixture.ledger.queue(name)][0]!.id.slice(1)));
    expect(second).toBe(first! + 1);
  });

  it('joins a share in the command in which an earlier waiter moves on from the limit that stopped both', () => {
    const ofProject: TestRule = { feature: 'cad', kind: 'max', by: 'project', name: 'p', count: 2 };
    const { ask, hold, queue } = siteWith([team(1), ofProject, eachUser(3)], [{ ...cad, sharedBy: ['key'] }]);
    hold('ann', { shareKey: 'a' });
    const checkIn = hold('cem', { project: 'p', count: 2 });
    hold('dee', { count: 3 });
    ask('dee', { ...wait, project: 'p' });
    ask('bob', { ...wait, project: 'p', shareKey: 'a' });
    expect(queue()).toEqual(['dee 1 waiting', 'bob 1 waiting']);
    checkIn();
    expect(queue()).toEqual(['dee 1 waiting']);
  });
});
