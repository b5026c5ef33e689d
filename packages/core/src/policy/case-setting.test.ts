import { expect, it } from 'vitest';
import { keepsCase } from './case-setting.ts';
import { parsePolicy } from './parse-policy.ts';

it.each([
  'policy: 1\nignoreCase: false',
  'ignoreCase: False # two Unix accounts\r\npolicy: 1\r\n',
  '\ufeffignoreCase: FALSE\npolicy: 1\n',
  'policy: 1\n"ignoreCase" : false\n',
  "policy: 1\n'ignoreCase':\n  # why\n  false\n",
  '{ policy: 1, ignoreCase: false}',
  '{"policy":1,"ignoreCase":false,"groups":{}}',
  'policy: 1\n? ignoreCase\n: !!bool &off false\n',
  '%YAML 1.1\n---\npolicy: 1\nignoreCase: no\n',
  "policy: 1\ngroups: { a: [o'brien, 'x # y', \"\\\"\"] } # it's\nignoreCase: false\nhostGroups: { b: ['c'] }",
  '{ policy: 1, groups: { a: ["x # y"] }, ignoreCase: false }',
])('finds `ignoreCase: false` in %j', (text) => {
  expect(parsePolicy(text).ignoreCase).toBeUndefined();
  expect(keepsCase(text)).toBe(true);
});

it.each([
  'policy: 1\n',
  'policy: 1\nignoreCase: true # not ignoreCase: false\n',
  'policy: 1\n# ignoreCase: false\n',
  '#ignoreCase: false\npolicy: 1\n',
  'policy: 1\ngroups: { ignoreCase: [no] }\n',
  'policy: 1\ngroups:\n  ignoreCase:\n  no: [ann]\n',
  "policy: 1\ngroups:\n  a:\n    - \"x, ignoreCase: false }\"\n    - 'it''s ignoreCase: false '\n",
])('does not find it in %j', (text) => {
  parsePolicy(text);
  expect(keepsCase(text)).toBe(false);
});
