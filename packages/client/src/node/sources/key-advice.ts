import { LicError } from '@lic/interfaces';
import { DenialError, isDenialError } from '../../errors/errors.ts';
import type { SeatSource } from '../../grants/grant.ts';

/** Whether a source is the license file of an activation, also of another machine or product. */
export const isActivatedFile = ({ path = '' }: SeatSource): boolean => /[\\/]activated-[^\\/]*\.lic$/.test(path);

/** What a user without a working activation can do. `url` is that of the vendor's service, if the product has it. */
export const keyAdvice = (url: string | undefined): string =>
  `If you have a license key, enter it in the product. If all its activation slots are in use, release a machine on ${url === undefined ? "the vendor's customer page" : `the customer page at ${url}`}.`;

/** The same error with another message, and with further details. */
export function reworded(error: LicError, message: string, more: object = {}): LicError {
  const details = { ...error.details, ...more };
  if (isDenialError(error)) return new DenialError({ ...details, ...error.denial, message });
  return new LicError(error.code, message, { retryable: error.retryable, details, cause: error });
}
