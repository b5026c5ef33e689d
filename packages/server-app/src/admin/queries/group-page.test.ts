import type { PolicyDocument, PolicyRule } from '@lic/core';
import { LedgerFixture } from '@lic/core/internal/testing';
import type { Query } from '@lic/protocol';
import { describe, expect, it } from 'vitest';
import { fairShare } from '../paging/fair-share.ts';
import { groupPage, groupPageLimits } from './group-page.ts';
import { rulePage } from './rule-page.ts';

const { membersMax, rulesMax, holdsMax } = groupPageLimits;
const names = (count: number, prefix = 'u'): string[] => Array.from({ length: count }, (_, at) => `${prefix}${at}`);

function fixtureWith(document: Partial<PolicyDocument>, features = ['cad']): LedgerFixture {
  const fixture = new LedgerFixture(features.map((name) => ({ name, count: 10 })));
  const whole = { groups: {}, hostGroups: {}, rules: [], ...document };
  expect(fixture.reply({ kind: 'policy', text: 'policy: 1', document: whole })).toEqual({ kind: 'ok' });
  return fixture;
}

function resultOf<Result>(work: Generator<void, Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

const pageOf = ({ ledger }: LedgerFixture, query: Omit<Query<'groups'>, 'verb'> = {}) =>
  resultOf(groupPage(ledger, { verb: 'groups', ...query }));

it('cuts only the longest lists', () => {
  expect([fairShare([2, 50, 8], 60), fairShare([2, 50, 80], 60), fairShare([], 0)]).toEqual([Infinity, 29, Infinity]);
});

describe('a page of groups', { tags: 'slow' }, () => {
  const all = names(membersMax + 1_000);
  const large = () => fixtureWith({ groups: { all, few: ['ann', 'bob'] } });

  it('leaves out the idle members of a large group first, and counts them', () => {
    const fixture = large();
    fixture.client('last', { user: all.at(-1)! }).take('cad');
    const [first, second] = pageOf(fixture).rows;
    expect(first).toMatchObject({ membersLeftOut: 1_002, holders: 1 });
    expect(first?.members).toHaveLength(membersMax - 2);
    expect(first?.members.at(-1)).toEqual({ name: all.at(-1), holds: ['cad'] });
    expect(second).toEqual({ kind: 'group', name: 'few', members: [expect.anything(), expect.anything()], rules: [] });
  });

  it('lists all members by their offset, and searches those that it does not list', () => {
    const fixture = large();
    const pages = [0, membersMax].map((memberOffset) => pageOf(fixture, { name: 'all', memberOffset }).rows[0]!);
    expect(pages.flatMap(({ members }) => members.map(({ name }) => name))).toEqual(all);
    expect(pageOf(fixture, { q: 'U5999 AL' })).toMatchObject({ rows: [{ name: 'all' }], total: 1 });
    expect(pageOf(fixture, { q: 'u5999 bob' }).total).toBe(0);
  });

  it('limits the rules and the held features', () => {
    const features = names(25, 'f');
    const groups = Object.fromEntries(names(1_000, 'g').map((name) => [name, ['ann']]));
    const rules = names(rulesMax + 1, 'f').map(
      (feature, at): PolicyRule => ({ line: at + 1, feature, kind: 'include', by: 'group', name: 'g0' }),
    );
    const fixture = fixtureWith({ groups, rules }, features);
    const ann = fixture.client('ann', { user: 'ann' });
    for (const feature of features) ann.take(feature);
    const [first] = pageOf(fixture, { limit: 1_000 }).rows;
    expect(first).toMatchObject({ rulesLeftOut: 1, members: [{ holdsLeftOut: 25 - holdsMax / 1_000 }] });
    expect(first?.rules).toHaveLength(rulesMax);
  });
});

it('lists the rules of a feature with those for every feature', () => {
  const rules = ['cad', 'cam', '*'].map(
    (feature, at): PolicyRule => ({ line: at + 1, feature, kind: 'exclude', by: 'user', name: 'eve' }),
  );
  const { ledger } = fixtureWith({ rules });
  expect(resultOf(rulePage(ledger, { verb: 'rules', feature: ['cad'], offset: 1 }))).toEqual({
    rows: [{ line: 3, feature: '*', text: '*: exclude user eve' }],
    total: 2,
  });
});
