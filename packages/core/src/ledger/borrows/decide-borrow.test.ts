import { describe, expect, it } from 'vitest';
import type { LedgerReply } from '../contract/replies.ts';
import { LedgerFixture, sessionId, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const cad: TestFeature = { name: 'cad', count: 1, borrow: { longestSeconds: 7200, countMax: 9 } };
const shared: TestFeature = { ...cad, sharedBy: ['user', 'host'] };
const named = { named: { changesMax: 1, per: 'month' } } as const;
const future = { startsAt: '2026-07-01' };

const outcomeOf = (reply: LedgerReply) => (reply.kind === 'denied' ? reply.denial.code : reply.kind);

describe('a borrow is denied', () => {
  it.each([
    ['EXPIRED', { expiresAt: '2026-05-01' }, {}],
    ['VERSION_NOT_LICENSED', {}, { version: '2.0' }],
    ['STATE_DIFFERS', {}, { isHalted: true }],
  ])('%s although a seat is free', (code, terms, request) => {
    expect(outcomeOf(new LedgerFixture([{ ...cad, ...terms }]).client('ann').borrow('cad', request))).toBe(code);
  });

  it('NOT_OPEN_YET after a recovery, even if the pool is full', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.client('bob').take('cad');
    fixture.run({ kind: 'recover' });
    expect(outcomeOf(fixture.client('ann').borrow('cad'))).toBe('NOT_OPEN_YET');
  });

  it('the seats of a version that has not begun', () => {
    const fixture = new LedgerFixture([cad, { ...cad, version: '2.0', ...future }]);
    fixture.client('bob').take('cad');
    expect(outcomeOf(fixture.client('ann').borrow('cad'))).toBe('NO_SEATS');
  });

  it('NOT_NAMED if every seat has another user', () => {
    const fixture = new LedgerFixture([{ ...cad, ...named }]);
    fixture.client('bob').take('cad');
    expect(outcomeOf(fixture.client('ann').borrow('cad'))).toBe('NOT_NAMED');
  });

  it('a free seat that others wait for, and says so', () => {
    const fixture = new LedgerFixture([{ ...cad, count: 2 }]);
    const bob = fixture.client('bob');
    bob.take('cad');
    bob.checkout('cad', { count: 2, waitMs: 1000 });
    expect(fixture.client('ann').borrow('cad')).toHaveProperty(
      'denial.message',
      expect.stringContaining('Others wait'),
    );
  });

  it.each([future, named])('the last seat that the policy keeps, beside seats with %j', (terms) => {
    const fixture = new LedgerFixture([cad, { name: 'cad', version: '2.0', count: 5, ...terms }]);
    applyRules(fixture, [{ feature: 'cad', kind: 'borrow', borrow: { keep: 1 } }]);
    expect(outcomeOf(fixture.client('ann').borrow('cad'))).toBe('BORROW_LIMIT');
  });

  it("its user's lingering seat while the pool is overdrawn", () => {
    const fixture = new LedgerFixture([{ ...shared, overdraft: 1, lingerSeconds: 600 }]);
    fixture.client('bob').borrow('cad');
    const ann = fixture.client('ann');
    ann.checkin(ann.take('cad'));
    expect(outcomeOf(ann.borrow('cad'))).toBe('NO_SEATS');
  });

  it('a shared seat only while one of its checkouts is ending, on restored servers too', async () => {
    const fixture = new LedgerFixture([shared]);
    const ann = fixture.client('ann');
    ann.take('cad');
    const revoked = ann.take('cad');
    fixture.run({ kind: 'revoke', grants: [revoked], reason: '' });
    expect(outcomeOf(ann.borrow('cad'))).toBe('NO_SEATS');
    ann.acknowledge(revoked);
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
    await expectRestoredServersAgree(fixture);
  });
});

it("refuses the id of another user's borrow on the same host", () => {
  const fixture = new LedgerFixture([cad]);
  const [ann, bob] = ['ann', 'bob'].map((user) =>
    fixture.client(user, { host: 'laptop' }).borrow('cad', { borrow: sessionId('trip') }),
  );
  expect([ann?.kind, bob?.kind]).toEqual(['borrowed', 'refused']);
});

describe("a denial does not blame the user's own checkout", () => {
  function expectBlameless(reply: LedgerReply, code: string): void {
    expect(reply).toMatchObject({ denial: { code, message: expect.not.stringContaining('own checkout') } });
  }

  it.each([
    ['BORROW_TOO_LONG', { longestMs: 60_000 }],
    ['BORROW_LIMIT', { keep: 2 }],
  ])('for %s under %j, where a checkin would not help', (code, borrow) => {
    const fixture = new LedgerFixture([{ ...cad, count: 2 }]);
    applyRules(fixture, [{ feature: 'cad', kind: 'borrow', borrow }]);
    const ann = fixture.client('ann');
    ann.take('cad');
    expectBlameless(ann.borrow('cad'), code);
  });

  it.each([
    ['whose seat the borrow could share', [{ ...shared, count: 2 }], { count: 2 }],
    ['of a version that the borrow does not accept', [cad, { ...cad, version: '2.0' }], { version: '2.0' }],
  ])('%s', (_, features, request) => {
    const fixture = new LedgerFixture(features);
    const ann = fixture.client('ann');
    ann.take('cad');
    fixture.client('bob').take('cad');
    expectBlameless(ann.borrow('cad', request), 'NO_SEATS');
  });

  it('of a named seat', () => {
    const ann = new LedgerFixture([{ ...cad, ...named, sharersMax: 1 }]).client('ann');
    ann.take('cad');
    expectBlameless(ann.borrow('cad'), 'NO_SEATS');
  });

  it('if neither holder nor borrower has a name', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.client('one', { user: '' }).take('cad');
    expectBlameless(fixture.client('other', { user: '' }).borrow('cad'), 'NO_SEATS');
  });
});

it('does not advise a borrower to check in a seat that is ending', () => {
  const fixture = new LedgerFixture([cad]);
  const ann = fixture.client('ann');
  fixture.run({ kind: 'revoke', grants: [ann.take('cad')], reason: '' });
  expect(ann.borrow('cad')).toHaveProperty('denial.message', expect.stringContaining('it is ending'));
});
