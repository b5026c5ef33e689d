import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import type { HttpExchange } from '@lic/interfaces';
import { responseOf, utf8 } from './responses.ts';

/** A file of a web page. */
export interface Asset {
  /** Its media type. */
  readonly type: string;
  readonly text: string;
}

/** Answers requests for a file, which is compressed once, at the first of them. */
export function serveAsset({ type, text }: Asset): (exchange: HttpExchange) => Response {
  let file: { readonly plain: Uint8Array; readonly packed: Uint8Array; readonly etag: string } | undefined;
  return (exchange) => {
    file ??= {
      plain: utf8(text),
      packed: gzipSync(text),
      etag: `W/"${createHash('sha256').update(text).digest('base64url')}"`,
    };
    const { 'if-none-match': known = '', 'accept-encoding': encodings = '' } = exchange.headers;
    const headers = { 'content-type': type, etag: file.etag, 'cache-control': 'no-cache', vary: 'accept-encoding' };
    if (known.includes(file.etag)) return new Response(null, { status: 304, headers });
    if (!/\bgzip\b(?!; ?q=0(\.0*)?(,|$))/.test(encodings)) return responseOf(file.plain, headers);
    return responseOf(file.packed, { ...headers, 'content-encoding': 'gzip' });
  };
}
