import { LicError } from '@lic/interfaces';
import { oldestSupportedRelease } from './server-release.ts';

/** The error for an office's service whose answers lack what this command relies on. */
export function officeTooOld(url: string, cause?: unknown): LicError {
  return new LicError(
    'OFFICE_TOO_OLD',
    `The vendor's service at ${url} runs an older release of lic, but this command requires ${oldestSupportedRelease} or later. Use the lic command of that release until the vendor has upgraded the service.`,
    { cause, details: { url } },
  );
}
