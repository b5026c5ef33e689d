import { errorCode, errorMessage, isLicError } from '@lic/interfaces';

/** The line that a command prints for an error if it was given `--json`. */
export function jsonError(error: unknown): string {
  const details = isLicError(error) ? error.details : {};
  return JSON.stringify({ ok: false, code: errorCode(error), message: errorMessage(error), details });
}
