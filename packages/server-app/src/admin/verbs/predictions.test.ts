import { LedgerFixture } from '@lic/core/internal/testing';
import { parsePolicy } from '@lic/core/policy-text';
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
