import type { DenialCode } from '@lic/core';
import { type ErrorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import type { WireDenial } from '@lic/protocol';
import type { Failure } from '../logic/outputs.ts';
import { type ClientErrorCode, clientErrorCodes } from './error-codes.ts';
import { retryableDenials } from './retryable-denials.ts';

/**
 * A failure of the client other than a denial, such as an unreachable server or an invalid argument.
 *
 * The stack trace of a failed call shows the product's line that made the call. Above 20 calls per second in one
 * process, it shows the lines that `await` the call.
 */
export class ClientError extends LicError {
  /** The stable code of the failure. {@link clientErrorCodes} explains each one. */
  declare readonly code: ClientErrorCode;

  /** Creates an error. Its `retryable` follows from `code`. */
  constructor(
    code: ClientErrorCode,
    message: string,
    details: Readonly<Record<string, unknown>> = {},
    cause?: unknown,
  ) {
    super(code, message, { retryable: clientErrorCodes[code].retryable, details, cause });
    this.name = 'ClientError';
  }
}

/**
 * A checkout, borrow, booking or consumption that was denied.
 *
 * `code` is the denial's code, such as `NO_SEATS`, `WAIT_OVER` or `EXPIRED` (docs/reference/denials.md). Recognize it
 * with {@link isDenialError}.
 */
export class DenialError extends LicError {
  /** The stable code of the denial. A newer server may send a code that this type does not list. */
  declare readonly code: DenialCode | ErrorCode;
  /** The details of the denial, such as who holds the seats. */
  readonly denial: Omit<WireDenial, 'code'> & {
    /** The same code as the error's. */
    code: DenialCode | (string & {});
  };

  /** Creates an error with the denial's code and message. */
  constructor(denial: WireDenial) {
    const retryable = retryableDenials.has(denial.code);
    super(denial.code, denial.message, { retryable, details: { ...denial } });
    this.name = 'DenialError';
    this.denial = denial;
  }
}

/** Tests whether `error` is a {@link DenialError}. Unlike `instanceof`, it works across copies of this package. */
export function isDenialError(error: unknown): error is DenialError {
  return isLicError(error) && error.name === 'DenialError' && 'denial' in error;
}

export const closedError = (): ClientError =>
  new ClientError('CLOSED', 'The client is closed. Create a new one with createClient.');

/** Throws an error of a store as `STORE_FAILED`, unless it has a code of lic. */
export function throwStoreFailed(cause: unknown): never {
  if (isLicError(cause)) throw cause;
  const message = `The store can't be read or written (${errorMessage(cause)}). Check its disk and permissions.`;
  throw new LicError('STORE_FAILED', message, { cause });
}

/** The result of `run`, or the error with a code of lic that it throws. */
export function orError<Result>(run: () => Result): Result | LicError {
  try {
    return run();
  } catch (error) {
    if (isLicError(error)) return error;
    throw error;
  }
}

/** The error that a call is rejected with. */
export function errorOf(failure: Failure): LicError {
  if (failure.code === 'DENIED') return new DenialError(failure.denial);
  return new ClientError(failure.code, failure.message, failure.details);
}
