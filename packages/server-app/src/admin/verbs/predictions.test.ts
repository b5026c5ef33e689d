import { parsePolicy } from '@lic/core/internal/policy-text';
import { LedgerFixture } from '@lic/core/internal/testing';
import { expect, it } from 'vitest';
import { cautionsOf } from '../policy/policy-cautions.ts';
import { return as returnBorrow, revoke } from './grant-verbs.ts';
import { name } from './named-seat-verbs.ts';
import type { VerbContext } from './verbs.ts';

const ann = { user: 'ann', host: 'desk' };

function contextOf(fixture: LedgerFixture): VerbContext {
  return {
    ledger: fixture.ledger,
    commit: async (command: Parameters<LedgerFixture['run']>[0]) => fixture.reply(command),
    borrows: { giveBack: async (borrow: string) => fixture.reply({ kind: 'return', borrow }) },
    freeInMs: () => 60_000,
  } as unknown as VerbContext;
}

it('a revocation says that a shared seat stays in use, unless it ends all sharers', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user'] }]);
  const grants = [fixture.client('one', ann).take('cad')];
  fixture.client('two', ann).take('cad');
  const revoked = await revoke(contextOf(fixture), { verb: 'revoke', grants, reason: '' }, 'olga');
  expect(revoked.message).toBe('The grant is ending. 1 seat stays in use by other checkouts or borrows.');
  fixture.run({ kind: 'settle', grants });
  expect(fixture.pool('cad')?.inUse).toBe(1);

  fixture.client('three', ann).take('cad');
  const second = [...fixture.ledger.grants()].map(({ id }) => id);
  const all = await revoke(contextOf(fixture), { verb: 'revoke', grants: second, reason: '' }, 'olga');
  expect(all.message).toContain('The seats will be freed');
});

it('a revocation says which seats stay in use, and when the others are freed', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user'] }]);
  const grants = [fixture.client('one', ann).take('cad', { count: 3 })];
  fixture.client('two', ann).take('cad');
  const { message } = await revoke(contextOf(fixture), { verb: 'revoke', grants, reason: '' }, 'olga');
  expect(message).toMatch(/1 seat stays in use .* The other seats will be freed/);
});

it('a return says that the seats are free immediately', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, borrow: { longestSeconds: 86_400, countMax: 2 } }]);
  fixture.client('one', ann).borrow('cad');
  const [{ id = '' } = {}] = fixture.ledger.grants();
  const { message } = await returnBorrow(contextOf(fixture), { verb: 'return', borrow: id }, 'olga');
  expect(message).toContain('The seats are now free.');
});

it('a return says that seats linger', async () => {
  const borrow = { longestSeconds: 86_400, countMax: 2 };
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user', 'host'], lingerSeconds: 60, borrow }]);
  const client = fixture.client('one', ann);
  client.borrow('cad');
  const [{ id = '' } = {}] = fixture.ledger.grants();
  client.checkin(client.take('cad'));
  const { message } = await returnBorrow(contextOf(fixture), { verb: 'return', borrow: id }, 'olga');
  expect(message).toContain('1 seat stays in use until the linger time is over.');
  expect(fixture.pool('cad')?.inUse).toBe(1);
});

it('freeing a named seat promises it to others only if a reassignment is left', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, named: { changesMax: 1, per: 'year' } }]);
  const free = async (user: string) =>
    (await name(contextOf(fixture), { verb: 'name', feature: 'cad', free: user }, 'olga')).message;
  fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
  expect(await free('ann')).toContain('available to the next user');
  expect(fixture.reply({ kind: 'name', feature: 'cad', user: 'bob' }).kind).toBe('ok');
  expect(await free('bob')).toContain('no other user can get the seat');
  expect(fixture.client('cy').checkout('cad').kind).toBe('denied');
});

it('a reassignment that is left for another version does not count', async () => {
  const versions = ['1.0', '2.0'].map((version) => ({ name: 'cad', version, count: 1 }));
  const fixture = new LedgerFixture(versions.map((one) => ({ ...one, named: { changesMax: 1, per: 'year' } })));
  const seat = { feature: 'cad', version: '2.0' };
  for (const change of [{ user: 'ann' }, { free: 'ann', user: 'bob' }])
    fixture.run({ kind: 'name', ...seat, ...change });
  const { message } = await name(contextOf(fixture), { verb: 'name', ...seat, free: 'bob' }, 'olga');
  expect(message).toContain('no other user can get the seat');
});

it('the preview of a policy cautions about idle limits, and about a queued checkout that reservations end', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
  const grant = fixture.client('one').take('cad');
  const text = 'policy: 1\nfeatures:\n  cad: { idle: 1h, reserve: [{ user: boss, count: 1 }] }';
  const document = parsePolicy(text);
  fixture.client('two').checkout('cad', { count: 2, waitMs: 60_000 });
  expect(fixture.pool('cad')?.queued).toBe(1);
  expect(cautionsOf(fixture.ledger, document)).toEqual([
    expect.stringContaining('idle limits'),
    expect.stringContaining('queued checkout is denied'),
  ]);

  fixture.run({ kind: 'policy', text, document });
  expect(fixture.pool('cad')?.queued).toBe(0);
  expect(fixture.ledger.idleMsFor(grant)).toBe(3_600_000);
  expect(cautionsOf(fixture.ledger, document)).toEqual([]);
});

it.each([
  ['removes the idle limit', 'cad: { max: [{ user: bob, count: 1 }] }', []],
  ['keeps the idle limit', 'cad: { idle: 1h, max: [{ user: bob, count: 1 }] }', []],
  ['changes the idle limit', 'cad: { idle: 2h }', [expect.stringContaining('idle limits')]],
  ['reserves seats', 'cad: { reserve: [{ user: boss, count: 1 }] }', [expect.stringContaining('queued checkout')]],
  ['restricts the overdraft', 'cad: { overdraft: 0 }', [expect.stringContaining('queued checkout')]],
])('the preview cautions only about what applies if a policy %s', (_, rules, cautions) => {
  const textOf = (features: string) => `policy: 1\nfeatures:\n  ${features}`;
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const text = textOf('cad: { idle: 1h }');
  fixture.run({ kind: 'policy', text, document: parsePolicy(text) });
  fixture.client('one').take('cad');
  fixture.client('two').checkout('cad', { waitMs: 60_000 });
  expect(cautionsOf(fixture.ledger, parsePolicy(textOf(rules)))).toEqual(cautions);
});
