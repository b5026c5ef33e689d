import { describe, expect, it } from 'vitest';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import { anyHash, LedgerFixture, sessionId } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

const borrow = { longestSeconds: 86_400, countMax: 3 };

it('says why a role could not be granted or revoked', () => {
  lowerLimits({ administratorsMax: 1 });
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const viewer = (name: string) => ({ name, right: { key: name, role: 'viewer' as const } });
  fixture.run({ kind: 'admin', ...viewer('ann') });
  const codes = [viewer('ann'), viewer('bob'), { name: 'bob' }].map((one) => fixture.ledger.adminRejection(one)?.code);
  expect(codes).toEqual([undefined, 'TOO_MANY_ADMINISTRATORS', 'UNKNOWN_ADMINISTRATOR']);
});

it('can sign a person out only until the sign-in expires', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const untilMs = fixture.atMs + 1000;
  const token = { token: anyHash, tokenUntilMs: untilMs };
  fixture.run({ kind: 'signIn', key: 'in', name: 'eve', subject: 'eve', role: 'viewer', untilMs, ...token });
  expect(fixture.ledger.signOutRejection('eve')).toBeUndefined();
  expect(fixture.ledger.signOutRejection('ann')?.message).toContain('ann is not signed in');
  fixture.pass(1000);
  expect(fixture.ledger.signOutRejection('eve')?.code).toBe('NOT_SIGNED_IN');
});

it('counts the early returns that would be left', () => {
  const fixture = new LedgerFixture([
    { name: 'cad', count: 3, borrow: { ...borrow, returnsMax: 2, returnsPer: 'day' } },
    { name: 'free', count: 1, borrow },
  ]);
  const ann = fixture.client('ann');
  for (const [feature, id, count] of [
    ['cad', 'one', 1],
    ['cad', 'two', 2],
    ['free', 'any', 1],
  ] as const)
    ann.borrow(feature, { borrow: sessionId(id), count });
  const left = (id: string) => fixture.ledger.returnsLeftAfter(sessionId(id));
  expect(['one', 'two', 'any', 'unknown'].map(left)).toEqual([1, 0, undefined, undefined]);
  fixture.run({ kind: 'return', borrow: sessionId('one') });
  expect(left('two')).toMatchObject({ code: 'BORROW_NOT_RETURNABLE' });
});

describe('a change of named seats', () => {
  function site(): LedgerFixture {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2, named: { changesMax: 2, per: 'year' }, borrow }]);
    const ann = fixture.client('ann', { user: 'ann' });
    const grants = [ann.take('cad'), ann.take('cad'), ann.take('cad')];
    fixture.run({ kind: 'revoke', grants: grants.slice(2), reason: '' });
    return fixture;
  }
  const nothing = { version: '1.0', isFreed: false, grantsEnding: 0, isAssigned: false, isReassignment: false };

  it('uses no reassignment to assign an unused seat, or to free one', () => {
    const { ledger } = site();
    expect(ledger.previewName({ feature: 'cad', user: 'bob' })).toEqual({
      ...nothing,
      isAssigned: true,
      changesLeft: 2,
    });
    const freed = { ...nothing, isFreed: true, grantsEnding: 2, changesLeft: 2 };
    expect(ledger.previewName({ feature: 'cad', free: 'ann' })).toEqual(freed);
  });

  it('uses one to hand a seat over, on top of the earlier ones', () => {
    const fixture = site();
    fixture.run({ kind: 'name', feature: 'cad', user: 'bob' });
    const handOver = { feature: 'cad', free: 'bob', user: 'cem' };
    expect(fixture.ledger.previewName(handOver)).toMatchObject({ isReassignment: true, changesLeft: 1 });
    fixture.run({ kind: 'name', ...handOver });
    expect(fixture.ledger.previewName({ feature: 'cad', free: 'ann', user: 'dee' })).toMatchObject({ changesLeft: 0 });
  });

  it("is rejected for a borrowed seat, behind another user's borrow too", () => {
    const fixture = site();
    for (const user of ['bob', 'ann']) fixture.client(`${user}-away`, { user }).borrow('cad');
    for (const free of ['bob', 'ann'])
      expect(fixture.ledger.previewName({ feature: 'cad', free })).toMatchObject({ code: 'SEAT_BORROWED' });
  });
});

it('lists the grants and counts the queue entries that a removal of keys then ends', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 6 }]);
  const { ledger } = fixture;
  fixture.run({ kind: 'userAdd', users: ['ann', 'bob'].map((name) => ({ name, key: `key-${name}` })) });
  fixture.run({ kind: 'userAdd', users: [{ name: 'web', key: 'key-web' }], isService: true });
  const ask = (user: string, credential: string, holder?: string) => {
    const request = { credential, waitMs: 1000, ...(holder && { user: holder }) };
    const reply = fixture.client(`c${fixture.index}`, { user }).checkout('cad', request);
    return reply.kind === 'granted' ? reply.grant.id : reply.kind;
  };
  const askAll = () => [
    ask('ann', 'key-ann'),
    ask('web', 'key-web', 'ann'),
    ask('web', 'key-web', 'cem'),
    ask('bob', 'key-bob'),
    ask('ann', licenseKeyCredential),
  ];
  fixture.run({ kind: 'revoke', grants: [ask('ann', 'key-ann')], reason: '' });
  const grantsEnding = askAll().slice(0, 2);
  askAll();
  expect(ledger.queuedWithLicenseKey()).toBe(1);
  expect(ledger.previewKeyRemoval(['ann', 'nobody'])).toEqual({ removed: ['ann'], grantsEnding, queuedDenied: 2 });
  const { events } = fixture.run({ kind: 'userRemove', names: ['ann', 'nobody'] });
  expect(events.flatMap((event) => (event.kind === 'ending' ? event.grant.id : []))).toEqual(grantsEnding);
  expect(ledger.summary().queued).toBe(3);
});
