import { describe, expect, it, onTestFinished } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { createLedger } from '../create-ledger.ts';
import { type CheckoutOptions, LedgerFixture, secretHash, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, newClient, serveQueues, type TestRule } from '../testing/policy-fixture.ts';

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
    const real = { ...ledgerLimits };
    onTestFinished(() => void Object.assign(ledgerLimits, real));
    Object.assign(ledgerLimits, { limitWaitersPerUserMax: 2, limitWaitersPerFeatureMax: 3, queuePerFeatureMax: 1 });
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
