import { groupKeywords, isOptionsKeyword, shapeOf, shapes } from './keywords.ts';

const types = /^(?:USER|HOST|DISPLAY|INTERNET|PROJECT|(?:USER_|HOST_)?GROUP|ALL_USERS|ALL_GROUPS)$/i;
const endsInKeyword = new RegExp(`(?:${Object.keys(shapes).join('|')})$`);
/** More words than the fields of any line, with conditions on its feature. */
const fieldWordsMax = 8;

/**
 * Splits the words of a line where another line begins within it. Otherwise the words of a rule after a GROUP line would
 * become members. A keyword counts only if its fields follow, since MAX is also a name.
 */
export function splitAtLostBreaks(words: readonly string[]): readonly (readonly string[])[] {
  const lines: string[][] = [[]];
  for (const [at, word] of words.entries()) {
    const before = lines.at(-1)!;
    const keyword = isOptionsKeyword(word.toUpperCase()) ? word : (endsInKeyword.exec(word)?.[0] ?? '');
    const rest = word.slice(0, word.length - keyword.length);
    const isBreak =
      keyword !== '' &&
      isComplete(before, rest === '' ? 0 : 1) &&
      hasFields(keyword, withoutConditions(words.slice(at + 1, at + 1 + fieldWordsMax)));
    if (!isBreak) before.push(word);
    else {
      if (rest !== '') before.push(rest);
      lines.push([keyword]);
    }
  }
  return lines;
}

/** Whether a line has all its fields, with `more` further words. */
function isComplete(words: readonly string[], more: number): boolean {
  const keyword = words[0]?.toUpperCase() ?? '';
  if (!isOptionsKeyword(keyword)) return false;
  const fields = withoutConditions(words.slice(1, 1 + fieldWordsMax));
  const isOfAll = /^ALL_(?:USERS|GROUPS)$/i.test(fields.at(-1) ?? '');
  return fields.length + more + Number(isOfAll) >= fieldsOf(keyword).length;
}

function hasFields(written: string, words: readonly string[]): boolean {
  const fields = fieldsOf(written.toUpperCase());
  // Without a type among its fields, a keyword in lower case may well be a name.
  if (!fields.includes('TYPE') && written !== written.toUpperCase()) return false;
  return fields.every((field, at) => {
    const word = words[at];
    if (word === undefined) return /^ALL_/i.test(words[at - 1] ?? '');
    return field === 'TYPE' ? types.test(word) : !/^(?:COUNT|NUMBER)$/.test(field) || /^\d+$/.test(word);
  });
}

function fieldsOf(keyword: string): readonly string[] {
  return (shapeOf(keyword) ?? (Object.hasOwn(groupKeywords, keyword) ? 'GROUP MEMBER' : 'VALUE')).split(' ');
}

const withoutConditions = (words: readonly string[]) => words.filter((word) => !/^\w+=/.test(word));
