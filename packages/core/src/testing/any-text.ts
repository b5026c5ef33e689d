import fc from 'fast-check';

const surrogates = { first: 0xd800, count: 0x800 };

const characterAt = (index: number): string =>
  String.fromCodePoint(index < surrogates.first ? index : index + surrogates.count);

/** With this inverse, fast-check also generates dangerous texts, such as `__proto__`. */
function indexOf(character: unknown): number {
  const codePoint = String(character).codePointAt(0) ?? 0;
  const index = codePoint < surrogates.first ? codePoint : codePoint - surrogates.count;
  if (characterAt(index) !== character) throw new Error('expected one character');
  return index;
}

/** Any Unicode character. */
export const anyCharacter = fc.nat(0x10ffff - surrogates.count).map(characterAt, indexOf);

/**
 * Generates the same texts as `fc.string({ unit: 'binary' })`, which first spends a CPU second on a table of all
 * characters, and keeps it in memory.
 */
export const anyText = (constraints: Omit<fc.StringConstraints, 'unit'> = {}): fc.Arbitrary<string> =>
  fc.string({ ...constraints, unit: anyCharacter });
