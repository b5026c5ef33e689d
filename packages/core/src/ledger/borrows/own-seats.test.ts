import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { ownSeatBorrowsVersion } from '../contract/ledger-versions.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { createLedger } from '../create-ledger.ts';
import { holdersSearchedMax } from '../pools/pools.ts';
import { LedgerFixture, sessionId, startMs, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';

const unshared: TestFeature = { name: 'cad', count: 1, borrow: { longestSeconds: 7200, countMax: 9 } };
const cad: TestFeature = { ...unshared, sharedBy: ['user', 'host'] };
const laptop = { user: 'ann', host: 'laptop' };
const id = sessionId('trip');

/** A ledger in which ann holds one seat of `cad` on her laptop. */
function holding(terms: Partial<TestFeature> = {}, rules?: string, feature = cad) {
  const fixture = new LedgerFixture([{ ...feature, ...terms }]);
  if (rules !== undefined) {
    const text = `policy: 1\nfeatures:\n  cad: { ${rules} }\n`;
    expect(fixture.reply({ kind: 'policy', text, document: parsePolicy(text) })).toEqual({ kind: 'ok' });
  }
  const ann = fixture.client('ann', laptop);
  const grant = ann.take('cad');
  return { fixture, ann, grant, inUse: () => fixture.pool('cad')?.inUse };
}

const outcomeOf = (reply: LedgerReply) => (reply.kind === 'denied' ? reply.denial.code : reply.kind);

function usageRecordsOf({ log }: LedgerFixture): unknown[] {
  const copy = createLedger({ verifyLicense: () => undefined });
  return log.flatMap((bytes, at) => copy.apply(at + 1, bytes).lines).map(({ line }): unknown => JSON.parse(line));
}

function expectInTheWay(reply: LedgerReply, code: string, why: string): void {
  const message = expect.stringMatching(new RegExp(`Your own checkout is in the way: .*${why}`));
  expect(reply).toMatchObject({ denial: { code, message } });
}

describe('a borrow by the holder of a seat', () => {
  it('shares that seat in a full pool, even if others wait', () => {
    const { fixture, ann, grant, inUse } = holding();
    fixture.client('bob').checkout('cad', { waitMs: 5000 });
    expect(ann.borrow('cad')).toMatchObject({ kind: 'borrowed', borrow: { share: grant } });
    expect(inUse()).toBe(1);
  });

  it('shares it from another process on the same host', () => {
    const { fixture, inUse } = holding();
    expect(outcomeOf(fixture.client('command', laptop).borrow('cad'))).toBe('borrowed');
    expect(inUse()).toBe(1);
  });

  it('shares it in a full pool after the checkout that took it has ended', () => {
    const { ann, grant, inUse } = holding();
    ann.take('cad');
    ann.checkin(grant);
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
    expect(inUse()).toBe(1);
  });

  it('counts once for a max rule and for a reservation', () => {
    const { fixture, ann, grant } = holding(
      { count: 3 },
      'max: [{ user: "*", count: 1 }], reserve: [{ user: ann, count: 2 }]',
    );
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
    expect(['bob', 'cem'].map((name) => outcomeOf(fixture.client(name).checkout('cad')))).toEqual([
      'granted',
      'RESERVED',
    ]);
    ann.checkin(grant);
    expect(outcomeOf(fixture.client('desk', { user: 'ann' }).checkout('cad'))).toBe('MAX_REACHED');
  });

  it('takes free seats only for the rest of a larger count', () => {
    const { ann, inUse } = holding({ count: 3, overdraft: 1 });
    expect(outcomeOf(ann.borrow('cad', { count: 4 }))).toBe('NO_SEATS');
    expect(outcomeOf(ann.borrow('cad', { count: 3 }))).toBe('borrowed');
    expect(inUse()).toBe(3);
  });

  it('prefers the held version to a free lower one', () => {
    const fixture = new LedgerFixture([cad, { ...cad, version: '2.0' }]);
    const ann = fixture.client('ann');
    ann.take('cad', { version: '2.0' });
    expect(ann.borrow('cad')).toMatchObject({ borrow: { version: '2.0' } });
  });

  it('shares the seat of a suite, with one borrow for all its features', () => {
    const suite = ['draw', 'mesh'].map((name) => ({ name, version: '1.0' }));
    const ann = new LedgerFixture([{ ...unshared, suite }]).client('ann');
    ann.take('draw');
    expect(outcomeOf(ann.borrow('mesh'))).toBe('borrowed');
    expectInTheWay(ann.borrow('draw'), 'NO_SEATS', 'already borrowed');
  });

  it.each([
    ['BORROW_TOO_LONG', { borrow: { longestSeconds: 60, countMax: 1 } }, undefined],
    ['BORROW_TOO_LONG', {}, 'borrow: { longest: 1m }'],
    ['BORROW_LIMIT', {}, 'borrow: { countMax: 0 }'],
    ['BORROW_LIMIT', {}, 'borrow: { keep: 1 }'],
    ['borrowed', { count: 2 }, 'borrow: { keep: 1 }'],
    ['borrowed', {}, 'borrow: { longest: 2h }'],
    ['BORROW_NOT_ALLOWED', {}, 'excludeBorrow: [{ user: ann }]'],
  ])('is %s under the terms %j and the rules %s', (outcome, terms, rules) => {
    expect(outcomeOf(holding(terms, rules).ann.borrow('cad'))).toBe(outcome);
  });

  it("counts against the license's limit of borrowed seats", () => {
    const { fixture, ann } = holding({ count: 2, borrow: { longestSeconds: 7200, countMax: 1 } });
    fixture.client('bob').borrow('cad');
    expect(outcomeOf(ann.borrow('cad'))).toBe('BORROW_LIMIT');
  });

  it('needs a second seat under earlier ledger versions', () => {
    const ann = new LedgerFixture([cad], { ledgerVersion: ownSeatBorrowsVersion - 1 }).client('ann');
    ann.take('cad');
    expect(ann.borrow('cad')).toMatchObject({ denial: { message: expect.stringContaining('ask one of the holders') } });
  });
});

describe('a borrow of a named seat', () => {
  const named: TestFeature = { ...unshared, named: { changesMax: 1, per: 'month' } };

  it.each(['max: [{ user: "*", count: 1 }]', 'borrow: { keep: 1 }'])('is not kept from its holder by %s', (rules) => {
    const { fixture, ann } = holding({}, rules, named);
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
    expect(fixture.pool('cad')?.inUse).toBe(1);
  });

  it('has no share in the usage record of earlier ledger versions', () => {
    const fixture = new LedgerFixture([named], { ledgerVersion: ownSeatBorrowsVersion - 1 });
    fixture.client('ann').borrow('cad');
    const last = usageRecordsOf(fixture).at(-1);
    expect(last).toHaveProperty('kind', 'borrowed');
    expect(last).not.toHaveProperty('share');
  });

  it('defers no lingering, which earlier ledger versions do not know', () => {
    const fixture = new LedgerFixture([named], { ledgerVersion: ownSeatBorrowsVersion - 1 });
    const ann = fixture.client('ann');
    const grant = ann.take('cad');
    ann.borrow('cad', { borrow: id });
    fixture.install([{ ...unshared, lingerSeconds: 600 }]);
    ann.checkin(grant);
    expect(fixture.run({ kind: 'return', borrow: id }).events).toMatchObject([{ kind: 'borrowEnded' }]);
  });

  it('counts once for a max rule under ledger version 15 too, if the feature has one pool', () => {
    const fixture = new LedgerFixture([{ ...unshared, named: { changesMax: 0, per: 'day' } }], { ledgerVersion: 15 });
    applyRules(fixture, [{ feature: 'cad', kind: 'max', by: 'user', name: '*', count: 1 }]);
    const ann = fixture.client('ann');
    ann.take('cad');
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
  });
});

describe("a denial names the user's own checkout", () => {
  it.each([[[]], [['user']], [['host']]] as const)('if the license shares seats by %j', (fields) => {
    const ann = new LedgerFixture([fields.length === 0 ? unshared : { ...cad, sharedBy: fields }]).client('ann');
    ann.take('cad');
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'does not share its seat by user and host');
  });

  it.each([
    ['MAX_REACHED', 'max: [{ user: "*", count: 1 }]'],
    ['RESERVED', 'reserve: [{ user: bob, count: 1 }]'],
    ['BORROW_LIMIT', 'borrow: { keep: 1 }'],
  ])('for %s, and a checkin then helps', (code, rules) => {
    const { ann, grant } = holding({ count: 2, sharedBy: ['user'] }, rules);
    expectInTheWay(ann.borrow('cad'), code, 'Check it in');
    ann.checkin(grant);
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
  });

  it('of tokens, which are never shared', () => {
    const tokens = [{ name: 'mesh', version: '1.0', tokens: 3 }];
    const ann = new LedgerFixture([{ ...unshared, count: 5, tokens }]).client('ann');
    ann.take('mesh');
    expectInTheWay(ann.borrow('mesh'), 'NO_SEATS', 'does not share');
  });

  it("that uses up a token pool's max rule", () => {
    const fixture = new LedgerFixture([
      { ...unshared, count: 9, tokens: [{ name: 'mesh', version: '1.0', tokens: 3 }] },
    ]);
    applyRules(fixture, [{ feature: 'cad', kind: 'max', by: 'user', name: '*', count: 3 }]);
    const ann = fixture.client('ann');
    ann.take('mesh');
    expectInTheWay(ann.borrow('mesh'), 'MAX_REACHED', 'does not share');
  });

  it('of a lower version, which a max rule counts too', () => {
    const { fixture, ann } = holding({}, 'max: [{ user: "*", count: 1 }]');
    fixture.install([cad, { ...cad, version: '2.0' }]);
    expectInTheWay(ann.borrow('cad', { version: '2.0' }), 'MAX_REACHED', 'its version');
  });

  it('from before the license shared seats', () => {
    const { fixture, ann } = holding({}, undefined, unshared);
    fixture.install([cad]);
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'does not share');
  });

  it('on the same host rather than one on another host', () => {
    const { fixture, ann } = holding({ count: 2 });
    ann.borrow('cad');
    fixture.client('desk', { user: 'ann' }).take('cad');
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'already borrowed');
  });

  it('among the newest grants of the pool, or in the same session', () => {
    const { fixture, ann } = holding({ count: holdersSearchedMax + 1, sharedBy: ['key'] });
    const farm = fixture.client('farm');
    for (let taken = 1; taken < holdersSearchedMax; taken++) farm.take('cad');
    const command = fixture.client('command', laptop);
    expectInTheWay(command.borrow('cad', { count: 2 }), 'NO_SEATS', 'does not share');
    farm.take('cad');
    expect(JSON.stringify(command.borrow('cad'))).not.toContain('own checkout');
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'does not share');
  });

  it('on another host', () => {
    expectInTheWay(holding().fixture.client('desk', { user: 'ann' }).borrow('cad'), 'NO_SEATS', 'another host');
  });

  it('on another display, if seats are shared by display too', () => {
    const ann = new LedgerFixture([{ ...cad, sharedBy: ['user', 'host', 'display'] }]).client('ann');
    ann.take('cad', { display: ':0' });
    expectInTheWay(ann.borrow('cad', { display: ':1' }), 'NO_SEATS', 'display');
    expect(outcomeOf(ann.borrow('cad', { display: ':0' }))).toBe('borrowed');
  });

  it('with a sharing key, which a borrow lacks', () => {
    const ann = new LedgerFixture([{ ...cad, sharedBy: ['user', 'host', 'key'] }]).client('ann');
    ann.take('cad', { shareKey: 'bridge' });
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'sharing key');
  });

  it('whose seat has no room for another sharer', () => {
    const { ann } = holding({ sharersMax: 2 });
    const second = ann.take('cad');
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'as many sharers');
    ann.checkin(second);
    expect([ann.borrow('cad'), ann.checkout('cad')].map(outcomeOf)).toEqual(['borrowed', 'NO_SEATS']);
  });

  it('that is ending', () => {
    const { fixture, ann, grant } = holding();
    ann.checkin(ann.take('cad'));
    fixture.run({ kind: 'revoke', grants: [grant], reason: '' });
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'it is ending');
  });

  it('in the overdraft, also after a second checkout has replaced it', () => {
    const { fixture, ann } = holding({ overdraft: 1 });
    const bob = fixture.client('bob');
    const overdraft = bob.take('cad');
    expectInTheWay(bob.borrow('cad'), 'NO_SEATS', 'overdraft');
    bob.take('cad');
    bob.checkin(overdraft);
    expectInTheWay(bob.borrow('cad'), 'NO_SEATS', 'overdraft');
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
  });

  it('that has grown into the overdraft', () => {
    const { fixture, ann } = holding({ count: 2, overdraft: 1 });
    fixture.client('bob').take('cad');
    ann.take('cad', { count: 2 });
    expectInTheWay(ann.borrow('cad', { count: 2 }), 'NO_SEATS', 'overdraft');
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
  });

  it('in the overdraft of a smaller license whose seats are all borrowed', () => {
    const { fixture, ann } = holding({ count: 2 });
    fixture.client('bob').borrow('cad');
    fixture.install([{ ...cad, overdraft: 1 }]);
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'licensed count');
  });

  it('above the count of a smaller license', () => {
    const { fixture, ann } = holding({ count: 2 });
    fixture.client('bob').take('cad');
    fixture.install([cad]);
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'licensed count');
  });

  it('only to that user', () => {
    expect(holding().fixture.client('bob', { host: 'laptop' }).borrow('cad')).toMatchObject({
      denial: { code: 'NO_SEATS', message: expect.not.stringContaining('own checkout') },
    });
  });

  it('but not one that its session holds for another user', () => {
    const service = new LedgerFixture([unshared]).client('service');
    service.take('cad', { user: 'ann' });
    const message = expect.not.stringContaining('Your own checkout');
    expect(service.borrow('cad')).toMatchObject({ denial: { code: 'NO_SEATS', message } });
  });
});

describe('a seat that is both held and borrowed', () => {
  it('stays taken after the checkin, and serves the next checkout of its holder', () => {
    const { fixture, ann, grant } = holding();
    ann.borrow('cad');
    ann.checkin(grant);
    expect([fixture.client('bob').checkout('cad'), ann.checkout('cad')].map(outcomeOf)).toEqual([
      'NO_SEATS',
      'granted',
    ]);
  });

  it('stays taken after the return or the expiry, and can be borrowed again', () => {
    const { fixture, ann, grant, inUse } = holding();
    ann.borrow('cad', { borrow: id });
    fixture.run({ kind: 'return', borrow: id });
    expect(inUse()).toBe(1);
    expect(outcomeOf(ann.borrow('cad'))).toBe('borrowed');
    fixture.atMs += 2 * hourMs;
    expect(fixture.run({ kind: 'tick' }).events).toMatchObject([{ kind: 'borrowEnded' }]);
    expect(inUse()).toBe(1);
    ann.checkin(grant);
    expect(inUse()).toBe(0);
  });

  it.each(['before', 'after'])('lingers for its full time if the checkin is %s the borrow', (order) => {
    const { fixture, ann, grant, inUse } = holding({ lingerSeconds: 600 });
    if (order === 'before') ann.checkin(grant);
    expect(outcomeOf(ann.borrow('cad', { borrow: id }))).toBe('borrowed');
    if (order === 'after') ann.checkin(grant);
    expect(inUse()).toBe(1);
    fixture.atMs += 599_999;
    fixture.run({ kind: 'return', borrow: id });
    expect(inUse()).toBe(1);
    fixture.atMs += 1;
    fixture.run({ kind: 'tick' });
    expect(inUse()).toBe(0);
  });

  it('lingers without the other seats of a larger borrow', () => {
    const { fixture, ann, grant, inUse } = holding({ count: 3, lingerSeconds: 600 });
    ann.checkin(grant);
    ann.borrow('cad', { borrow: id, count: 3 });
    expect(inUse()).toBe(3);
    fixture.run({ kind: 'return', borrow: id });
    expect(inUse()).toBe(1);
  });

  it('lingers without the seats whose lingering has ended during the borrow', () => {
    const { fixture, ann, grant, inUse } = holding({ count: 2, lingerSeconds: 600 });
    ann.borrow('cad', { borrow: id, count: 2 });
    ann.checkin(grant);
    ann.checkin(ann.take('cad', { count: 2 }));
    fixture.atMs += 600_000;
    ann.checkin(ann.take('cad'));
    fixture.run({ kind: 'return', borrow: id });
    expect(inUse()).toBe(1);
  });

  it('does not linger after the return if the borrow has used no lingering seat', () => {
    const { fixture, ann, grant, inUse } = holding({ count: 3, lingerSeconds: 600 });
    ann.checkin(ann.take('cad', { count: 3 }));
    ann.borrow('cad', { borrow: id });
    fixture.run({ kind: 'revoke', grants: [grant], reason: '' });
    ann.checkin(grant);
    expect(inUse()).toBe(3);
    expect(fixture.run({ kind: 'return', borrow: id }).events).toMatchObject([{ kind: 'borrowEnded' }]);
    expect(inUse()).toBe(2);
  });

  it.each<[string, (held: ReturnType<typeof holding>) => unknown]>([
    ['its time is over', ({ fixture }) => (fixture.atMs += 600_000)],
    ['it is held again', ({ ann }) => ann.take('cad')],
    ['it is no longer licensed', ({ fixture }) => fixture.install([{ name: 'mesh', count: 1 }])],
  ])('does not linger after the return if %s', (_, change) => {
    const held = holding({ lingerSeconds: 600 });
    held.ann.borrow('cad', { borrow: id });
    held.ann.checkin(held.grant);
    change(held);
    expect(held.fixture.run({ kind: 'return', borrow: id }).events).toMatchObject([{ kind: 'borrowEnded' }]);
  });

  it('moves to a new version as one seat, with its one borrow', () => {
    const { fixture, ann, inUse } = holding();
    ann.borrow('cad');
    fixture.install([{ ...cad, version: '2.0' }]);
    expect(inUse()).toBe(1);
    expectInTheWay(ann.borrow('cad'), 'NO_SEATS', 'already borrowed');
  });

  it('has one share in the usage record, so that reports count it once', () => {
    const { fixture, ann, grant } = holding();
    ann.borrow('cad');
    expect(usageRecordsOf(fixture).slice(-2)).toMatchObject([
      { kind: 'granted', share: grant },
      { kind: 'borrowed', share: grant },
    ]);
  });

  it('survives a snapshot, with its deferred lingering', async () => {
    const { fixture, ann, grant } = holding({ minimumSeconds: 600 });
    ann.borrow('cad', { borrow: id });
    ann.checkin(grant);
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    const result = fixture.run({ kind: 'return', borrow: id });
    expect(result.events).toMatchObject([{ kind: 'borrowEnded' }, { kind: 'lingering' }]);
    expect(copy.apply(fixture.index, fixture.log.at(-1)!)).toEqual(result);
    expect(copy.hash()).toBe(fixture.ledger.hash());
  });

  it('counts once if its borrow is presented after a recovery, but a second borrow counts again', () => {
    const { fixture, inUse } = holding();
    fixture.run({ kind: 'recover' });
    const lost = { ...laptop, feature: 'cad', version: '1.0', count: 1, sinceMs: startMs, untilMs: startMs + hourMs };
    expect(fixture.reply({ kind: 'acceptBorrow', borrow: id, ...lost })).toEqual({ kind: 'ok' });
    expect(inUse()).toBe(1);
    fixture.run({ kind: 'acceptBorrow', borrow: sessionId('second'), ...lost });
    expect(inUse()).toBe(2);
  });
});
