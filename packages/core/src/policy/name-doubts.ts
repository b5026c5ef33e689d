import { readRange } from './addresses.ts';
import { hasWildcard } from './patterns.ts';

/** Where a name was typed. */
export interface NamePlace {
  /** What it names, such as `user` or `host`. */
  readonly of: string;
  /** Whether wildcards are expanded in this place. */
  readonly hasPatterns?: boolean;
  /** Whether the name has no quotes, so that a space may stand for a forgotten comma. */
  readonly isUnquoted?: boolean;
}

const invisible = /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu;

/** Traces of word processors, mail programs, escapes and wrong encodings. */
const ofAnyName: readonly (readonly [RegExp, string])[] = [
  [
    /[\p{Cc}\u2028\u2029]/u,
    String.raw`contains a control character. A backslash inside double quotes starts an escape sequence, so use single quotes: 'DOMAIN\tom'`,
  ],
  [invisible, 'contains an invisible character. Retype the name'],
  [/^ | $/, 'begins or ends with a space'],
  [/\ufffd|[ÃÂ][\u00a1-\u00bfŸœ–„]|â€/, 'contains incorrectly encoded characters. Retype the name'],
  [/["“”„‟«»‹›‘’‚`´＂「」]|^'|'$/, 'contains quotation marks. Use straight quotes, or none'],
  [/[;,|，；、]/, 'is one name, not a list. List each name separately'],
  [/[\u2010-\u2015\u2212]/, 'contains a typographic dash instead of a hyphen'],
  [/[\uff01-\uff5e]/, 'contains full-width characters'],
  [/[a-z][\p{sc=Cyrl}\p{sc=Grek}]|[\p{sc=Cyrl}\p{sc=Grek}][a-z]/iu, 'mixes Latin letters with Cyrillic or Greek ones'],
  [/[a-z][\u0300-\u036f]/i, 'contains a combining accent. Retype the name'],
];

const ofUserOrHost: readonly (readonly [RegExp, string])[] = [
  [/\\\\/, 'contains two consecutive backslashes'],
  [/[[\]{}^%]|\$./, 'is taken literally: ranges, variables and regular expressions are not expanded'],
  [/[/<>:=]|^[-@\\!•]|[@\\.]$/, 'contains punctuation that is unusual in user and host names'],
];

/**
 * A sentence that says why a name is probably mistyped, if it is. Callers only warn, since a client may report any
 * name.
 */
export function doubtAbout(name: string, place: NamePlace): string | undefined {
  const why = firstIn(ofAnyName, name) ?? doubtInPlace(name, place);
  const visible = (one: string) => `<U+${one.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}>`;
  return why && `the ${place.of} "${name.replaceAll(invisible, visible)}" ${why}.`;
}

function doubtInPlace(name: string, { of, hasPatterns, isUnquoted }: NamePlace): string | undefined {
  const isUserOrHost = of === 'user' || of === 'host';
  if (of === 'host' && (readRange(name) !== undefined || /^\d+\.[\d.*?]+$/.test(name)))
    return 'is an address, but clients report a host name. Use "address" in a policy to match addresses';
  if (hasWildcard(name) && !(isUserOrHost && hasPatterns === true))
    return 'is taken literally. Wildcards work only for users and hosts in a policy with "patterns: true"';
  if (name.includes(' ') && (of === 'host' || ((of === 'user' || of === 'domain') && isUnquoted === true)))
    return `is one name with a space in it. List each name separately${of === 'host' ? '' : ', or put this one in quotes'}`;
  return isUserOrHost ? firstIn(ofUserOrHost, name) : undefined;
}

function firstIn(doubts: typeof ofAnyName, name: string): string | undefined {
  return doubts.find(([pattern]) => name.search(pattern) !== -1)?.[1];
}
