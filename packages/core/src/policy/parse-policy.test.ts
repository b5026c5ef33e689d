import { describe, expect, it } from 'vitest';
import { readAddress, readRange } from './addresses.ts';
import { policyLimits } from './document.ts';
import { issueLimits } from './issues.ts';
import { isPolicyInvalid, parsePolicy } from './parse-policy.ts';

function wrongLines(text: string): readonly string[] {
  try {
    return parsePolicy(text).rules.map(({ line }) => `${line} is fine`);
  } catch (error) {
    if (!isPolicyInvalid(error)) throw error;
    return (error.details.issues as { line: number; message: string }[]).map(
      ({ line, message }) => `${line} ${message}`,
    );
  }
}
const rules = (...lines: readonly string[]) =>
  ['policy: 1', 'features:', '  compare:', ...lines.map((line) => `    ${line}`)].join('\n');

describe('a policy file', () => {
  it('lists the first of thousands of errors, and counts the others', () => {
    const lines = wrongLines('a: 1\n'.repeat(3_001));
    expect(lines).toHaveLength(issueLimits.listedMax);
    expect(lines[0]).toBe('2 invalid YAML: Map keys must be unique. See column 1 of "a: 1".');
    expect(lines.at(-1)).toBe('1001 and 2001 more after this point.');
  });

  it('shortens an error that quotes a long key', () => {
    const [line] = wrongLines(`{ policy: 1, ${'k'.repeat(5_000)}: 1 }`);
    expect(line).toMatch(/^1 unknown key "k+…k+"\. Valid keys/);
    expect(line).toHaveLength('1 '.length + issueLimits.messageCharsMax);
  });

  it.each([
    ['no format', 'features: {}', '1 the format version is missing'],
    ['invalid YAML', 'policy: 1\nfeatures: [', '2 invalid YAML'],
    ['a key twice', 'policy: 1\npolicy: 1', '2 invalid YAML'],
    ['a key twice in a rule', rules('exclude: [{ user: a, "user": b }]'), '4 invalid YAML: Map keys must be unique'],
    ['endless nesting', `${'- '.repeat(20_000)}a\nb`, '1 invalid YAML: its lists or maps are nested too deeply'],
    ['an unknown key', 'policy: 1\nfeature: {}', '2 unknown key "feature"'],
    ['an unknown kind', rules('maximum: []'), '4 unknown rule type "maximum"'],
    ['an unknown selector', rules('max: [{ usr: ann, count: 1 }]'), '4 unknown key "usr" in "max"'],
    ['nobody', rules('exclude:', '  - {}'), '5 a rule needs exactly one of'],
    ['two at once', rules('exclude: [{ user: ann, host: h }]'), '4 a rule needs exactly one of'],
    ['no count', rules('max: [{ user: ann }]'), '4 "max" needs a "count"'],
    ['a count of 0', rules('max: [{ user: ann, count: 0 }]'), '4 expected a whole number from 1'],
    [
      'half a range',
      rules('exclude: [{ address: 10.1.2.0/16 }]'),
      '4 "10.1.2.0/16" is not an IP address or a CIDR range',
    ],
    ['each one with a reservation', rules("reserve: [{ user: '*', count: 1 }]"), '4 "*" means "each one individually"'],
    ['no unit', rules('idle: 30'), '4 "30" is not a duration'],
    ['a group that is no list', 'policy: 1\ngroups:\n  d: ann', '3 expected a list of the members'],
    ['a directory group without a name', 'policy: 1\ngroups:\n  d: { members: [a] }', '3 expected the name of one'],
    ['an unquoted DN', 'policy: 1\ngroups:\n  d: { directory: cn=d,dc=x }', '3 put the distinguished name in quotes'],
    ['hosts from the directory', 'policy: 1\nhostGroups:\n  d: { directory: d }', '3 expected a list of the members'],
    ['a group with somebody twice', 'policy: 1\ngroups:\n  d: [ann,\n    ann]', '4 "ann" is in the group "d" twice'],
    ['a group of no name', "policy: 1\ngroups:\n  '': [ann]", '3 expected a name of 1 to 128 characters for a group'],
    ['half a character', rules('exclude: [{ user: "\\uD800" }]'), '4 expected a name'],
    ['a feature without a rule', 'policy: 1\nfeatures:\n  compair: {}', '3 expected rules for the feature "compair"'],
  ])('with %s is refused, naming the line', (_, text, expected) => {
    const found = wrongLines(text);
    expect(found).toEqual(expect.arrayContaining([expect.stringContaining(expected)]));
    expect(found).toHaveLength(1);
  });

  it('is limited in size', () => {
    expect(wrongLines(`policy: 1\n#${'x'.repeat(policyLimits.charsMax)}`)).toHaveLength(1);
  });

  it('reads an all-digit name as written, and refuses other non-string names', () => {
    expect(parsePolicy(rules('exclude: [{ user: 007 }]')).rules[0]).toMatchObject({ name: '007' });
    expect(wrongLines(rules('exclude: [{ user: true }]'))).toEqual([expect.stringContaining('4 expected a name')]);
  });

  it('gives each rule with its line', () => {
    expect(parsePolicy(rules('max:', "  - { user: '*', count: 2 }", 'idle: 30m')).rules).toEqual([
      { line: 5, feature: 'compare', kind: 'max', by: 'user', name: '*', count: 2 },
      { line: 6, feature: 'compare', kind: 'idle', ms: 1_800_000 },
    ]);
  });
});

describe('addresses', () => {
  it('are equal in any notation', () => {
    expect(readAddress('::ffff:10.1.2.3')).toBe(readAddress('10.1.2.3'));
    expect(readAddress('2001:db8:0:0:0:0:0:1')).toBe(readAddress('2001:DB8::1'));
    expect(readAddress('fe80::1%eth0')).toBe(readAddress('fe80::1'));
    expect(readRange('10.1.2.3')).toEqual(readRange('10.1.2.3/32'));
  });

  it.each([
    '',
    '10.1.2',
    '10.1.2.256',
    '10.01.2.3',
    '1::2::3',
    '1:2:3:4:5:6:7:8:9',
    'host',
    '10.0.0.0/33',
    '10.0.0.0/8/8',
  ])('%s is invalid', (text) => {
    expect(readRange(text)).toBeUndefined();
  });
});
