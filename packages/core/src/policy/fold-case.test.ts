import { expect, it } from 'vitest';
import { ignoreCaseVersion } from '../ledger/contract/ledger-versions.ts';
import { LedgerFixture } from '../ledger/testing/ledger-fixture.ts';
import { checkPolicy } from './check-policy.ts';
import { parsePolicy } from './parse-policy.ts';

const features = [{ name: 'compare', version: '1.0', count: 9 }];
const text = `policy: 1
ignoreCase: true
groups: { interns: [Eve, Jürgen] }
hostGroups: { farm: [Node1] }
features:
  compare:
    exclude: [{ group: interns }, { hostGroup: farm }, { user: ΟΔΥΣΣΕΥΣ }]
    max: [{ user: '*', count: 1 }]
`;

it('matches users and hosts case-insensitively', () => {
  const fixture = new LedgerFixture(features);
  expect(fixture.reply({ kind: 'policy', text, document: parsePolicy(text) })).toEqual({ kind: 'ok' });
  let clients = 0;
  const checkout = (user: string, host: string) => {
    const reply = fixture.client(`client-${++clients}`, { user, host }).checkout('compare');
    return reply.kind === 'denied' ? reply.denial.code : reply.kind;
  };
  for (const user of ['eve', 'EVE', 'JÜRGEN', 'οδυσσευς', 'Οδυσσευς'])
    expect([user, checkout(user, 'pc')]).toEqual([user, 'EXCLUDED']);
  expect(checkout('ann', 'NODE1')).toBe('EXCLUDED');
  expect([checkout('Ann', 'pc'), checkout('ANN', 'pc2')]).toEqual(['granted', 'MAX_REACHED']);
});

it('is case-sensitive if the key is false', () => {
  const fixture = new LedgerFixture(features);
  const exact = text.replace('ignoreCase: true', 'ignoreCase: false');
  expect(fixture.reply({ kind: 'policy', text: exact, document: parsePolicy(exact) })).toEqual({ kind: 'ok' });
  expect(fixture.client('a', { user: 'eve', host: 'pc' }).checkout('compare').kind).toBe('granted');
});

it('is not active before all servers know it', () => {
  const fixture = new LedgerFixture(features, { ledgerVersion: ignoreCaseVersion - 1 });
  expect(fixture.reply({ kind: 'policy', text, document: parsePolicy(text) })).toMatchObject({
    code: 'LEDGER_VERSION',
  });
  expect(fixture.ledger.policy()).toBeNull();
});

it('detects rules that differ only in case', () => {
  const twice =
    'policy: 1\nignoreCase: true\nfeatures:\n  compare:\n    exclude:\n      - { user: Eve }\n      - { user: EVE }\n';
  expect(checkPolicy(parsePolicy(twice), features)).toMatchObject([{ line: 7 }]);
  expect(() => parsePolicy('policy: 1\nignoreCase: sometimes\n')).toThrow('line 2: expected true or false');
});
