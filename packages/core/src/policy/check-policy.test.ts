import { describe, expect, it } from 'vitest';
import type { LicenseFeature } from '../license/license.ts';
import { checkPolicy } from './check-policy.ts';
import type { PolicyRule } from './document.ts';
import { parsePolicy } from './parse-policy.ts';

/** `compare` has 8 seats in all, 2 of them overdraft; `render` may be borrowed; `view` is uncounted. */
const features = [
  { name: 'compare', version: '1.0', count: 4, overdraft: 2, lingerSeconds: 60 },
  { name: 'compare', version: '2.0', count: 2 },
  { name: 'render', version: '1.0', count: 5, borrow: { longestSeconds: 604_800, countMax: 3 } },
  { name: 'view', version: '1.0', count: 'uncounted', lingerSeconds: 30 },
] as LicenseFeature[];

const head = `policy: 1
groups: { d: [ann, bob], all: [ann, bob, cyd], e: [eve] }
hostGroups: { farm: [n1, n2] }
features:
`;
/** Rules of features, the first of which stands in line 5. */
const policy = (...lines: readonly string[]) => parsePolicy(head + lines.map((line) => `  ${line}`).join('\n'));
const wrong = (...lines: readonly string[]) =>
  checkPolicy(policy(...lines), features).map(({ line, message }) => `${line} ${message}`);

describe('a policy that contradicts itself or can never match', () => {
  it.each<[what: string, lines: string[], expected: string]>([
    ['an unknown feature', ['compair: { idle: 10m }'], '5 compair: idle 600s: the license has no feature "compair"'],
    ['an unknown group', ['compare: { max: [{ group: f, count: 1 }] }'], 'no group "f" under "groups"'],
    ['an unknown host group', ['compare: { exclude: [{ hostGroup: f }] }'], 'no group "f" under "hostGroups"'],

    [
      'the same twice',
      ['compare: { exclude: [{ user: ann }, { user: ann }] }'],
      '5 compare: exclude user ann: line 5 already has',
    ],
    [
      'the same address twice, written otherwise',
      ['compare:', '  include:', '    - { address: 10.1.2.3 }', '    - { address: 10.1.2.3/32 }'],
      '8 compare: include address 10.1.2.3/32: line 7 already has a rule of this kind',
    ],
    [
      'the same address twice, in two families',
      ['compare:', '  include:', "    - { address: '2001:DB8::1' }", "    - { address: '2001:db8:0::1' }"],
      '8 compare: include',
    ],

    [
      'who is excluded of every feature',
      ["'*': { exclude: [{ user: ann }] }", 'compare: { priority: [{ user: ann, level: 1 }] }'],
      '6 compare: priority user ann 1: line 5 excludes the same',
    ],
    [
      'who is excluded as one of a group',
      ['compare: { exclude: [{ group: d }],', '  max: [{ user: ann, count: 1 }] }'],
      '6 compare: max user ann 1: line 5 excludes everyone in this rule',
    ],
    [
      'a group whose members are all excluded',
      ['compare: { exclude: [{ user: ann }, { user: bob }],', '  reserve: [{ group: d, count: 1 }] }'],
      '6 compare: reserve group d 1: line 5 excludes everyone in this rule',
    ],
    [
      'a host that is excluded as one of a group',
      ['compare: { exclude: [{ hostGroup: farm }],', '  include: [{ host: n1 }] }'],
      '6 compare: include host n1: line 5',
    ],
    [
      'an address in a range that is excluded',
      ['compare: { exclude: [{ address: 10.0.0.0/8 }],', '  include: [{ address: 10.1.0.0/16 }] }'],
      '6 compare: include address 10.1.0.0/16: line 5',
    ],
    [
      'anybody, where each user is excluded',
      ["compare: { exclude: [{ user: '*' }],", '  include: [{ address: 10.1.0.0/16 }] }'],
      '6 compare: include address 10.1.0.0/16: line 5',
    ],

    [
      'a reservation for one who is shut out',
      ['compare: { include: [{ user: ann }],', '  reserve: [{ user: bob, count: 1 }] }'],
      '6 compare: reserve user bob 1: the "include" list starting at line 5 does not contain this subject',
    ],
    [
      'a limit on a group that is shut out',
      ['compare: { include: [{ user: ann }, { group: d }],', '  max: [{ group: e, count: 1 }] }'],
      '6 compare: max group e 1: the "include" list',
    ],
    [
      'a range outside of those that are let in',
      ['compare: { include: [{ address: 10.1.0.0/16 }],', '  max: [{ address: 10.2.0.0/16, count: 1 }] }'],
      '6 compare: max address 10.2.0.0/16 1: the "include" list',
    ],
    [
      'one who is shut out of every feature',
      ["'*': { include: [{ project: bridge }],", '  priority: [{ project: tower, level: 2 }] }'],
      '6 *: priority project tower 2: the "include" list',
    ],
    [
      'a list that those of the features replace',
      [
        "'*': { include: [{ user: ann }] }",
        'compare: { include: [{ user: bob }] }',
        'render: { include: [{ user: bob }] }',
        'view: { include: [{ user: bob }] }',
      ],
      '5 *: include user ann: each feature has its own "include" list',
    ],
    [
      'a setting that those of the features replace',
      ["'*': { idle: 1h }", 'compare: { idle: 2h }', 'render: { idle: 2h }', 'view: { idle: 2h }'],
      '5 *: idle 3600s: each feature has its own rule',
    ],

    ['a limit as high as the seats', ['compare: { max: [{ user: ann, count: 8 }] }'], 'there are 8 seats'],
    [
      'a limit as high as the seats that the overdraft leaves',
      ['compare: { overdraft: 1,', '  max: [{ user: ann, count: 7 }] }'],
      '6 compare: max user ann 7: there are 7 seats',
    ],
    [
      'a limit of a feature above that of every feature',
      ["'*': { max: [{ user: '*', count: 2 }] }", 'compare: { max: [{ user: ann, count: 3 }] }'],
      '6 compare: max user ann 3: line 5 already limits them to 2',
    ],
    [
      'a limit above that of a group',
      ['compare: { max: [{ group: d, count: 2 },', '  { user: ann, count: 2 }] }'],
      '6 compare: max user ann 2: line 5 already limits them to 2',
    ],
    [
      'a limit above that of a wider range',
      ['compare: { max: [{ address: 10.0.0.0/8, count: 2 },', '  { address: 10.1.0.0/16, count: 3 }] }'],
      '6 compare: max address 10.1.0.0/16 3: line 5 already limits them to 2',
    ],
    [
      'a limit of every feature above that of each',
      [
        "'*': { max: [{ user: ann, count: 3 }] }",
        ...['compare', 'render', 'view'].map((name) => `${name}: { max: [{ user: ann, count: 2 }] }`),
      ],
      '5 *: max user ann 3: line 6 and the limits of the other features',
    ],

    [
      "a limit as high as the seats that replaces no lower '*'",
      ["'*': { max: [{ host: '*', count: 2 }] }", 'compare: { max: [{ user: ann, count: 8 }] }'],
      '6 compare: max user ann 8: there are 8 seats',
    ],
    [
      "a limit that replaces a '*' which the group's limit already undercuts",
      ["compare: { max: [{ user: '*', count: 3 }, { group: d, count: 2 },", '  { user: ann, count: 4 }] }'],
      '6 compare: max user ann 4: line 5 already limits them to 2',
    ],

    [
      'more reserved than a limit lets be taken',
      ['compare: { max: [{ user: ann, count: 1 }],', '  reserve: [{ user: ann, count: 2 }] }'],
      '6 compare: reserve user ann 2: line 5 limits them to 1',
    ],
    [
      'more reserved than the limits of the members come to',
      ["compare: { max: [{ user: '*', count: 1 }],", '  reserve: [{ group: d, count: 3 }] }'],
      '6 compare: reserve group d 3: the limits of its members allow 2 in total',
    ],
    [
      'more reserved than there is',
      ['compare: { reserve: [{ user: ann, count: 6 },', '  { user: bob, count: 3 }] }'],
      '6 compare: reserve user bob 3: only 2 seats of "compare" are still unreserved',
    ],
    [
      'more reserved with what is reserved of every feature',
      ["'*': { reserve: [{ user: ann, count: 4 }] }", 'render: { reserve: [{ user: bob, count: 2 }] }'],
      '5 *: reserve user ann 4: only 3 seats of "render"',
    ],
    ['uncounted seats reserved', ['view: { reserve: [{ user: ann, count: 1 }] }'], 'the feature is uncounted'],
    ['a place in no queue', ['view: { priority: [{ user: ann, level: 1 }] }'], 'requests are never queued'],

    ['as much overdraft', ['compare: { overdraft: 2 }'], 'allows an overdraft of 2 seats'],
    ['overdraft where there is none', ['render: { overdraft: 0 }'], 'allows an overdraft of 0 seats'],
    ['a linger that is shorter for one version', ['compare: { linger: 30s }'], 'sets a linger time of 60 s'],
    ['a linger as long', ['view: { linger: 30s }'], 'sets a linger time of 30 s'],

    ['a borrow that the license does not let be', ['compare: { borrow: { keep: 1 } }'], 'does not allow borrowing'],
    ['a borrow as long', ['render: { borrow: { longest: 7d } }'], 'borrowing for 604800 s. A policy can only shorten'],
    ['as many borrows', ['render: { borrow: { countMax: 3 } }'], 'allows 3 borrowed seats. A policy can only reduce'],
    ['all seats kept', ['render: { borrow: { keep: 5 } }'], 'there are 5 seats, so none could be borrowed'],
    [
      'too many kept',
      ['render: { borrow: { keep: 4, countMax: 2 } }'],
      'with 4 of 5 seats kept free, 2 can never be borrowed',
    ],
    ['a borrow without limits', ['render: { borrow: { keep: 0 } }'], 'the rule sets no limit'],
  ])('is refused for %s', (_, lines, expected) => {
    const found = wrong(...lines);
    expect(found).toEqual([expect.stringContaining(expected)]);
  });

  it('reports every error of a borrow rule', () => {
    expect(wrong('render: { borrow: { longest: 8d, countMax: 4 } }')).toHaveLength(2);
  });
});

describe('a policy for packages, suites and tokens', () => {
  const licensed = [
    { name: 'starter', version: '1.0', count: 2, package: [{ name: 'view', version: '1.0', seats: 2 }] },
    { name: 'studio', version: '1.0', count: 3, suite: [{ name: 'view', version: '1.0' }] },
    { name: 'units', version: '1.0', count: 9, tokens: [{ name: 'mesh', version: '3.0', tokens: 4 }] },
  ] as LicenseFeature[];
  const said = (...lines: readonly string[]) =>
    checkPolicy(policy(...lines), licensed).map(({ line, message }) => `${line} ${message}`);

  it.each<[what: string, rule: string, expected: string]>([
    ['a package', 'starter: { idle: 1h }', '"starter" is a package: write rules for the features in it.'],
    [
      'a reservation',
      'mesh: { reserve: [{ user: ann, count: 1 }] }',
      'write this rule for "units", whose tokens it uses.',
    ],
    ['a borrow', 'mesh: { borrow: { keep: 1 } }', '"mesh" has no seats of its own'],
    ['a limit', 'mesh: { max: [{ user: ann, count: 2 }] }', 'there are 2 seats, so this limit can never be reached.'],
    ['a limit with a suite', 'view: { max: [{ user: ann, count: 7 }] }', 'there are 7 seats'],
  ])('is refused for %s that has no effect', (_, rule, expected) => {
    expect(said(rule)).toEqual([expect.stringContaining(expected)]);
  });

  it('allows feature rules for any source of seats, and seat rules for any use of them', () => {
    const lines = [
      'mesh: { max: [{ user: ann, count: 1 }], idle: 1h }',
      'units: { reserve: [{ user: ann, count: 4 }] }',
    ];
    expect(said(...lines, 'view: { max: [{ user: ann, count: 6 }], reserve: [{ user: eve, count: 4 }] }')).toEqual([]);
  });
});

describe('a valid policy', () => {
  it.each<[what: string, ...lines: string[]]>([
    ['nothing', 'compare: { idle: 1h }'],
    ['rules of one name for different things', 'compare: { exclude: [{ host: ann }], max: [{ user: ann, count: 1 }] }'],
    ['one of a group excluded', 'compare: { exclude: [{ user: ann }], reserve: [{ group: d, count: 1 }] }'],
    ['an exclusion of one feature', 'compare: { exclude: [{ user: ann }] }', "'*': { max: [{ user: ann, count: 1 }] }"],
    [
      'a range around an excluded one',
      'compare: { exclude: [{ address: 10.1.0.0/16 }], include: [{ address: 10.0.0.0/8 }] }',
    ],
    [
      'one who may be let in by the address',
      'compare: { include: [{ user: ann }, { address: 10.0.0.0/8 }], reserve: [{ user: bob, count: 1 }] }',
    ],
    [
      'a part of a range that is let in',
      'compare: { include: [{ address: 10.0.0.0/8 }], max: [{ address: 10.1.0.0/16, count: 1 }] }',
    ],
    [
      'a range around what is let in',
      'compare: { include: [{ address: 10.1.0.0/16 }], max: [{ address: 10.0.0.0/8, count: 1 }] }',
    ],
    ['a group of which one is let in', 'compare: { include: [{ user: ann }], max: [{ group: all, count: 1 }] }'],
    [
      'one limit for some and a lower one for the others',
      "compare: { max: [{ user: '*', count: 1 }, { user: ann, count: 3 }, { group: d, count: 4 }] }",
    ],
    [
      'a limit for each that some have a higher one than of every feature',
      "'*': { max: [{ user: '*', count: 1 }, { user: ann, count: 5 }] }",
      "compare: { max: [{ user: '*', count: 3 }] }",
    ],
    [
      "all seats for one user, in place of a lower '*'",
      "compare: { max: [{ user: '*', count: 2 }, { user: ann, count: 8 }] }",
    ],
    [
      "all seats for one range, in place of a lower '*'",
      "render: { max: [{ address: '*', count: 1 }, { address: 10.0.0.0/8, count: 9 }] }",
    ],
    [
      "a limit above the group's, in place of a lower '*'",
      "compare: { max: [{ user: '*', count: 1 }, { group: d, count: 4 }, { user: ann, count: 5 }] }",
    ],
    ['a rule that leaves a feature as it is licensed', "'*': { linger: 5m }", 'view: { linger: 30s }'],
    ['a linger that is longer for one feature', "'*': { linger: 50s }"],
    ['a linger that is longer for one version', 'compare: { linger: 60s }'],
    ['what may be borrowed less of', 'render: { borrow: { longest: 6d, countMax: 2, keep: 3 } }'],
    ['no borrows at all', 'render: { borrow: { countMax: 0 } }'],
    [
      'a reservation of a group within its limits',
      "compare: { max: [{ user: '*', count: 1 }], reserve: [{ group: d, count: 2 }] }",
    ],
  ])('is accepted with %s', (_, ...lines) => {
    expect(wrong(...lines)).toEqual([]);
  });

  it('is checked without comparing each rule with each other', { tags: 'slow' }, () => {
    /** How often the check reads a field of a rule. */
    const readsOf = (rules: number): number => {
      const lines = Array.from({ length: 0.9 * rules }, (_, i) => `   - { user: u${i}, count: ${(i % 5) + 1} }`);
      const groups = Array.from(
        { length: 0.1 * rules },
        (_, i) => `   - { address: 10.${i % 250}.${Math.floor(i / 250)}.0/24, count: 1 }`,
      );
      const document = policy('compare:', '  max:', ...lines, "'*':", '  max:', ...groups);
      let reads = 0;
      const counting: ProxyHandler<PolicyRule> = {
        get(rule, field): unknown {
          reads += 1;
          return Reflect.get(rule, field);
        },
      };
      const counted = document.rules.map((rule) => new Proxy(rule, counting));
      expect(checkPolicy({ ...document, rules: counted }, features)).toEqual([]);
      return reads;
    };
    // Comparing all pairs of ten times the rules would take a hundred times the reads.
    expect(readsOf(500)).toBeLessThan(12 * readsOf(50));
  });
});

it('only warns of rules without effect under this license, since a larger one may activate them', () => {
  const remarksOf = (...lines: readonly string[]) =>
    checkPolicy(policy(...lines), features).map(({ line, isRemark = false }) => [line, isRemark]);
  const max = 'max: [{ user: ann, count: 9 }]';
  expect(remarksOf(`compare: { ${max}, overdraft: 5 }`, 'view: { borrow: { keep: 1 } }')).toEqual([
    [5, true],
    [5, true],
    [6, true],
  ]);
  expect(remarksOf('compair: { idle: 1h }', `compare: { ${max}, exclude: [{ user: ann }] }`)).toEqual([
    [5, false],
    [6, false],
  ]);
});

it.each([
  ['an "include" list of its users', 'compare: { include: [{ group: d }], max: [{ user: web, count: 5 }] }'],
  ['the same for its group', 'compare: { include: [{ group: d }], max: [{ group: e, count: 5 }] }'],
  ['a limit for each user', "'*': { max: [{ user: '*', count: 2 }] }", 'compare: { max: [{ user: web, count: 5 }] }'],
  [
    "each feature's limit for each user",
    "'*': { max: [{ user: web, count: 4 }] }",
    ...['compare', 'render', 'view'].map((name) => `${name}: { max: [{ user: '*', count: 2 }] }`),
  ],
  ['a limit for each member of its group', "compare: { max: [{ user: '*', count: 2 }, { group: e, count: 5 }] }"],
])("accepts a limit on a service's account beside %s", (_, ...lines) => {
  expect(checkPolicy(policy(...lines), features)).toMatchObject([
    { isRemark: true, message: expect.stringContaining('except for a service') },
  ]);
});

it("refuses a limit on a service's account that the limit of its group undercuts", () => {
  const lines = [
    "'*': { max: [{ user: '*', count: 2 }, { group: e, count: 3 }] }",
    'compare: { max: [{ user: eve, count: 5 }] }',
  ];
  const errors = checkPolicy(policy(...lines), features).filter(({ isRemark }) => isRemark !== true);
  expect(errors).toMatchObject([{ line: 6, cause: { code: 'LIMIT_REDUNDANT', values: { limit: 3 } } }]);
});

it('allows access rules but no seat rules for a metered feature', () => {
  const metered = [...features, { name: 'pages', version: '1.0', count: 100, metered: 'month' }] as LicenseFeature[];
  const said = (line: string) => checkPolicy(policy(line), metered).map(({ message }) => message);
  expect(said('pages: { max: [{ user: ann, count: 1 }] }')).toEqual([
    expect.stringContaining('the feature is metered'),
  ]);
  expect(said('pages: { exclude: [{ user: ann }] }')).toEqual([]);
});

it('refuses rules that reserve seats or make users wait on a feature with named users', () => {
  const named = { name: 'cad', version: '1.0', count: 2, named: { changesMax: 1, per: 'month' } };
  const said = (line: string) =>
    checkPolicy(policy(line), [...features, named] as LicenseFeature[]).map(({ message }) => message);
  for (const line of ['reserve: [{ user: ann, count: 1 }]', 'priority: [{ user: ann, level: 1 }]', 'linger: 5m'])
    expect(said(`cad: { ${line} }`)).toEqual([expect.stringContaining('its seats are assigned to named users')]);
  expect(said('cad: { exclude: [{ user: ann }] }')).toEqual([]);
  expect(said('"*": { reserve: [{ user: ann, count: 1 }] }')).toEqual([]);
});

it.each([
  ["compare: { max: [{ user: '*', count: 2 }, { group: d, count: 5 }] }"],
  ["compare: { max: [{ host: '*', count: 2 }, { hostGroup: farm, count: 5 }] }"],
  ["'*': { max: [{ user: '*', count: 3 }] }", 'compare: { max: [{ user: ann, count: 1 }, { group: d, count: 5 }] }'],
])("remarks on a group's limit that its members' limits keep out of reach: %s", (...lines) => {
  expect(checkPolicy(policy(...lines), features)).toMatchObject([
    { message: expect.stringContaining(' 5: the limits of its members allow 4 in total'), isRemark: true },
  ]);
});

describe('an edit of a policy whose license has changed', () => {
  const stale = 'old: { exclude: [{ group: d }] }';
  const verdicts = (before: readonly string[], after: readonly string[]) =>
    checkPolicy(policy(...after), features, { active: policy(...before) }).map(
      ({ line, isRemark }) => `${line} ${isRemark ? 'remark' : 'error'}`,
    );

  it('keeps a stale rule with a remark, also on another line', () => {
    expect(verdicts([stale], ['compare: { idle: 1h }', stale])).toEqual(['6 remark']);
  });

  it('keeps rules that contradict each other only under the new license', () => {
    const lists = ["'*'", 'compare', 'render', 'view'].map((name) => `${name}: { include: [{ user: ann }] }`);
    expect(verdicts(lists, lists)).toEqual(['5 remark']);
    expect(verdicts(lists.slice(0, 3), lists)).toEqual(['5 error']);
  });

  it('is refused for a new or changed rule of an unknown feature', () => {
    expect(verdicts([stale], [stale, 'compair: { idle: 1h }'])).toEqual(['5 remark', '6 error']);
    expect(verdicts([stale], ['old: { exclude: [{ group: e }] }'])).toEqual(['5 error']);
  });

  it("is refused if it deletes a stale rule's group, but not if it begins to ignore case", () => {
    const active = policy('old: { exclude: [{ group: d }, { user: Zoe }] }');
    const errorsOf = (edit: object) =>
      checkPolicy({ ...active, ...edit }, features, { active }).filter(({ isRemark }) => !isRemark);
    expect(errorsOf({ groups: {} })).toMatchObject([{ message: expect.stringContaining('no group "d"') }]);
    expect(errorsOf({ ignoreCase: true })).toEqual([]);
  });
});
