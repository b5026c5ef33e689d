import { readDate } from './dates.ts';
import { lineKeywords, wordsMin } from './keywords.ts';
import type { Word } from './words.ts';

const endsInKeyword = new RegExp(`(?:USE_SERVER|${[...lineKeywords].join('|')})$`);

/**
 * Splits the words of a line where another line begins within it, as after a copy from a mail or a PDF. Text that does
 * not begin with a keyword stays whole, since `REM INCREMENT …` is a way to disable a line.
 */
export function splitAtLostBreaks(words: readonly Word[]): readonly (readonly Word[])[] {
  const lines: Word[][] = [[]];
  // A backslash within a line is what is left of a continuation.
  const all = words.filter(({ value, key, isQuoted }) => value !== '\\' || key !== undefined || isQuoted);
  for (const [at, word] of all.entries()) {
    const before = lines.at(-1)!;
    const keyword = keywordEnding(word);
    if (keyword === undefined) {
      before.push(word);
      continue;
    }
    const rest = { ...word, value: word.value.slice(0, -keyword.length) };
    const isGlued = rest.value !== '' || word.key !== undefined;
    const own = isGlued ? [...before, rest] : before;
    if (!beginsLine(keyword, own, all.slice(at + 1, at + 7), word)) {
      before.push(word);
      continue;
    }
    if (isGlued) before.push(rest);
    lines.push([{ line: word.line, key: undefined, spelling: undefined, value: keyword, isQuoted: false }]);
  }
  return lines;
}

function keywordEnding({ value, key, isQuoted }: Word): string | undefined {
  if (isQuoted) return undefined;
  return key === undefined && lineKeywords.has(value.toUpperCase())
    ? value.toUpperCase()
    : endsInKeyword.exec(value)?.[0];
}

/** Whether a keyword at the end of `word` begins a line, and is not part of a name such as LICSERVER. */
function beginsLine(keyword: string, before: readonly Word[], after: readonly Word[], word: Word): boolean {
  const first = before[0]?.value.toUpperCase() ?? '';
  if (!lineKeywords.has(first)) return false;
  if (keyword !== 'PACKAGE' && hasFeatureFields(keyword, after)) return true;
  if (before.length <= wordsMin[first]!) return false;
  if (word.key === undefined && word.value === keyword) return true;
  if (keyword === 'PACKAGE') return after.slice(2, 4).some(({ key }) => key === 'COMPONENTS');
  // A port or a host id comes before the lost break.
  const isAfterNumber = first === 'SERVER' && /^(?:[0-9a-f]+|ANY)$/i.test(before.at(-1)!.value);
  return keyword === 'USE_SERVER' || isAfterNumber;
}

function hasFeatureFields(keyword: string, after: readonly Word[]): boolean {
  const fields = wordsMin[keyword]!;
  const [date = '', count = ''] = after.slice(fields - 2, fields).map(({ value }) => value);
  return fields >= 5 && readDate(date) !== undefined && /^(?:\d+|uncounted)$/i.test(count);
}
