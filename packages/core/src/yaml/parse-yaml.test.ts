import { expect, it } from 'vitest';
import { parseJson } from '../json/parse-json.ts';
import { licenseLimits } from '../license/license.ts';
import { parseTerms } from '../license/parse-license.ts';
import { parsePolicy, reviewPolicy } from '../policy/parse-policy.ts';
import { aliasValuesMax } from './expand-aliases.ts';
import { parseYaml } from './parse-yaml.ts';

it.each(['5.000', '[12.500]', '&shared 5.000', '{ count: 5,000 }', '{ count: 1,000,000, b: 1 }'])(
  'refuses %s with its line',
  (value) => {
    expect(() => parseYaml(`# 1.000\na: ${value}`)).toThrow(
      expect.objectContaining({ code: 'NUMBER_AMBIGUOUS', details: { line: 2 } }),
    );
  },
);

it('keeps numbers with one meaning, texts and lists', () => {
  expect(parseYaml('[5.0, 0.500, "5.000", [1,300], { a: 1,2d: 3 }]')).toEqual([
    5,
    0.5,
    '5.000',
    [1, 300],
    { a: 1, '2d': 3 },
  ]);
});

it('refuses 5.000 in terms in JSON too, but not in JSON that may be signed', () => {
  const text = '{\r\r\n"count": 5.000 }';
  expect(() => parseTerms(text)).toThrow(/line 2.*thousands separator/s);
  expect(parseJson(text, licenseLimits)).toEqual({ count: 5 });
});

const priced = (price: string) => `prices: { currency: EUR, features: { cad: { ${price} } } }`;

it.each([
  [priced('perYear: 5.000'), '5000 or 5'],
  [priced('perYear: 12.500'), '12500 or 12.5'],
  [priced('perYear: 4.995'), '4995 or 4.9950'],
  ['features: { cad: { max: [{ user: ann, count: 1.000 }] } }', 'It is read as 1.'],
  ['features: { 0815: { overdraft: 1 } }', 'the number 815'],
])('warns about the policy %s, which keeps its meaning', (line, why) => {
  const text = `policy: 1\n${line}`;
  expect(reviewPolicy(text)).toMatchObject({
    document: parsePolicy(text),
    warnings: [{ line: 2, message: expect.stringContaining(why) }],
  });
});

it('accepts a small price, explains a decimal comma, and limits its warnings', () => {
  expect(reviewPolicy(`policy: 1\n${priced('perUnit: 0.125')}`).warnings).toEqual([]);
  expect(() => parsePolicy(`policy: 1\n${priced('perYear: 4.800,50')}`)).toThrow('the comma ends the number 4.800,50');
  const features = Array.from({ length: 101 }, (_, at) => `f${at}: { overdraft: 1.000 }`);
  expect(reviewPolicy(`policy: 1\nfeatures: { ${features.join()} }`).warnings).toHaveLength(100);
});

it('merges the keys of an alias', () => {
  expect(parseYaml('a: &base { x: 1 }\nb: { <<: *base, y: 2 }')).toMatchObject({ b: { x: 1, y: 2 } });
});

const linesOf = (length: number, lineAt: (at: number) => string): string =>
  Array.from({ length }, (_, at) => `${lineAt(at)}\n`).join('');

it.each(['*base', '{ <<: *base }'])('reads an anchor that hundreds of values use as %s', (use) => {
  const read = parseYaml(`base: &base { seats: [1] }\n${linesOf(300, (at) => `p${at}: ${use}`)}`);
  expect(read).toMatchObject({ p0: { seats: [1] }, p299: { seats: [1] } });
});

it('takes the latest anchor of a name', () => {
  expect(parseYaml('[&a 1, *a, &a [&a 2, *a], *a, { *a : x }]')).toEqual([1, 1, [2, 2], 2, { 2: 'x' }]);
});

it.each([
  ['lists', (aliases: string) => `[${aliases}]`],
  ['merges', (aliases: string) => `{ <<: [${aliases}] }`],
])('refuses an alias bomb of %s', (_, wrap) => {
  const levels = linesOf(30, (at) => `l${at + 1}: &l${at + 1} ${wrap(Array(9).fill(`*l${at}`).join(', '))}`);
  expect(() => parseYaml(`l0: &l0 { a: 1 }\n${levels}`)).toThrow(`expand to more than ${aliasValuesMax} values`);
});

it('counts a long text by its length', () => {
  const text = `a: &a ${'x'.repeat(100_000)}\nb: [${Array(1000).fill('*a').join()}]`;
  expect(() => parseYaml(text)).toThrow('line 2: The aliases expand to more than');
});

it.each([
  ['a: 1\nb: *c', 'line 2: An alias has no anchor'],
  ['a: 1\nb: &b [*b]', 'line 2: An alias is inside its own anchor'],
  ['a:\n  b: 1\n  b: 2\na: 3\nc: "', 'line 3: Map keys must be unique. See column 3 of "  b: 2".'],
])('reports the first flaw of %j', (text, message) => {
  expect(() => parseYaml(text)).toThrow(
    expect.objectContaining({ code: 'YAML_INVALID', message: expect.stringContaining(message) }),
  );
});
