import { type Cause, isLicError } from '@lic/interfaces';
import { systemErrorKind } from './error-kinds.ts';

/** The cause of a trouble that an error has brought about, and that ends once a retry succeeds. */
export function troubleCauseOf(error: unknown): Cause<'DISK_FULL' | 'OTHER'> {
  if (isLicError(error, 'STORE_FULL') || systemErrorKind(error) === 'noSpace') return { code: 'DISK_FULL' };
  return error instanceof Error && error.cause !== undefined ? troubleCauseOf(error.cause) : { code: 'OTHER' };
}
