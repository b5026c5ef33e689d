import fc from 'fast-check';
import { expect, it } from 'vitest';
import { LedgerFixture } from '../ledger/testing/ledger-fixture.ts';
import { checkPolicy } from './check-policy.ts';
import { policyLimits } from './document.ts';
import { parsePolicy } from './parse-policy.ts';
import { matchesPattern } from './patterns.ts';

const features = [{ name: 'cad', version: '1.0', count: 9 }];

it.each([
  ['', "exclude: [{ host: 'lab*' }]", 'lab lab1 lab1 LAB2 pc'],
  ['patterns: true', "exclude: [{ host: 'lab*' }]", 'LAB2 pc'],
  ['patterns: true\nignoreCase: true', "exclude: [{ host: 'Lab?' }]", 'lab pc'],
  ['patterns: true', 'max: [{ hostGroup: labs, count: 2 }]', 'lab lab1 LAB2 pc'],
  ['patterns: true', "max: [{ host: '*', count: 1 }, { host: 'lab*', count: 3 }]", 'lab lab1 LAB2 pc'],
  ['patterns: true', "include: [{ host: 'lab*' }], max: [{ host: lab1, count: 1 }]", 'lab lab1'],
  ['patterns: true', 'include: [{ hostGroup: labs }], reserve: [{ host: lab1, count: 1 }]', 'lab lab1 lab1'],
])('with %j, %s serves %s', (head, rules, served) => {
  const text = `policy: 1\n${head}\nhostGroups: { labs: [lab, l*, la*] }\nfeatures: { cad: { ${rules} } }`;
  const [fixture, document] = [new LedgerFixture(features), parsePolicy(text)];
  expect(checkPolicy(document, features)).toEqual([]);
  fixture.run({ kind: 'policy', text, document });
  const isServed = (host: string, at: number) => fixture.client(`c${at}`, { host }).checkout('cad').kind === 'granted';
  expect(['lab', 'lab1', 'lab1', 'LAB2', 'pc'].filter(isServed).join(' ')).toBe(served);
});

it('matches as a regular expression does, without its backtracking', () => {
  const text = fc.array(fc.constantFrom('a', '𠮷', '*', '?'), { maxLength: 7 });
  const agrees = (pattern: string[], name: string[]) => {
    const source = pattern.join('').replaceAll('?', '.').replaceAll('*', '.*');
    return matchesPattern(pattern, name) === new RegExp(`^${source}$`, 'u').test(name.join(''));
  };
  fc.assert(fc.property(text, text, agrees), { seed: 1, numRuns: 1000 });
  expect(matchesPattern([...`${'*a'.repeat(60)}b`], [...'a'.repeat(250)])).toBe(false);
});

it('limits the number of patterns', () => {
  const many = Array.from({ length: policyLimits.patternsMax + 1 }, (_, at) => `u${at}*`);
  expect(() => parsePolicy(`policy: 1\npatterns: true\ngroups: { g: [${many.join()}] }`)).toThrow('different patterns');
});
