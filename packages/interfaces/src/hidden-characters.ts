/**
 * Characters that are invisible or change the text around them: control characters, right-to-left overrides, zero-width
 * characters, line separators, lone surrogates and unusual spaces. Names and notes from clients and vendors must not
 * control a terminal or imitate another name.
 */
const hidden = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Zs}/gu;

const escaped = (character: string): string =>
  Array.from({ length: character.length }, (_, at) => character.charCodeAt(at))
    .map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`)
    .join('');

/** Escapes hidden characters in untrusted text as `\u202e`. */
export function plain(text: string): string {
  return text.replace(hidden, escaped);
}

/**
 * Escapes a whole line of output or of a log, but keeps line ends and this program's colours. JSON keeps its value,
 * because it has hidden characters only in strings, where `\u202e` means the same.
 */
export function visible(line: string): string {
  return line.replace(hidden, (character) => (character < ' ' ? character : escaped(character)));
}
