import type { ErrorCode } from './error-codes.ts';

const brand = Symbol.for('@lic/error');

/** The optional properties of a new {@link LicError}. */
export interface LicErrorOptions {
  /** Whether a retry, perhaps with another server, can help. Default `false`. */
  readonly retryable?: boolean;
  /** The underlying error, for the log. */
  readonly cause?: unknown;
  /** Machine-readable facts that belong to the code, such as a field's path or a limit. Survives `JSON.stringify`. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/**
 * The base of all errors that this system throws on purpose. The message says what happened and what to do about it.
 * `code` is stable.
 */
export class LicError extends Error {
  /** The stable code of the error. Programs should test the code, since the message may change. */
  readonly code: ErrorCode;
  /** Whether a retry, perhaps with another server, can help. */
  readonly retryable: boolean;
  /** Machine-readable facts that belong to the code, such as a field's path or a limit. */
  readonly details: Readonly<Record<string, unknown>>;

  constructor(code: ErrorCode, message: string, options: LicErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'LicError';
    this.code = code;
    this.retryable = options.retryable ?? false;
    this.details = options.details ?? {};
    Object.defineProperty(this, brand, { value: true });
  }
}

/**
 * Whether `error` is a {@link LicError}, also from another copy of this package, and has this `code` if one is given.
 */
export function isLicError(error: unknown, code?: ErrorCode): error is LicError {
  return (
    typeof error === 'object' &&
    error !== null &&
    brand in error &&
    (code === undefined || (error as { code?: unknown }).code === code)
  );
}

/** The code of any thrown value, also Node's, such as `ENOENT`. `INTERNAL` if it has none. */
export function errorCode(error: unknown): string {
  const code = typeof error === 'object' && error !== null ? (error as { code?: unknown }).code : undefined;
  return typeof code === 'string' ? code : 'INTERNAL';
}

/** The message of any thrown value. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The error for a request beyond a limit of concurrent requests. */
export function tooManyRequests(): LicError {
  return new LicError('BUSY', 'Too many requests of this type are in progress. Try again shortly.', {
    retryable: true,
  });
}
