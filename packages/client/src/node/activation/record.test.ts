import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseRecord, tokenCharsMax } from './record.ts';

const texts = { license: '{}', licenseId: 'A-1', keyId: 'ab', hostId: 'host:m1', licensee: 'Ann', token: 't' };
const record = { ...texts, issuedAtMs: 1, refreshAtMs: 2, urgentAtMs: 3, paidUntilMs: 5, fileEndsAtMs: 4 };
const parse = (changes: object) => parseRecord(JSON.stringify({ ...record, ...changes }));

test('a record with any value in one field is refused, or has the right types and harmless names', () => {
  const property = fc.property(
    fc.constantFrom(...Object.entries(record)),
    fc.jsonValue({ maxDepth: 1 }),
    ([name, old], value) => {
      expect(parseRecord(JSON.stringify(value))).toBeUndefined();
      const parsed = parse({ [name]: value });
      if (parsed === undefined) return;
      if (value === null) expect(['paidUntilMs', 'fileEndsAtMs']).toContain(name);
      else expect(typeof value).toBe(typeof old);
      expect(parsed.licenseId + parsed.keyId).not.toMatch(/[/\\:]/);
    },
  );
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test('unknown fields are dropped, and names and tokens have limits', () => {
  expect(parse({ directory: '/' })).toEqual(record);
  for (const [name, charsMax] of Object.entries({ licenseId: 128, keyId: 128, token: tokenCharsMax }))
    expect([0, charsMax, charsMax + 1].map((chars) => !!parse({ [name]: 'x'.repeat(chars) }))).toEqual([
      false,
      true,
      false,
    ]);
});
