import { errorCode, LicError } from '@lic/interfaces';
import { bodyTooLarge } from '@lic/interfaces/internal';
import type { ApiBackend } from '@lic/protocol/api';
import type { Call } from './exchanges.ts';

/** How the body of one route is read. */
export interface BodyFormat<Fields> {
  readonly bytesMax: number;
  /** Throws `BAD_MESSAGE`, as the protocol's decoders do. */
  decode(text: string): Fields;
}

/** Reads the fields of a POST. An empty body has none. Rejects with `BODY_TOO_LARGE` or `BAD_MESSAGE`. */
export async function readFields<Fields>(
  backend: ApiBackend,
  call: Call,
  { bytesMax, decode }: BodyFormat<Fields>,
): Promise<Fields> {
  const text = await readText(backend, call, bytesMax);
  return decode(text === '' ? '{}' : text);
}

async function readText(backend: ApiBackend, call: Call, bytesMax: number): Promise<string> {
  const { exchange } = call;
  const declaredBytes = Number(exchange.headers['content-length'] ?? 0);
  if (declaredBytes > bytesMax) throw bodyTooLarge(bytesMax);
  // Bodies share the limit of unread answers, so that many unfinished ones can't fill the memory.
  const abort = (): void => exchange.abort();
  let markRead = backend.countUnread(declaredBytes, abort);
  const onGrow = (bytes: number): void => {
    if (bytes <= declaredBytes) return;
    markRead();
    markRead = backend.countUnread(bytes, abort);
  };
  try {
    const body = await call.afterYield(exchange.readBody({ bytesMax, onGrow }));
    return new TextDecoder('utf-8', { fatal: true }).decode(body);
  } catch (cause) {
    if (errorCode(cause) === 'BODY_TOO_LARGE') throw cause;
    throw new LicError('BAD_MESSAGE', 'The request body is incomplete or is not valid UTF-8.', { cause });
  } finally {
    markRead();
  }
}
