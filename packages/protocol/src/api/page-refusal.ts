import { anyOrigin, originFrom } from './origin.ts';
import type { WebCaller } from './web-pages.ts';

/** The longest part of a header that a refusal quotes. */
const quotedCharsMax = 280;

/** Says how to add an entry to the allowed origins. */
export type AllowAdvice = (entry: string) => string;

const inConfiguration: AllowAdvice = (entry) =>
  `To allow it, list it in each server's configuration: origins: [${JSON.stringify(entry)}]`;

const quoted = (header: string): string => JSON.stringify(header.slice(0, quotedCharsMax));

/** The text of `ORIGIN_REFUSED`, with the setting that admits the caller. */
export function pageRefusal({ origin, requested }: WebCaller, howToAllow: AllowAdvice = inConfiguration): string {
  const host = requested?.host ?? '';
  const problem =
    origin === undefined
      ? `This server does not answer to the host ${quoted(host)} without TLS.`
      : `The web page ${quoted(origin)} is not allowed to make this request.`;
  return `${problem} ${howToAllow(originFrom(origin ?? `http://${host}`) ?? anyOrigin)}`;
}
