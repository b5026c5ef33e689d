/**
 * Characters that are invisible or change the text around them: control characters, right-to-left overrides, zero-width
 * characters, line separators, lone surrogates and unusual spaces. Names and notes from clients and vendors must not
 * control a terminal or imitate another name.
 */
const hidden = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Zs}/gu;

/**
 * A joiner (U+200C or U+200D) that is spelling: beside a letter of the scripts from Hebrew and Arabic to Myanmar, of
 * Khmer or Mongolian, or within an emoji. Elsewhere it changes no shape, and would only make two names look alike.
 */
const spelling =
  /(?<=[\u0590-\u109f\u1780-\u18af])\p{Join_C}|(?<=[\p{L}\p{N}])\p{Join_C}[\u0590-\u109f\u1780-\u18af]|(?<=\p{ExtPict}|\p{EMod})\u200d\p{ExtPict}/uy;

function isSpelling(text: string, at: number): boolean {
  spelling.lastIndex = at;
  return spelling.test(text);
}

const escaped = (character: string): string =>
  Array.from({ length: character.length }, (_, at) => character.charCodeAt(at))
    .map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`)
    .join('');

/** Escapes hidden characters in untrusted text as `\u202e`. */
export function plain(text: string): string {
  return text.replace(hidden, (character, at: number) => (isSpelling(text, at) ? character : escaped(character)));
}

/**
 * Escapes a whole line of output or of a log, but keeps line ends and this program's colours. JSON keeps its value,
 * because it has hidden characters only in strings, where `\u202e` means the same.
 */
export function visible(line: string): string {
  return line.replace(hidden, (character, at: number) =>
    character < ' ' || isSpelling(line, at) ? character : escaped(character),
  );
}
