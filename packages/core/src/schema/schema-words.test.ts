import { expect, it } from 'vitest';
import * as z from 'zod';
import { inWords, parseBySchema, schemaProblems } from './schema-words.ts';

const digits = z.string().max(3).regex(/^\d+$/).describe('up to 3 digits');
const kinds = z.discriminatedUnion('t', [z.object({ t: z.literal('a') }), z.object({ t: z.literal('b') })]);

it.each<[string, z.ZodType, unknown]>([
  ['expected up to 3 digits', digits, 'long and wrong'],
  ['expected up to 3 digits (in quotes)', digits, 12],
  ['expected a month', z.string().regex(/^\d+$/, 'expected a month').describe('When it began.'), null],
  ['expected text of 1 to 9 characters', z.string().min(1).max(9).describe('The account.'), ''],
  ['expected text of at most 9 characters', z.url().max(9), 'https://example.com'],
  ['expected a whole number of at least 1 and at most 9', z.int().min(1).max(9), 1.5],
  ['expected a number of more than 0', z.number().positive(), '1'],
  ['expected true or false', z.boolean(), 'yes'],
  ['expected a list of at least 1 item', z.array(digits).min(1), []],
  ['expected a date such as 2026-12-31, or "never"', z.union([z.iso.date(), z.literal('never')]), true],
  ['expected true, or an object with a, b', z.union([z.literal(true), z.object({ a: digits, b: digits })]), {}],
  ['expected an object', kinds, null],
  ['t: expected one of "a", "b"', kinds, {}],
  ['["a b"]: expected as a name up to 3 digits', z.record(digits, digits), { 'a b': '1' }],
  ['[0]: unknown key "b"; expected one of a', z.array(z.strictObject({ a: digits })), [{ a: '1', b: 1 }]],
])('says: %s', (line, schema, value) => {
  expect(() => parseBySchema(schema, value)).toThrow(new Error(`The data is malformed: ${line}.`));
});

it('lists ten problems at most, with their values if they are asked for', () => {
  const { error } = z.array(digits).safeParse(Array(11).fill('x'), { ...inWords, reportInput: true });
  expect(schemaProblems(error!).slice(9)).toEqual(['[9]: expected up to 3 digits, got "x"']);
});
