import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parsePolicy } from '../policy/parse-policy.ts';
import { anyText } from '../testing/any-text.ts';
import { parseLicense, parseTerms } from './parse-license.ts';
import { sampleLicense, sampleTerms } from './sample-license.test.data.ts';

const license = await sampleLicense();
const policy = `policy: 1
groups:
  design: [ann, bob]
features:
  compare:
    reserve: [{ group: design, count: 2 }]
    max: [{ user: '*', count: 2 }]
    exclude: [{ address: 10.1.0.0/16 }]
    borrow: { longest: 7d, countMax: 2 }
`;

/** A text with a few parts cut out, repeated or replaced: most of it is still what the parser expects. */
const edited = (text: string): fc.Arbitrary<string> => {
  const piece = fc.oneof(
    anyText({ maxLength: 5 }),
    fc.constantFrom('{', '[', ']', '"', ':', '&a ', '*a', '!!x ', '- ', '\n', '\t', '-1', '1e999', '__proto__', '<<: '),
  );
  const edit = fc.record({ at: fc.nat(text.length), removed: fc.nat(12), added: piece });
  return fc
    .array(edit, { minLength: 1, maxLength: 4 })
    .map((edits) =>
      edits.reduce((now, { at, removed, added }) => now.slice(0, at) + added + now.slice(at + removed), text),
    );
};

/** The code of the error that `parse` throws; undefined if it accepts the text. */
const codeOf = (parse: () => unknown): unknown => {
  try {
    parse();
    return undefined;
  } catch (error) {
    return (error as { code?: unknown }).code ?? error;
  }
};

describe('generated input', () => {
  it.each([
    ['a license', license, parseLicense, 'LICENSE_INVALID'],
    ['terms', JSON.stringify(sampleTerms()), parseTerms, 'LICENSE_INVALID'],
    ['a policy', policy, parsePolicy, 'POLICY_INVALID'],
  ] as const)('is %s, or refused with its code', { tags: 'slow' }, (_, sample, parse, code) => {
    expect(codeOf(() => parse(sample))).toBeUndefined();
    const texts = fc.oneof(edited(sample), anyText({ maxLength: 200 }), fc.json());
    fc.assert(
      fc.property(texts, (text) => {
        expect([undefined, code]).toContain(codeOf(() => parse(text)));
      }),
      generatedInput(process.env, 300),
    );
  });
});
