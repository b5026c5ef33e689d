import { parsePolicy } from '@lic/core/internal/policy-text';
import { anyText } from '@lic/core/internal/testing';
import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { importOptions } from './import-options.ts';
import { readOptionsLines } from './options-lines.ts';

const names = [
  'ann',
  'bob',
  'ANN',
  'g',
  'h',
  '*',
  'ALL_USERS',
  'ALL_GROUPS',
  'a*',
  'true',
  '10.1.2.3',
  '10.1.*',
  '::1',
  '"x y"',
];
const word = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom(...names) },
  fc.constantFrom('f1', 'f2', 'f1:VERSION=2', '"f1 SN=1"', '*', '\\\n', '#', '"', '0', '1', '2', '5', '900', '4000000'),
  anyText({ maxLength: 5 }),
);
const type = fc.constantFrom('USER', 'HOST', 'DISPLAY', 'INTERNET', 'PROJECT', 'GROUP', 'HOST_GROUP', 'user', 'TEAM');
const feature = fc.constantFrom('f1', 'f2', '*', 'f1:VERSION=2', '"f2 SN=1"');
const count = fc.constantFrom('0', '1', '2', '3', '900', '7200', '99999999', 'x');
const joined = (...words: fc.Arbitrary<string>[]) => fc.tuple(...words).map((all) => all.join(' '));
const line = fc.oneof(
  joined(fc.constantFrom('INCLUDE', 'EXCLUDE', 'INCLUDE_BORROW', 'exclude_borrow'), feature, type, word),
  joined(fc.constantFrom('INCLUDEALL', 'EXCLUDEALL'), type, word),
  joined(fc.constantFrom('MAX', 'RESERVE'), count, feature, type, word),
  joined(fc.constantFrom('LINGER', 'TIMEOUT', 'BORROW_LOWWATER', 'MAX_BORROW_HOURS', 'MAX_OVERDRAFT'), feature, count),
  joined(fc.constantFrom('GROUP', 'HOST_GROUP'), fc.constantFrom('g', 'h'), word, word),
  joined(fc.constantFrom('TIMEOUTALL', 'GROUPCASEINSENSITIVE', 'NOLOG', 'NONSENSE'), word),
  fc.array(word, { maxLength: 6 }).map((words) => words.join(' ')),
);
const file = fc.array(line, { maxLength: 25 }).map((lines) => lines.join('\n'));

it('generated input: makes a policy of any options file, and accounts for each of its lines', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(file, (text) => {
      const imported = importOptions(text);
      if (imported === undefined) return;
      const { policy, notes } = imported;
      parsePolicy(policy);
      const sources = [...policy.matchAll(/ # line ([\d, ]+)$/gm)].flatMap(([, lines = '']) => lines.split(', '));
      const accounted = new Set([...sources.map(Number), ...notes.map(({ line: noted }) => noted)]);
      expect(readOptionsLines(text).filter(({ line: at }) => !accounted.has(at))).toEqual([]);
    }),
    generatedInput(process.env, 300),
  );
});

it('generated input: never throws, whatever the text', () => {
  fc.assert(
    fc.property(anyText({ maxLength: 200 }), (text) => {
      importOptions(`NOLOG IN\n${text}`);
      importOptions(text);
    }),
    generatedInput(process.env, 100),
  );
});
