import fc from 'fast-check';
import type { PolicyDocument, PolicyRule, SelectorKind } from '../../../policy/document.ts';

// Random policies, which need not make sense: the ledger must apply whatever is in the log.

const groups = { d: ['user-0', 'user-1'], e: ['user-2'] };
const hostGroups = { farm: ['h'], rest: ['h', 'i'] };
/** The names that rules select. Groups have no `*`. */
const names: Readonly<Record<SelectorKind, readonly string[]>> = {
  user: ['user-0', 'user-1', 'user-2', '*'],
  group: ['d', 'e'],
  host: ['h', 'i', '*'],
  hostGroup: ['farm', 'rest'],
  display: [':0', ':1', '*'],
  address: ['10.1.0.0/16', '10.1.9.0/24', '192.168.0.1', '0.0.0.0/0', '*'],
  project: ['bridge', '*'],
  product: ['cad', 'cam', '*'],
};

const whomArbitrary = fc.oneof(
  ...(Object.keys(names) as SelectorKind[]).map((by) =>
    fc.constantFrom(...names[by]).map((name): Pick<PolicyRule, 'by' | 'name'> => ({ by, name })),
  ),
);

type Said = Omit<PolicyRule, 'line' | 'feature'>;

const limitArbitrary = fc.record({
  kind: fc.constantFrom('max' as const, 'max' as const, 'reserve' as const, 'priority' as const),
  whom: whomArbitrary,
  count: fc.constantFrom(1, 1, 2, 3),
});

const saidArbitrary: fc.Arbitrary<Said> = fc.oneof(
  { weight: 10, arbitrary: limitArbitrary.map(({ kind, whom, count }): Said => ({ kind, ...whom, count })) },
  // Rare, because an excluded client does nothing more.
  { weight: 1, arbitrary: whomArbitrary.map((whom): Said => ({ kind: 'exclude', ...whom })) },
  { weight: 1, arbitrary: whomArbitrary.map((whom): Said => ({ kind: 'include', ...whom })) },
  { weight: 1, arbitrary: fc.constantFrom(1000, 6000, 25_000).map((ms): Said => ({ kind: 'linger', ms })) },
  { weight: 1, arbitrary: fc.constantFrom(0, 1).map((count): Said => ({ kind: 'overdraft', count })) },
  { weight: 1, arbitrary: fc.constant<Said>({ kind: 'idle', ms: 1000 }) },
  {
    weight: 2,
    arbitrary: fc
      .record({
        longestMs: fc.constantFrom(15_000, 60_000),
        countMax: fc.constantFrom(0, 1, 2),
        keep: fc.constantFrom(0, 1),
      })
      .map((borrow): Said => ({ kind: 'borrow', borrow })),
  },
);

const ruleArbitrary = fc.record({
  feature: fc.constantFrom('a', 'b', 'c', 'h', 'h', 'l', 's', 't', 'u', 'v', 'w', '*', '*'),
  said: saidArbitrary,
});

/** Policies of up to ten rules. No two of one kind have the same subject, because it is unspecified which would win. */
const policiesOf = (rule: fc.Arbitrary<{ feature: string; said: Said }>, minLength = 0): fc.Arbitrary<PolicyDocument> =>
  fc
    .uniqueArray(rule, {
      minLength,
      maxLength: 10,
      selector: ({ feature, said: { kind, by, name } }) => `${kind} ${feature} ${by} ${name}`,
    })
    .map((rules) => ({
      groups,
      hostGroups,
      rules: rules.flatMap(({ feature, said }, at) =>
        // A reservation for `*` is not valid.
        said.kind === 'reserve' && said.name === '*' ? [] : [{ line: at + 5, feature, ...said }],
      ),
    }));

const withDirectory = (policy: PolicyDocument): PolicyDocument => ({
  ...policy,
  groups: { d: [], e: groups.e },
  directoryGroups: { d: 'Design', e: 'External' },
});

const otherSpellings: Readonly<Record<string, string>> = { 'user-0': 'user-?', 'user-1': 'user-1@site.test', i: '?*' };

const withDomainsAndPatterns = (policy: PolicyDocument): PolicyDocument => ({
  ...policy,
  patterns: true,
  domains: ['site', 'site.test'],
  groups: { ...policy.groups, e: ['*-2', 'u*2', 'LAPTOP\\*'] },
  rules: policy.rules.map((rule) => (rule.name ? { ...rule, name: otherSpellings[rule.name] ?? rule.name } : rule)),
});

const inAnySpelling = (policies: fc.Arbitrary<PolicyDocument>) =>
  fc.oneof(policies, policies.map(withDomainsAndPatterns));

/** Any rules, for any feature. */
export const policyArbitrary = inAnySpelling(
  fc.oneof(policiesOf(ruleArbitrary), policiesOf(ruleArbitrary).map(withDirectory)),
);

const contestedRuleArbitrary = fc.record({
  feature: fc.constantFrom('a', 'b', 'h', 't', '*', '*'),
  said: fc
    .tuple(
      saidArbitrary,
      fc.constantFrom<Pick<PolicyRule, 'by' | 'name'>>(
        { by: 'group', name: 'd' },
        { by: 'group', name: 'e' },
        { by: 'address', name: '*' },
      ),
    )
    .map(([said, whom]) => (said.by === undefined ? said : { ...said, ...whom })),
});

/** Many rules for a few features, whose subjects change during a session: directory groups and addresses. */
export const directoryPolicyArbitrary = inAnySpelling(policiesOf(contestedRuleArbitrary, 5).map(withDirectory));

const tightRuleArbitrary = fc.record({
  feature: fc.constantFrom('a', 'b', 't', '*', '*', '*'),
  said: fc
    .tuple(whomArbitrary, fc.constantFrom(1, 2, 2, 3))
    .map(([whom, count]): Said => ({ kind: 'max', ...whom, count })),
});

/** Mostly `max` rules, several of which apply to one checkout. */
export const tightPolicyArbitrary = policiesOf(
  fc.oneof({ weight: 5, arbitrary: tightRuleArbitrary }, { weight: 1, arbitrary: ruleArbitrary }),
  4,
).chain((policy) => fc.constantFrom(policy, policy, withDirectory(policy)));
