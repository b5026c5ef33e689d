import { describe, expect, it } from 'vitest';
import { checkPolicy } from '../../policy/check-policy.ts';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { borrowersVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture, sessionId, startMs } from '../testing/ledger-fixture.ts';

const terms = { version: '1.0', count: 20, borrow: { longestSeconds: 7200, countMax: 20 } };
const features = [
  { name: 'compare', ...terms },
  { name: 'studio', ...terms, suite: [{ name: 'merge', version: '1.0' }] },
  { name: 'build', version: '1.0', count: 1 },
];

/** A policy whose rules begin in line 5. */
function policyOf(...rules: readonly string[]) {
  const text = `policy: 1\nignoreCase: true\ngroups: { design: [ann, bob] }\nfeatures:\n  ${rules.join('\n  ')}\n`;
  return { kind: 'policy', text, document: parsePolicy(text) } as const;
}

function borrow(fixture: LedgerFixture, user: string, feature: string) {
  const request = { borrow: sessionId(user), untilMs: startMs + 3_600_000 };
  const reply = fixture.client(`of-${user}`, { user, host: `${user}-pc` }).borrow(feature, request);
  return reply.kind === 'denied' ? `${reply.denial.code} ${reply.denial.rule?.text}` : reply.kind;
}

describe('who may borrow', () => {
  it.each([
    [['compare: { includeBorrow: [{ group: design }] }'], 'compare', ['ann', 'Bob']],
    [['compare: { excludeBorrow: [{ host: eve-pc }] }'], 'compare', ['ann', 'Bob']],
    [['compare: { includeBorrow: [{ group: design }], excludeBorrow: [{ user: bob }] }'], 'compare', ['ann']],
    [['"*": { includeBorrow: [{ user: ann }] }'], 'compare', ['ann']],
    [['"*": { includeBorrow: [{ user: ann }] }', 'compare: { includeBorrow: [{ user: eve }] }'], 'compare', ['eve']],
    [['"*": { excludeBorrow: [{ user: ann }] }', 'compare: { excludeBorrow: [{ user: eve }] }'], 'compare', ['Bob']],
    [['studio: { excludeBorrow: [{ user: ann }] }', 'merge: { excludeBorrow: [{ user: eve }] }'], 'merge', ['Bob']],
  ])('%j lets %s be borrowed by %j, and checked out by all', (rules, feature, allowed) => {
    const fixture = new LedgerFixture(features);
    const policy = policyOf(...rules);
    expect(checkPolicy(policy.document, features)).toEqual([]);
    fixture.run(policy);
    for (const user of ['ann', 'Bob', 'eve']) {
      expect(borrow(fixture, user, feature)).toMatch(
        allowed.includes(user) ? /^borrowed$/ : /^BORROW_NOT_ALLOWED \S+ ..cludeBorrow/,
      );
      expect(fixture.client(`seat-${user}`, { user, host: `${user}-pc` }).checkout(feature).kind).toBe('granted');
    }
  });

  const withoutEve = policyOf('compare: { excludeBorrow: [{ user: eve }] }');

  it('is shown by a dry run, ends no borrow, and is explained after a restore', async () => {
    const fixture = new LedgerFixture(features);
    borrow(fixture, 'eve', 'compare');
    const preview = fixture.ledger.previewPolicy(withoutEve.document);
    let step = preview.next();
    while (step.done !== true) step = preview.next();
    expect(step.value.denied).toMatchObject([{ user: 'eve', code: 'BORROW_NOT_ALLOWED', rule: { line: 5 } }]);

    fixture.run(withoutEve);
    expect(fixture.pool('compare')?.inUse).toBe(1);
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    const eve = { user: 'eve', host: '', display: '', address: '', project: '', product: '' };
    expect(copy.explainPolicy('compare', eve)).toMatchObject({ allowed: true, borrowBarredBy: { line: 5 } });
  });

  it('is not active before all servers know it', () => {
    const fixture = new LedgerFixture(features, { ledgerVersion: borrowersVersion - 1 });
    expect(fixture.reply(withoutEve)).toMatchObject({ code: 'LEDGER_VERSION' });
    expect(borrow(fixture, 'eve', 'compare')).toBe('borrowed');
  });

  it.each([
    [
      'compare: { includeBorrow: [{ user: ann }], excludeBorrow: [{ group: design }] }',
      '"excludeBorrow" takes precedence',
    ],
    ['compare: { includeBorrow: [{ group: sales }] }', 'there is no group "sales"'],
    ['build: { excludeBorrow: [{ user: eve }] }', 'the license does not allow borrowing'],
  ])('is checked: %s', (rule, why) => {
    expect(checkPolicy(policyOf(rule).document, features)).toMatchObject([
      { line: 5, message: expect.stringContaining(why) },
    ]);
  });
});
