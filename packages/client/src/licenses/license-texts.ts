import { decodeLicenseFile } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import { withLineFeeds } from '@lic/runtime/internal/text';

/** The most licenses in one file. */
export const fileLicensesMax = 256;

/**
 * The licenses in a file's content, without the text that a mail puts around them. Each keeps its line numbers. Text
 * without a license is returned too, so that the parser can say why it is none. Throws `LICENSE_INVALID`.
 */
export function licensesIn(content: string | Uint8Array): readonly string[] {
  const text = withLineFeeds(decoded(content));
  const cut = (from: number, to?: number): string => text.slice(0, from).replace(/[^\n]+/g, '') + text.slice(from, to);
  const beginning = /\{[ \t\n\u00a0\u2000-\u200b\u202f\u3000\ufeff]*"/g;
  const licenses: string[] = [];
  for (let found = beginning.exec(text); found !== null; found = beginning.exec(text)) {
    if (licenses.length === fileLicensesMax)
      throw new LicError('LICENSE_INVALID', `The file contains more than ${fileLicensesMax} licenses. Split the file.`);
    beginning.lastIndex = endOfObject(text, found.index);
    licenses.push(cut(found.index, beginning.lastIndex));
  }
  return licenses.length > 0 ? licenses : [cut(Math.max(0, text.indexOf('{')))];
}

/** As {@link licensesIn}, where one license is expected. The parser refuses the result if there are several. */
export function oneLicenseIn(content: string | Uint8Array): string {
  return licensesIn(content)
    .map((text, at) => (at === 0 ? text : text.trimStart()))
    .join('\n');
}

function decoded(content: string | Uint8Array): string {
  try {
    return typeof content === 'string' ? content : decodeLicenseFile(content, 'The license');
  } catch (cause) {
    throw new LicError('LICENSE_INVALID', errorMessage(cause), { cause });
  }
}

/** The offset after the `}` that matches the `{` at `from`, or else the end of the text. */
function endOfObject(text: string, from: number): number {
  let depth = 0;
  let isInString = false;
  for (let at = from; at < text.length; at++) {
    const char = text[at];
    if (char === '"') isInString = !isInString;
    else if (isInString) at += char === '\\' ? 1 : 0;
    else if (char === '{') depth++;
    else if (char === '}' && --depth === 0) return at + 1;
  }
  return text.length;
}
