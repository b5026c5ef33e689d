/** The expected form of an origin, for errors. */
export const originExpected = 'expected the origin of a page, such as https://app.example.com, without a path';

const pattern = /^[a-z][a-z0-9+.-]*:\/\/[^/?#\s]*$/i;
const charsMax = 280;

/** The origin as browsers write it: in lower case, without the usual port. Undefined if it is none. */
export function originFrom(text: string): string | undefined {
  if (text.length > charsMax || !pattern.test(text) || !URL.canParse(text)) return undefined;
  const { origin } = new URL(text);
  // Pages of applications have schemes of their own, for which the standard names no origin.
  return origin === 'null' ? text.toLowerCase() : origin;
}
