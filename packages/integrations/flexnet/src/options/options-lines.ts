import { withLineFeeds } from '@lic/runtime/internal/text';
import { splitAtLostBreaks } from './lost-breaks.ts';

/** A line of an options file with its continuations. */
export interface OptionsLine {
  /** Its first line, from 1. */
  readonly line: number;
  /** Without quotes. */
  readonly words: readonly string[];
  readonly isQuoteOpen: boolean;
  /** It began within the line before it, and has that line's number. */
  readonly isBreakLost: boolean;
}

/**
 * Reads the lines, without comments and empty ones, and joins those that end with a backslash. Carriage returns may be
 * doubled.
 */
export function readOptionsLines(text: string): readonly OptionsLine[] {
  const lines: OptionsLine[] = [];
  let open: { line: number; parts: string[] } | undefined;
  const close = () => {
    if (open !== undefined) for (const line of splitWords(open.line, open.parts.join(' '))) lines.push(line);
    open = undefined;
  };
  for (const [at, raw] of withLineFeeds(text).split('\n').entries()) {
    const written = withStraightQuotes(raw.replaceAll(/[\u00a0\u202f]/g, ' ').trim());
    const isContinued = written.endsWith('\\');
    const content = withoutComment(isContinued ? written.slice(0, -1) : written);
    // A comment is never continued.
    if (open === undefined && content.trim() === '') continue;
    open ??= { line: at + 1, parts: [] };
    open.parts.push(content);
    if (!isContinued) close();
  }
  close();
  return lines;
}

/** Word processors replace quotes by “ and ”. Beside straight quotes they are ordinary characters. */
function withStraightQuotes(text: string): string {
  return text.includes('"') ? text : text.replaceAll(/[“”„‟]/g, '"');
}

function withoutComment(text: string): string {
  let isQuoted = false;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '"') isQuoted = !isQuoted;
    else if (text[at] === '#' && !isQuoted && text.slice(Math.max(0, at - 1), at).trim() === '')
      return text.slice(0, at);
  }
  return text;
}

function splitWords(line: number, text: string): readonly OptionsLine[] {
  // A closing quote ends a word, also without a space, unless a condition follows: "cad":VERSION=2.0
  const words = [...text.matchAll(/[^\s"]*"[^"]*"(?::[^\s"]*)?|[^\s"]+/g)]
    .filter(([word]) => word !== '\\')
    .map(([word]) => word.replaceAll('"', ''));
  const isQuoteOpen = text.split('"').length % 2 === 0;
  if (isQuoteOpen) return [{ line, words, isQuoteOpen, isBreakLost: false }];
  return words.length === 0
    ? []
    : splitAtLostBreaks(words).map((own, at) => ({ line, words: own, isQuoteOpen, isBreakLost: at > 0 }));
}
