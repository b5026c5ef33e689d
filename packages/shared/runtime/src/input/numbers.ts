/** Explains why a number is ambiguous, if it is: `12.500` is 12500 in much of the world, and 12.5 in the rest. */
export function doubtAboutNumber(text: string): string | undefined {
  const [written, whole, rest] = /^([+-]?[1-9]\d{0,2})[.,](\d{3})$/.exec(text.trim()) ?? [];
  if (rest === undefined) return undefined;
  const fraction = rest.endsWith('0') ? Number(`${whole}.${rest}`) : `${whole}.${rest}0`;
  return `${written} may mean ${whole}${rest} or ${fraction}: use one of these forms`;
}

/**
 * Reads a number that a person wrote. Returns `NaN` for other text, and for one with two readings, such as `3.600`.
 * `1.125` counts as a fraction, since programs print seconds that way. They don't pad it with zeros.
 */
export function readNumber(text: string): number {
  const written = text.trim();
  const isUnclear = written.endsWith('0') && doubtAboutNumber(written) !== undefined;
  return written === '' || isUnclear ? Number.NaN : Number(written);
}
