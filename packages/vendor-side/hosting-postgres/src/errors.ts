import { LicError } from '@lic/interfaces';
import type { Fault } from '@lic/postgres';

/** Puts a fault of the database `name` into the words and codes of a storage. */
export function errorOf(name: string, { kind, message, codes }: Fault): LicError {
  const failed = (text: string): LicError =>
    new LicError('STORE_FAILED', text, { retryable: true, details: { kind, codes } });
  const cause = `The database ${name} can't be used: ${message}.`;

  switch (kind) {
    case 'noDatabase':
      return failed(`The database ${name} does not exist. Create it with \`createdb\`.`);
    case 'noTable':
      return tablesIncomplete(name);
    case 'standbyMissing':
      return failed(`The database ${name} can't record changes: ${message}. Start a standby database server.`);
    case 'behind':
      return failed(`${cause} Start the newer primary. If there is none, start one process with --restored.`);
    case 'severalPrimaries':
      return failed(`${cause} Stop the database server that should not be a primary.`);
    case 'full':
      return failed(`${cause} Allow more connections, or lower pool_max_conns in the URL.`);
    case 'diskFull':
      return new LicError('STORE_FULL', `The disk of the database ${name} is full: ${message}. Add disk space.`, {
        retryable: true,
        details: { kind, codes },
      });
    case 'contended':
    case 'unavailable':
      return failed(cause);
  }
}

export function tablesIncomplete(name: string): LicError {
  const advice = 'If a restore is running, wait for it to finish.';
  return new LicError('STORE_FAILED', `${name} is missing some tables or rows for hosted seats. ${advice}`, {
    retryable: true,
  });
}
