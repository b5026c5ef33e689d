import { LicError } from '@lic/interfaces';
import { fileRefusals } from '../files/file-kinds.ts';

/** The codes of errors in the command line or the configuration. They exit with 2, and other errors with 1. */
export const usageErrorCodes: ReadonlySet<string> = new Set([
  'USAGE',
  'CONFIG_INVALID',
  'KEY_FILE_MISSING',
  'SECRET_PATH_UNSAFE',
  'KEY_INVALID',
  'KEY_PASSPHRASE',
  'IDENTITY_MISSING',
  'INVALID_ARGUMENT',
  'ADDRESS_INVALID',
  'OFFICE_MISSING',
  'CATALOG_INVALID',
  'ORDER_INVALID',
  'REFERENCE_USED',
  'UNKNOWN_CUSTOMER',
  ...fileRefusals,
]);

export function usageError(message: string, code = 'USAGE', cause?: unknown): LicError {
  return new LicError(code, message, { cause });
}

/** The error for a setting that can't be used. `details.problem` has the message without its heading. */
export function unusableConfig(problem: string, cause?: unknown): LicError {
  return new LicError('CONFIG_INVALID', `The configuration can't be used:\n  ${problem}`, {
    cause,
    details: { problem },
  });
}
