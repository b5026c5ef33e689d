import { LicError } from '@lic/interfaces';
import type { Fault } from '@lic/postgres';
import type { StoreProblem } from '@lic/vendor/store';

/** Puts a fault of the database `name` into the words and codes of an office. */
export function errorOf(name: string, { kind, message, codes }: Fault): LicError {
  const unavailable = (text: string, problem?: StoreProblem): LicError =>
    new LicError('OFFICE_UNAVAILABLE', text, { retryable: true, details: { codes, ...(problem && { problem }) } });
  const cause = `The database ${name} can't be used: ${message}.`;

  switch (kind) {
    case 'noDatabase':
      return new LicError('OFFICE_MISSING', `The database ${name} does not exist. Create it with \`createdb\`.`);
    case 'noTable':
      return new LicError(
        'OFFICE_MISSING',
        `${name} is not a vendor's office: no office tables were found in its search path. Create them with lic office copy or lic office init.`,
      );
    case 'contended':
      return new LicError(
        'OFFICE_BUSY',
        'The office database is locked by another command, or this command took too long. Nothing was changed. Try again.',
      );
    case 'standbyMissing':
      return unavailable(
        `The database ${name} can't record changes: ${message}. Start a standby, or clear synchronous_standby_names. After either step, the pending change may still take effect.`,
        'standby',
      );
    case 'behind':
      return unavailable(
        `${cause} Start the primary that has all changes. If there is none, start one service with --restored.`,
        'behind',
      );
    case 'severalPrimaries':
      return unavailable(`${cause} Stop the database server that should not be a primary.`, 'primaries');
    case 'full':
      return unavailable(`${cause} Allow more connections, or lower pool_max_conns in the URL.`);
    case 'diskFull':
    case 'unavailable':
      return unavailable(cause);
  }
}
