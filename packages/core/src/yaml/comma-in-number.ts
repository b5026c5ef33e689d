import type { Scalar } from 'yaml';

/** What is wrong with the value of a key in `text`, if a comma has cut it: `{ count: 5,000 }` has 5 and a key `000`. */
export function commaInNumber({ source, range }: Scalar, text: string): string | undefined {
  const moreDigits = /(?:,\d[\d.]*)+(?=\s*[,}])/y;
  moreDigits.lastIndex = range?.[1] ?? 0;
  const [rest] = moreDigits.exec(text) ?? [];
  return (
    rest &&
    `the comma ends the number ${source}${rest}: omit thousands separators, and use a period as the decimal point`
  );
}
