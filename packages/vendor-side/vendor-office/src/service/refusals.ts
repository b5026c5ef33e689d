import { type ErrorCode, errorCode, isLicError, type Logger } from '@lic/interfaces';
import * as z from 'zod';
import { customerOfError } from '../lifecycle/problems.ts';

/** The errors that a caller may read, with their statuses. Any other may name paths, orders or a signer's command. */
export const statuses: Readonly<Record<string, number>> = {
  LICENSE_KEY_INVALID: 400,
  REQUEST_INVALID: 400,
  UNAUTHORIZED: 401,
  FORBIDDEN: 403,
  LICENSE_KEY_UNKNOWN: 404,
  NOT_FOUND: 404,
  METHOD_NOT_ALLOWED: 405,
  LICENSE_KEY_WRONG_KIND: 409,
  MOVE_SIGNED: 409,
  NEEDS_CLERK: 409,
  NO_COMMON_VENDOR_KEY: 409,
  NO_PLACES: 409,
  REFERENCE_USED: 409,
  REGISTRATION_REPLACED: 409,
  MACHINE_RELEASED: 410,
  SALE_ENDED: 410,
  BODY_TOO_LARGE: 413,
  BUSY: 429,
  ACTIVATION_UNAVAILABLE: 503,
} satisfies Partial<Record<ErrorCode, number>>;

/** The body of a refusal. */
export const refusalSchema = z.object({ error: z.object({ code: z.string(), message: z.string() }) });

/** What a caller learns of an error. */
export interface Refusal {
  readonly status: number;
  readonly code: string;
  readonly message: string;
  /** The error's details. Only the staff gets them. */
  readonly details?: object;
}

/** What the log says of a refused request. The path is `other` unless a route has it, since it may contain a key. */
export interface RefusedRequest {
  readonly path: string;
  readonly address: string;
}

/** Logs an error, and converts it for the caller. If the fault is the vendor's, only the log has its text. */
export function refusalOf(error: unknown, logger: Logger, request?: RefusedRequest): Refusal {
  const customer = error instanceof Error ? customerOfError.get(error) : undefined;
  const fields = { ...request, code: errorCode(error), customer };
  const status = isLicError(error) ? statuses[error.code] : undefined;
  if (isLicError(error) && status !== undefined) {
    // The message may quote the request.
    logger.info('a request was rejected', fields);
    return { status, code: error.code, message: error.message };
  }
  logger.error('could not respond to a request', { ...fields, err: error });
  const message = "The vendor's service encountered a problem; details are in its log. Try again later.";
  return { status: 503, code: 'ACTIVATION_UNAVAILABLE', message };
}

/** The refusal in JSON. */
export function refusalResponse({ status, code, message, details }: Refusal): Response {
  const headers = {
    ...(status === 401 && { 'www-authenticate': 'Bearer' }),
    ...(status === 429 && { 'retry-after': '1' }),
  };
  return Response.json({ error: { code, message, details } }, { status, headers });
}
