import { denialCodes } from '@lic/core/internal/ledger';
import { isLicError, type Logger } from '@lic/interfaces';
import type { Failure } from './answers.ts';

export const jsonType = 'application/json';
export const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
/** One line of JSON. */
export const jsonBytes = (value: unknown): Uint8Array => utf8(`${JSON.stringify(value)}\n`);

/** A response that does not copy its bytes, so that many can share them. */
export function responseOf(bytes: Uint8Array, headers: Readonly<Record<string, string>>, status = 200): Response {
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(bytes);
      controller.close();
    },
  });
  return new Response(body, { status, headers: { ...headers, 'content-length': String(bytes.length) } });
}

export const json = (value: unknown, status = 200): Response =>
  responseOf(jsonBytes(value), { 'content-type': jsonType }, status);

/** The status of each error code. Denials are 409. Others are 503 if a retry can help, and else 422. */
export const statuses: Readonly<Record<string, number>> = {
  BAD_MESSAGE: 400,
  UNAUTHORIZED: 401,
  FORBIDDEN: 403,
  ORIGIN_REFUSED: 403,
  TLS_REQUIRED: 403,
  NOT_FOUND: 404,
  METHOD_NOT_ALLOWED: 405,
  ENDED: 410,
  BODY_TOO_LARGE: 413,
  BUSY: 429,
  QUEUED: 429,
  INTERNAL: 500,
};

/** Converts an error for the client. An unexpected one is a bug, and only the log has its text. */
export function failureOf(error: unknown, logger: Logger): Failure {
  if (isLicError(error)) {
    const { code, message, retryable, details } = error;
    return { code, message, retryable, details };
  }
  logger.error('could not handle an HTTP request', { err: error });
  return {
    code: 'INTERNAL',
    message: 'The request failed. See the server log for details.',
    retryable: true,
    details: {},
  };
}

function statusOf({ code, retryable }: Failure): number {
  if (code in denialCodes) return 409;
  return statuses[code] ?? (retryable ? 503 : 422);
}

/** The status, headers and body that refuse a request. */
export function refusalOf(failure: Failure) {
  const status = statusOf(failure);
  const { allow } = failure.details;
  const headers = {
    'content-type': jsonType,
    ...(status === 401 && { 'www-authenticate': 'Bearer' }),
    ...(status === 429 && { 'retry-after': '1' }),
    ...(typeof allow === 'string' && { allow }),
  };
  return { status, headers, bytes: jsonBytes(failure) };
}
