import { LicError } from '@lic/interfaces';

/** Text in braces. It may have inner pairs, as an old key that is a GUID does. The lookahead lets matches overlap. */
const objectPattern = /(?=(\{[^{}]*(?:\{[^{}]*\}[^{}]*)*\}))/g;

/**
 * Finds the request of a desktop or of `lic setup` in a text that may have come by mail: among other words, quoted,
 * broken into lines, or with typographic quotes and spaces. Throws `REQUEST_INVALID`, which quotes nothing of the text.
 */
export function pastedRequest(text: string): unknown {
  const [intact] = parsed(text);
  if (intact !== undefined) return intact;
  // Only the key and the machine's name can have white space, and neither depends on it.
  const joined = text
    .split(/[\r\n\u2028]/)
    .map((line) => line.replace(/^[\s>|]+/, '').trimEnd())
    .join('')
    .replace(/[\u00ad\u200b\u200e\u200f\u2060]/g, '')
    .replace(/\s+/g, ' ');
  const requests = Array.from(joined.matchAll(objectPattern), ([, one = '']) => one)
    .filter((one) => /lic(?:Activation|Setup)/.test(one))
    .flatMap((one) => parsed(one, one.replace(/ ?["“”„‟«»″＂] ?/g, '"')).slice(0, 1));
  if (new Set(requests.map((one) => JSON.stringify(one))).size === 1) return requests[0];
  throw new LicError(
    'REQUEST_INVALID',
    requests.length > 0
      ? 'The text contains several requests. Enter one at a time.'
      : 'The text does not contain a complete request, which begins with { and ends with }. An e-mail program may have truncated or changed it. Send the request as an attachment, and choose that file here.',
  );
}

/** The values of those texts that are JSON. */
function parsed(...texts: readonly string[]): unknown[] {
  return texts.flatMap((text) => {
    try {
      return [JSON.parse(text) as unknown];
    } catch {
      return [];
    }
  });
}
