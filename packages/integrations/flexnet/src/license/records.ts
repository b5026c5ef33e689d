import { withLineFeeds } from '@lic/runtime/internal/text';
import { lineKeywords, wordsMin } from './keywords.ts';
import { splitAtLostBreaks } from './lost-breaks.ts';
import type { Notes } from './notes.ts';
import { type Word, WordReader } from './words.ts';

/** A line with its continuations. */
export interface FlexnetRecord {
  /** Its first line in the file, from 1. */
  readonly line: number;
  /** Its first word, in upper case if it is a keyword. */
  readonly keyword: string;
  /** Whether the keyword is in upper case in the file. Prose may begin with `Feature`. */
  readonly isExact: boolean;
  /** The other words. */
  readonly words: readonly Word[];
  /** A quote or brace is not closed. */
  readonly isOpen: boolean;
}

const anyKeyword = [...lineKeywords].join('|');
const beginsExact = new RegExp(`^\\s*(?:${anyKeyword})(?=\\s|$)`);
const beginsAny = new RegExp(`^\\s*(?:${anyKeyword})(?=\\s|$)`, 'i');
/** Keywords that occur only within a licensing line. */
const beginsAttribute =
  /^\s*(?:[A-Za-z][A-Za-z0-9_]*=|(?:SUPERSEDE|TS_OK|FLOAT_OK|HOST_BASED|USER_BASED|BORROW|CAPACITY)(?=\s|$))/;

/** The beginning of a line that licenses a feature, or defines a package. */
const licensingText = /(?:(?:FEATURE|INCREMENT|UPGRADE)\s+\S+\s+\S+\s+\d|PACKAGE\s+\S+\s+\S+\s+(?:\d|COMPONENTS=))/;

/**
 * Reads lines without comments, joins continued ones and splits them into words. A line continues after a backslash, an
 * open quote or brace, while it is incomplete, and if the next one is indented or begins with an attribute. Empty lines
 * in between are ignored, since mail programs add them. `notes` gets the places where a line break is missing.
 *
 * @param linesBefore The lines of earlier files, after which the numbering continues.
 */
export function* readRecords(text: string, notes: Notes, linesBefore = 0): Generator<FlexnetRecord> {
  let reader = new WordReader();
  /** Whether an empty line or a comment followed the record, and no backslash or open quote continued it. */
  let isSeparated = false;
  let isContinued = false;
  let line = linesBefore;
  for (const raw of linesOf(withLineFeeds(text))) {
    line += 1;
    const content = raw.trim();
    const isComment = content.startsWith('#') && !reader.isInQuotes;
    let comment = isComment ? content : '';
    if (content === '' || isComment) isSeparated ||= !isContinued && !reader.isOpen;
    else {
      if (!continuesRecord(reader, raw, { isContinued, isSeparated })) {
        yield* recordsOf(reader, notes);
        reader = new WordReader();
      }
      isSeparated = false;
      isContinued = content.endsWith('\\');
      comment = reader.take(line, isContinued ? content.slice(0, -1) : content);
    }
    const disabledAt = comment.search(licensingText);
    if (disabledAt === -1) continue;
    if (/\w/.test(comment.slice(0, disabledAt)))
      notes.add(
        line,
        '#',
        'This comment appears to contain a license line, which was not converted. To convert that line, add a line break in front of it.',
      );
    // The lines that continue a disabled line must not become part of the line before it.
    yield* recordsOf(reader, notes);
    reader = new WordReader();
    isContinued = false;
  }
  yield* recordsOf(reader, notes);
}

function continuesRecord(
  reader: WordReader,
  next: string,
  how: { isContinued: boolean; isSeparated: boolean },
): boolean {
  // A keyword in upper case always begins a record. If a backslash or an open quote came before it, that was a mistake.
  if (beginsExact.test(next)) return false;
  if (how.isContinued || reader.isOpen) return true;
  const [first, ...others] = reader.words;
  const least = wordsMin[(first?.value ?? '').toUpperCase()];
  if (least === undefined || beginsAny.test(next)) return false;
  return beginsAttribute.test(next) || (!how.isSeparated && (/^\s/.test(next) || others.length < least));
}

function* recordsOf({ words, isOpen }: WordReader, notes: Notes): Generator<FlexnetRecord> {
  const lines = splitAtLostBreaks(words);
  for (const [at, [first, ...others]] of lines.entries()) {
    if (first === undefined) continue;
    // The first word is a name, even if it has the form of an attribute.
    const written = first.key ?? first.value;
    const capital = written.toUpperCase();
    const keyword = lineKeywords.has(capital) ? capital : written;
    if (at > 0)
      notes.add(
        first.line,
        keyword,
        `A line break is missing before ${keyword}. The remaining text was read as a separate line.`,
      );
    const isLast = at === lines.length - 1;
    yield { line: first.line, keyword, isExact: written === capital, words: others, isOpen: isOpen && isLast };
  }
}

/** The number of lines that {@link readRecords} counts in a text. */
export function lineCount(text: string): number {
  let count = 0;
  for (const _ of linesOf(withLineFeeds(text))) count += 1;
  return count;
}

/** A generator, since a file may have a million lines. */
function* linesOf(text: string): Generator<string> {
  let at = 0;
  for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', at)) {
    yield text.slice(at, end);
    at = end + 1;
  }
  yield text.slice(at);
}
