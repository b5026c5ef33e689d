import { versionSchema } from '@lic/core/internal';

/** Whether a lic license can have this version. */
export function isVersion(text: string): boolean {
  return versionSchema.safeParse(text).success;
}

/** FlexNet compares versions as decimal numbers: 1.5 is newer than 1.25. Negative if `a` is older. */
export function compareDecimal(a: string, b: string): number {
  const [wholeA, fractionA] = decimalParts(a);
  const [wholeB, fractionB] = decimalParts(b);
  if (wholeA !== wholeB) return wholeA - wholeB;
  return fractionA === fractionB ? 0 : fractionA < fractionB ? -1 : 1;
}

/** Whether the decimal order and the order by numbers agree for this version. */
export function isPlainVersion(version: string): boolean {
  return /^(?:0*|\d)$/.test(version.split('.')[1] ?? '');
}

/** The whole number and the decimals without trailing zeros, which are the same for `1.5` and `1.500`. */
export function decimalParts(version: string): readonly [number, string] {
  const [whole = '', ...fraction] = version.split('.');
  return [Number(whole), fraction.join('.').replace(/0+$/, '')];
}
