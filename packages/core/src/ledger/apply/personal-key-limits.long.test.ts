import { expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

it('keeps the most names and former keys, and no more', () => {
  const { personalKeysMax, formerPersonalKeysMax, usersPerCommandMax } = ledgerLimits;
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const userAt = (at: number) => ({ name: `user-${at % personalKeysMax}`, key: `key-${at}` });
  for (let from = 0; from <= personalKeysMax + formerPersonalKeysMax; from += usersPerCommandMax) {
    const users = Array.from({ length: usersPerCommandMax }, (_, at) => userAt(from + at));
    expect(fixture.reply({ kind: 'userAdd', users, replace: true }).kind).toBe('ok');
  }
  const oneMore = fixture.reply({ kind: 'userAdd', users: [{ name: 'ann', key: 'ann-1' }] });
  expect(oneMore).toMatchObject({ code: 'TOO_MANY_USERS' });
  expect(fixture.ledger.formerPersonalKeys().length).toBe(formerPersonalKeysMax);
});
