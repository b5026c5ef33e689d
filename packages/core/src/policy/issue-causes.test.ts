import { expect, it } from 'vitest';
import { checkPolicy } from './check-policy.ts';
import { policyCauseText } from './issue-causes.ts';
import { parsePolicy } from './parse-policy.ts';

const features = [{ name: 'cad', version: '1.0', count: 4 }];

/** The first of the rules is in line 5. */
function causesOf(...rules: readonly string[]) {
  const head = ['policy: 1', 'groups: { team: [ann, bob] }', 'features:', '  cad:'];
  const text = [...head, ...rules.map((rule) => `    ${rule}`)].join('\n');
  return checkPolicy(parsePolicy(text), features).map(({ cause }) => cause);
}

it.each([
  ['DUPLICATE_RULE', { otherLine: 6 }, ['exclude:', '- { user: ann }', '- { user: ann }']],
  [
    'SUBJECT_EXCLUDED',
    { otherLine: 5, kind: 'exclude', subject: 'covered' },
    ['exclude: [{ group: team }]', 'max: [{ user: ann, count: 1 }]'],
  ],
  [
    'SUBJECT_EXCLUDED',
    { otherLine: 5, kind: 'exclude', subject: 'covered' },
    ['exclude: [{ user: "*" }]', 'max: [{ user: ann, count: 1 }]'],
  ],
  [
    'SUBJECT_EXCLUDED',
    { otherLine: 5, kind: 'exclude', subject: 'covered' },
    ['exclude: [{ host: "*" }]', 'max: [{ user: "*", count: 1 }]'],
  ],
  [
    'SUBJECT_NOT_INCLUDED',
    { otherLine: 5, except: 'service' },
    ['include: [{ user: bob }]', 'max: [{ user: ann, count: 1 }]'],
  ],
  ['LIMIT_REDUNDANT', { otherLine: 6, limit: 1 }, ['max:', '- { group: team, count: 1 }', '- { user: ann, count: 2 }']],
  [
    'LIMIT_OUT_OF_REACH',
    { total: 2, except: 'service' },
    ['max: [{ user: "*", count: 1 }, { group: team, count: 3 }]'],
  ],
  [
    'RESERVATION_OVER_LIMIT',
    { otherLine: 5, usable: 1 },
    ['max: [{ user: ann, count: 1 }]', 'reserve: [{ user: ann, count: 2 }]'],
  ],
  [
    'RESERVATION_OVER_LIMIT',
    { usable: 2 },
    ['max: [{ user: ann, count: 1 }, { user: bob, count: 1 }]', 'reserve: [{ group: team, count: 3 }]'],
  ],
  [
    'RESERVATION_NOT_MET',
    { feature: 'cad', unreserved: 1 },
    ['reserve: [{ user: ann, count: 3 }, { user: bob, count: 3 }]'],
  ],
])('reports %s with %o', (code, values, rules) => {
  expect(causesOf(...rules)).toEqual([{ code, values }]);
});

it('accepts reservations that exceed the seats, with a remark', () => {
  const policy = parsePolicy(
    'policy: 1\nfeatures: { cad: { reserve: [{ user: ann, count: 3 }, { user: bob, count: 3 }] } }',
  );
  expect(checkPolicy(policy, features)).toMatchObject([{ isRemark: true }]);
});

it('tolerates the error that a rule has in the active policy, but not another', () => {
  const policyWith = (rule: string) =>
    parsePolicy(`policy: 1\nfeatures: { cad: { ${rule}, reserve: [{ user: ann, count: 1 }] } }`);
  const [active, changed] = [policyWith('exclude: [{ user: ann }]'), policyWith('include: [{ user: bob }]')];
  const areRemarks = [active, changed].map((policy) => checkPolicy(policy, features, { active })[0]?.isRemark);
  expect(areRemarks).toEqual([true, undefined]);
});

it('words a cause with the lines of another file', () => {
  const cause = { code: 'LIMIT_REDUNDANT', values: { otherLine: 6, limit: 1 } } as const;
  expect(policyCauseText(cause, { lineOf: (line) => line + 10 })).toMatch(/^line 16 already limits them to 1,/);
});
