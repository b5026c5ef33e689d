import { errorCode, errorMessage, LicError } from '@lic/interfaces';

/** The codes that show a file to be missing or damaged. Restoring it won't help a database that is down. */
const lossCodes: ReadonlySet<string> = new Set([
  'ENOENT',
  'EIO',
  'JOURNAL_INVALID',
  'LICENSE_INVALID',
  'STATEMENT_INVALID',
]);

/** The error for a file that the journal refers to. */
export function unreadableFile(file: string, cause: unknown): LicError {
  const advice = lossCodes.has(errorCode(cause)) ? '. Restore it from version control' : '';
  const message = `The journal refers to ${file}, which can't be read${advice}: ${errorMessage(cause)}`;
  return new LicError('JOURNAL_INVALID', message, { cause });
}
