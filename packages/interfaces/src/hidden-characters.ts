/**
 * Characters that are not seen, or that change what is seen around them: control characters, right-to-left overrides, zero-width
 * characters, line separators, lone surrogates, and spaces other than the usual one. Clients and vendors write names and notes,
 * which must neither steer a terminal nor look like another name.
 */
const hidden = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Zs}/gu;

const escaped = (character: string): string =>
  Array.from({ length: character.length }, (_, at) => character.charCodeAt(at))
    .map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`)
    .join('');

/** Foreign text for people: hidden characters are written as `\u202e`. */
export function plain(text: string): string {
  return text.replace(hidden, escaped);
}

/**
 * The same for a whole line of output or of a log, except for line ends and the colours that this program adds. JSON stays equal
 * in value: it has hidden characters only within its texts, where `\u202e` means the same.
 */
export function visible(line: string): string {
  return line.replace(hidden, (character) => (character < ' ' ? character : escaped(character)));
}
