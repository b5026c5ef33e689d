/**
 * A text field lays out all its lines after each key, so it gets a long text in parts. A part ends with the line that
 * reaches this length.
 */
export const partChars = 50_000;

/** Some whole lines of a text, without the line break after the last one. */
export interface TextPart {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** The part that begins with the line of this offset. A text of up to two parts' length is not split. */
export function partAt(text: string, offset: number): TextPart {
  if (text.length <= 2 * partChars) return { text, start: 0, end: text.length };
  const within = Math.min(offset, text.length - 1);
  const start = within <= 0 ? 0 : text.lastIndexOf('\n', within - 1) + 1;
  const lineEnd = text.indexOf('\n', start + partChars);
  const isLast = lineEnd < 0 || lineEnd === text.length - 1;
  return { text, start, end: isLast ? text.length : lineEnd };
}

/** The previous part. It reaches at least to this one, although it begins with a whole line. */
export function partBefore({ text, start }: TextPart): TextPart {
  const earlier = partAt(text, start - partChars);
  return { ...earlier, end: Math.max(earlier.end, start - 1) };
}

export const shownText = ({ text, start, end }: TextPart): string => text.slice(start, end);

/** Replaces the lines of a part. It keeps its bounds, so that the cursor stays, unless a paste has made it too long. */
export function withTyped({ text, start, end }: TextPart, typed: string): TextPart {
  const changed = text.slice(0, start) + typed + text.slice(end);
  const isLongPaste = typed.length - (end - start) > partChars;
  return isLongPaste ? partAt(changed, start) : { text: changed, start, end: start + typed.length };
}

/** The number of the line that has this offset, from 1. */
export function lineAt(text: string, offset: number): number {
  let line = 1;
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) line++;
  return line;
}

/** The offsets of a stretch of text. */
export interface Match {
  readonly start: number;
  readonly end: number;
}

/** The part that has a match, and the lines before it if they are not too long. */
export function partAround(text: string, { start, end }: Match): TextPart {
  const withEarlierLines = partAt(text, start - partChars / 2);
  return withEarlierLines.end >= end ? withEarlierLines : partAt(text, start);
}

/** Finds the line with this number, or else the next occurrence of these characters in any case, wrapping around. */
export function findIn(text: string, wanted: string, from: number): Match | undefined {
  if (/^[1-9]\d*$/.test(wanted)) return lineNumbered(text, Number(wanted));
  const pattern = new RegExp(wanted.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'), 'gi');
  pattern.lastIndex = from;
  // A search that fails resets the pattern to the start.
  const found = pattern.exec(text) ?? pattern.exec(text);
  return found === null ? undefined : { start: found.index, end: found.index + found[0].length };
}

function lineNumbered(text: string, number: number): Match | undefined {
  let start = 0;
  for (let line = 1; line < number; line++) {
    start = text.indexOf('\n', start) + 1;
    if (start === 0) return undefined;
  }
  const end = text.indexOf('\n', start);
  return { start, end: end < 0 ? text.length : end };
}
