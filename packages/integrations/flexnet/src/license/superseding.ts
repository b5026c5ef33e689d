import { groupBy } from '../conversion/group-by.ts';
import { type Entry, productOf } from './entries.ts';
import type { Notes } from './notes.ts';
import type { Package } from './packages.ts';

/** Leaves out superseded lines. */
export function withoutSuperseded<Line extends Entry | Package>(lines: readonly Line[], notes: Notes): readonly Line[] {
  const newest = newestReplacements(lines, notes);
  const signed = replacedBySign(lines, notes);
  return lines.filter((line) => {
    const { dated, undated } = newest.get(productOf(line)) ?? {};
    const isOlder = dated !== undefined && (line.issuedAt ?? '') < dated.issuedAt!;
    const isBefore = undated !== undefined && line.line < undated.line && !line.attributes.has('SUPERSEDE');
    const by = isOlder ? dated : isBefore ? undated : signed.get(line);
    if (by !== undefined)
      notes.add(
        line.line,
        line.keyword,
        `${line.name} in this line was omitted: ${notes.nameOf(by.line)} supersedes it.`,
      );
    return by === undefined;
  });
}

/** Lines that supersede others of a product. Only the newest dated line and the last undated line matter. */
interface Replacements<Line> {
  /** Supersedes lines issued before it. */
  dated?: Line;
  /** Has no date, so it supersedes the lines before it. */
  undated?: Line;
}

/** SUPERSEDE replaces the names in its list, by default its own. */
function newestReplacements<Line extends Entry | Package>(lines: readonly Line[], notes: Notes) {
  const newest = new Map<string, Replacements<Line>>();
  for (const by of lines) {
    const list = by.attributes.get('SUPERSEDE');
    if (list === undefined) continue;
    const { issuedAt, vendor } = by;
    if (issuedAt === undefined) {
      const why = 'This line has no ISSUED or START date, so it is assumed to supersede the preceding lines.';
      notes.add(list.line, 'SUPERSEDE', why);
    }
    for (const name of list.value === '' ? [by.name] : list.value.split(/[\s,]+/)) {
      const product = productOf({ vendor, name });
      const found = newest.get(product) ?? {};
      newest.set(product, found);
      if (issuedAt === undefined) found.undated = by;
      else if (found.dated === undefined || found.dated.issuedAt! < issuedAt) found.dated = by;
    }
  }
  return newest;
}

/** SUPERSEDE_SIGN={"feature:signature" …} replaces exactly these lines. */
function replacedBySign<Line extends Entry | Package>(lines: readonly Line[], notes: Notes): ReadonlyMap<Line, Line> {
  const replaced = new Map<Line, Line>();
  const replacing = lines.filter(({ attributes }) => attributes.has('SUPERSEDE_SIGN'));
  if (replacing.length === 0) return replaced;
  const products = new Map([...groupBy(lines, productOf)].map(([product, own]) => [product, signaturesOf(own)]));
  for (const by of replacing) {
    const list = by.attributes.get('SUPERSEDE_SIGN')!;
    const signs = [...list.value.matchAll(/([^\s"“”„{}:]{1,64}):\s*([0-9A-F ]+)/gi)];
    if (signs.length === 0)
      notes.add(
        list.line,
        'SUPERSEDE_SIGN',
        'No lines were superseded, because the value is not in the format feature:signature.',
      );
    for (const [, name = '', sign = ''] of signs) {
      const own = products.get(productOf({ vendor: by.vendor, name })) ?? [];
      const found = beginningWith(own, digitsOf(sign)).filter((line) => line !== by);
      if (found.length === 0)
        notes.add(
          list.line,
          'SUPERSEDE_SIGN',
          `The signature listed for ${name} does not match the signature of any other converted line.`,
        );
      for (const line of found) if (!replaced.has(line)) replaced.set(line, by);
    }
  }
  return replaced;
}

type Signature<Line> = readonly [digits: string, line: Line];

/** Sorted by signature. */
function signaturesOf<Line extends Entry | Package>(lines: readonly Line[]): readonly Signature<Line>[] {
  return lines
    .flatMap((line) =>
      ['SIGN', 'SIGN2', 'LICENSE_KEY'].flatMap((key): readonly Signature<Line>[] => {
        const sign = line.attributes.get(key);
        return sign === undefined ? [] : [[digitsOf(sign.value), line]];
      }),
    )
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

/** Finds lines by the beginning of a signature, since often only its first digits are given. */
function beginningWith<Line>(signatures: readonly Signature<Line>[], digits: string): readonly Line[] {
  if (digits === '') return [];
  let [first, end] = [0, signatures.length];
  while (first < end) {
    const middle = (first + end) >> 1;
    if (signatures[middle]![0] < digits) first = middle + 1;
    else end = middle;
  }
  while (signatures[end]?.[0].startsWith(digits)) end += 1;
  return signatures.slice(first, end).map(([, line]) => line);
}

function digitsOf(sign: string): string {
  return sign.replaceAll(/\s/g, '').toUpperCase();
}
