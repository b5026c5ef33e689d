import { errorCode, type HttpExchange, isLicError, LicError } from '@lic/interfaces';
import { decodeText } from '@lic/text/internal';
import type * as z from 'zod';
import { checkInput } from '../input/check-input.ts';
import { serviceLimits } from './admission.ts';

/** The token in a request's header `Authorization`. It is empty if there is none. */
export function bearerToken({ headers }: HttpExchange): string {
  return /^Bearer +(\S+)$/i.exec(headers['authorization'] ?? '')?.[1] ?? '';
}

/** Reads a request's body. Rejects with `BODY_TOO_LARGE` or `REQUEST_INVALID`. */
export function readBody(exchange: HttpExchange, bytesMax: number = serviceLimits.bodyBytesMax): Promise<Uint8Array> {
  return exchange.readBody({ bytesMax }).catch((error: unknown) => {
    throw errorCode(error) === 'BODY_TOO_LARGE' ? error : new LicError('REQUEST_INVALID', 'The request is incomplete.');
  });
}

/** Parses a JSON body. Throws `REQUEST_INVALID`, without the parser's message, which could quote a key. */
export function parseJson(body: Uint8Array): unknown {
  try {
    return JSON.parse(decodeText(body, 'The request'));
  } catch (error) {
    const why = isLicError(error, 'FILE_ENCODING') ? error.message : 'The request is not JSON, or is truncated.';
    throw new LicError('REQUEST_INVALID', why);
  }
}

/** Validates a body against its schema. Throws `REQUEST_INVALID`, which names the fields. */
export function checkBody<Schema extends z.ZodType>(schema: Schema, value: unknown): z.output<Schema> {
  return checkInput(schema, value, { code: 'REQUEST_INVALID', subject: 'The request' });
}
