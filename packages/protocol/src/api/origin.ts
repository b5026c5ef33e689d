/** The entry of `origins` that lets every page connect. */
export const anyOrigin = '*';

/** The expected form of an entry of `origins`, for errors. */
export const originExpected =
  'expected the origin of a page, such as https://app.example.com, without a path, or "*" for all pages';

const pattern = /^[a-z][a-z0-9+.-]*:\/\/[^/?#\s]*$/i;
const charsMax = 280;

/**
 * Normalizes an entry of `origins` as browsers do: lower case, without the default port. Returns undefined if the text
 * is neither an origin nor `*`. The origin `null` is no entry, since every site can give it to a sandboxed frame.
 */
export function originFrom(text: string): string | undefined {
  if (text === anyOrigin) return text;
  if (text.length > charsMax || !pattern.test(text) || !URL.canParse(text)) return undefined;
  const { origin } = new URL(text);
  // Desktop and mobile apps use custom schemes, for which the URL standard defines no origin.
  return origin === 'null' ? text.toLowerCase() : origin;
}
