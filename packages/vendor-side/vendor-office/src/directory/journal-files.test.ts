import { anyText } from '@lic/core/internal/testing';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readEntries, withLines } from './journal-files.ts';
import { layoutLine } from './layout.ts';

const fields = { type: 'revocation', at: '2026-01-11T09:00:00Z', customer: 'acme', licenses: [], keys: [] };
const anyEntry = anyText().map((reason) => ({ ...fields, reason }));
const anySeparator = fc.constantFrom('\n', '\r\n', '\n\n', `\r\n${layoutLine}\r\n`);

it('reads what was appended to a journal with any line ends, and refuses a cut line', () => {
  fc.assert(
    fc.property(fc.array(anyEntry), anySeparator, anyEntry, fc.nat(50), (entries, separator, added, cut) => {
      const text = `\uFEFF${entries.map((entry) => JSON.stringify(entry)).join(separator)}`;
      const journal = withLines(Buffer.from(text), [JSON.stringify(added)]);
      expect(readEntries('path', journal)).toEqual([...entries, added]);
      expect(() => readEntries('path', journal.subarray(0, -2 - cut))).toThrow(`Line ${text.split('\n').length + 1} `);
    }),
    { seed: 1 },
  );
});
