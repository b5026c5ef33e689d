import { expect, it } from 'vitest';
import { nameWarningsMax } from './name-warnings.ts';
import { reviewPolicy } from './parse-policy.ts';

const warningsOf = (subject: string, members = 'omar') =>
  reviewPolicy(`policy: 1\ngroups: { guests: [${members}] }\nfeatures:\n  cad: { exclude: [{ ${subject} }] }`).warnings;
const at = (line: number, text: string) => ({ line, message: expect.stringContaining(text) });

it.each([
  ['“tilda”', 'quotation marks'],
  ['‚tilda‘', 'quotation marks'],
  ['tilda; omar; wen', 'not a list'],
  ['"tilda,omar"', 'not a list'],
  ['tilda omar', 'with a space'],
  ['"tilda "', 'ends with a space'],
  ['"WERK\\tilda"', '"WERK<U+0009>ilda" contains a control character'],
  ['"WERK\\Lena"', 'control character'],
  ['WERK\\\\tilda', 'two consecutive backslashes'],
  ['WERK/tilda', 'punctuation'],
  ['til\u200bda', 'invisible'],
  ['tild\u0430', 'Cyrillic'],
  ['jo\u0308rg', 'accent'],
  ['jÃ¶rg', 'incorrectly encoded'],
  ['ann–lee', 'dash'],
  ['guest*', 'patterns: true'],
  ['"guest[1-9]"', 'ranges'],
])('warns about the user %s, in a group and in a rule', (name, why) => {
  expect(warningsOf(`user: ${name}`, name)).toEqual([at(2, why), at(4, why)]);
});

it.each([
  ['host: "lab*"', 'patterns: true'],
  ['host: 10.1.2.3', 'is an address'],
  ['project: “bridge”', 'quotation marks'],
  ['user: guests', 'write "group: guests"'],
])('warns about %s', (subject, why) => {
  expect(warningsOf(subject)).toEqual([at(4, why)]);
});

it('accepts the names that people have', () => {
  const members = `o'brien, 'Ann Lee', WERK\\tilda, a.b-c_d@example.com, jörg, JOÃO, иван, 山田, pc1$, 007, guests`;
  for (const subject of ["user: '*'", "display: 'pc:0.0'", 'project: New bridge', 'address: 10.0.0.0/8'])
    expect(warningsOf(subject, members)).toEqual([]);
});

it('says how to write a name that YAML refuses', () => {
  expect(() => warningsOf('user: "WERK\\omar"')).toThrow(/line 4: .*single quotes/);
  expect(() => warningsOf('host: *-lab')).toThrow(/line 4: .*in quotes/);
});

it('counts the warnings beyond its limit', () => {
  const members = Array.from({ length: nameWarningsMax + 7 }, (_, index) => `u${index};`);
  expect(warningsOf('user: ann', members.join()).slice(nameWarningsMax)).toEqual([at(2, 'and 7 more')]);
});
