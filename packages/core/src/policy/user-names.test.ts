import { describe, expect, it } from 'vitest';
import { nameMatchingVersion } from '../ledger/contract/ledger-versions.ts';
import { LedgerFixture } from '../ledger/testing/ledger-fixture.ts';
import { policyLimits } from './document.ts';
import { parsePolicy } from './parse-policy.ts';

const domains = 'domains: [EXAMPLE, example.test]';
const own = ['ann', 'EXAMPLE\\ann', 'example\\ann', 'ann@Example.TEST'];
const others = ['LAPTOP\\ann', 'ann@other.test', 'LAPTOP\\ann@example.test'];
const members = (user: string) => ({ kind: 'members', group: 'D', set: [{ user }], remove: [], isLast: true }) as const;

function policy(head: string, rules: string) {
  const text = `policy: 1\n${head}\ngroups: { listed: [ann], read: { directory: D } }\nfeatures: { cad: { ${rules} } }`;
  return { kind: 'policy', text, document: parsePolicy(text) } as const;
}

function site(head: string, rules: string, { member = 'Ann', count = 20, ledgerVersion = nameMatchingVersion } = {}) {
  const fixture = new LedgerFixture([{ name: 'cad', count }], { ledgerVersion });
  fixture.run(members(member));
  fixture.run(policy(head, rules));
  const served = (...users: readonly string[]) =>
    users.filter((user) => fixture.client(`c${fixture.index}`, { user }).checkout('cad').kind === 'granted');
  return { fixture, served };
}

describe.each(['user: ann', 'group: listed', 'group: read', 'user: a*'])('a rule for %s', (subject) => {
  it('gives access only under the listed domains', () => {
    const rule = `include: [{ ${subject} }]`;
    expect(site(`patterns: true\n${domains}`, rule).served(...own, ...others)).toEqual(own);
    expect(site('patterns: true', rule).served(...own, ...others)).toEqual(['ann']);
  });

  it.each(['', domains])('excludes under any domain, with "%s"', (head) => {
    const { served } = site(`patterns: true\n${head}`, `exclude: [{ ${subject} }]`);
    expect(served(...own, ...others, 'EXAMPLE\\bob', 'bob@ann')).toEqual(['EXAMPLE\\bob', 'bob@ann']);
  });
});

it('understands domains in the names of the policy and of the directory', () => {
  const all = [...own, ...others];
  expect(site(domains, "include: [{ user: 'EXAMPLE\\ann' }]").served(...all)).toEqual(own);
  expect(site(domains, "exclude: [{ user: 'LAPTOP\\ann' }]").served('ann', 'LAPTOP\\ann')).toEqual(['ann']);
  expect(site(`patterns: true\n${domains}`, "include: [{ user: 'EXAMPLE\\*' }]").served(...all)).toEqual([
    'EXAMPLE\\ann',
  ]);
  const member = 'ann@example.test';
  expect(site(domains, 'include: [{ group: read }]', { member }).served(...all)).toEqual(own);
  expect(site(domains, 'exclude: [{ group: read }]', { member }).served(...all)).toEqual([]);
});

it("counts all of a person's spellings together, also after the person joins a group", () => {
  expect(site(domains, "max: [{ user: '*', count: 1 }]").served(...own, ...others)).toEqual(['ann', ...others]);
  const { fixture, served } = site(domains, 'max: [{ group: read, count: 1 }]');
  served('EXAMPLE\\bob');
  fixture.run(members('bob'));
  expect(served('ann')).toEqual([]);
});

it('shares a seat between the spellings of a listed domain, and no others', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, sharedBy: ['user'] }]);
  fixture.run(policy(domains, 'exclude: [{ user: bob }]'));
  const users = ['ann', 'EXAMPLE\\ann', 'OTHER\\ann'];
  const replies = users.map((user, at) => fixture.client(`c${at}`, { user }).checkout('cad'));
  expect(replies.map(({ kind }) => kind)).toEqual(['granted', 'granted', 'denied']);
});

it('matches exact names until its ledger version, which ends the wait of the excluded', () => {
  const { fixture, served } = site('', 'exclude: [{ user: ann }]', {
    count: 1,
    ledgerVersion: nameMatchingVersion - 1,
  });
  for (const head of [domains, 'patterns: true'])
    expect(fixture.reply(policy(head, 'idle: 1h'))).toMatchObject({ code: 'LEDGER_VERSION' });
  expect(served('EXAMPLE\\ann')).toHaveLength(1);
  expect(fixture.client('waits', { user: 'EXAMPLE\\ann' }).checkout('cad', { waitMs: 1000 }).kind).toBe('queued');
  fixture.run({ kind: 'raiseVersion', ledgerVersion: nameMatchingVersion });
  expect([...fixture.ledger.queue('cad')]).toEqual([]);
});

it('refuses what is no list of domains', () => {
  for (const list of [
    'EXAMPLE',
    "['@example.test']",
    '[dc=example,dc=test]',
    "['*']",
    `[${'a,'.repeat(policyLimits.domainsMax + 1)}]`,
  ])
    expect(() => parsePolicy(`policy: 1\ndomains: ${list}`)).toThrow('line 2: expected a list of up to');
});
