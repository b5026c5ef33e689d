import { errorCode, errorMessage, LicError } from '@lic/interfaces';

/** An error of the disk, with the system's code. A store translates it for its callers. */
export class DiskError extends LicError {}

/**
 * A sync of a file failed. Data that processes read from it may be in memory only, and later syncs of that file prove
 * nothing. The file is not written again, and its valid part is copied into another one.
 */
export class FileInDoubt extends DiskError {
  constructor(cause: unknown) {
    super(errorCode(cause), errorMessage(cause), { cause });
    this.name = 'FileInDoubt';
  }
}

/** Another process, or another store of this one, uses the directory. */
export function storeInUse(directory: string, holder: string): LicError {
  return new LicError(
    'STORE_IN_USE',
    `The log in ${directory} is in use by ${holder}. Stop that server, or give this server its own directory.`,
    { details: { directory, holder } },
  );
}
