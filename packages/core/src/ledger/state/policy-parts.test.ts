import { expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

function withParts(...pieces: readonly string[]) {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const replies = pieces.map((data, part) => fixture.reply({ kind: 'policyPart', revision: 'first', part, data }).kind);
  return { replies, hash: fixture.ledger.hash() };
}

it('stores parts up to the size of the largest policy', () => {
  lowerLimits({ policyBytesMax: 6 });
  expect(withParts('abc', 'def', 'g').replies).toEqual(['ok', 'ok', 'rejected']);
});

it('has every stored part in the state hash', () => {
  const hashes = [withParts('a', 'b'), withParts('x', 'b'), withParts('a', 'x')].map(({ hash }) => hash);
  expect(new Set(hashes).size).toBe(3);
});
