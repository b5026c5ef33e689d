import { isDenialError, isLicError, isSeatLost } from '@lic/client/node';

const busyCodes = new Set(['NO_SEATS', 'RESERVED', 'MAX_REACHED', 'WAIT_OVER', 'QUEUE_FULL']);
const forbiddenCodes = new Set(['EXCLUDED', 'NOT_INCLUDED', 'NOT_NAMED']);

/** The HTTP status for an error of `withLicense`, or undefined if licensing is not its cause. */
export function licenseStatusOf(error: unknown): 403 | 429 | 503 | undefined {
  if (isDenialError(error) && busyCodes.has(error.code)) return 429;
  if (isDenialError(error) && forbiddenCodes.has(error.code)) return 403;
  return isLicError(error) || isSeatLost(error) ? 503 : undefined;
}
