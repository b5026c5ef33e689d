import { readDate } from './dates.ts';
import { type Entry, productOf } from './entries.ts';
import type { Notes } from './notes.ts';
import type { Package } from './packages.ts';
import { decimalParts } from './versions.ts';

/** Keywords that a line's signature does not cover. Distributors and administrators may add them to any copy. */
const unsignedKeywords: ReadonlySet<string> = new Set('ASSET_INFO CK DIST_INFO SORT USER_INFO VENDOR_INFO'.split(' '));
const dateKeywords: ReadonlySet<string> = new Set(['ISSUED', 'START']);

/**
 * Keeps the first copy of each line. Merged deliveries often repeat lines, and FlexNet counts a signed line once. A
 * vendor who sells the same seats twice gives each line its own `SN`.
 */
export function withoutRepeats<Line extends Entry | Package>(lines: readonly Line[], notes: Notes): readonly Line[] {
  const firsts = new Map<string, Line>();
  for (const one of lines) {
    const content = signedContentOf(one);
    const first = firsts.get(content);
    if (first === undefined) {
      firsts.set(content, one);
      continue;
    }
    const why = `This line was omitted, because it repeats ${notes.nameOf(first.line)}. FlexNet counts duplicate lines only once.`;
    notes.add(one.line, one.keyword, why);
  }
  return [...firsts.values()];
}

/** A text that is the same for all ways to write one signed line. */
function signedContentOf(line: Entry | Package): string {
  const attributes = [...line.attributes]
    .filter(([key]) => !unsignedKeywords.has(key))
    .map(([key, { value }]) => `${key}=${plainValue(key, value)}`)
    .sort();
  const seats = 'count' in line ? [line.count, line.expiresAt, line.fromVersion && decimalParts(line.fromVersion)] : [];
  return JSON.stringify([line.keyword, productOf(line), line.version && decimalParts(line.version), seats, attributes]);
}

function plainValue(key: string, value: string): string {
  const date = dateKeywords.has(key) ? readDate(value) : undefined;
  // A line may be continued anywhere within quotes, which leaves a space in the value.
  return date ?? value.replaceAll(/\s/g, '').toLowerCase();
}
