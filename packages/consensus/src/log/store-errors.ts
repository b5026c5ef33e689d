import { errorCode, errorMessage, isLicError, LicError, type StoreDamage } from '@lic/interfaces';
import { DiskError, FileInDoubt } from '@lic/replication/internal';
import { systemErrorKind } from '@lic/runtime/internal/system-errors';

/** Translates disk errors into the errors of the `LogStore` contract. */
export function storeError(directory: string, error: unknown): LicError {
  if (isLicError(error) && !(error instanceof DiskError)) return error;
  if (error instanceof FinalFailure) return storeFailed(directory, error.cause);
  const kind = systemErrorKind(error);
  if (kind === 'final') return storeFailed(directory, error);
  if (error instanceof FileInDoubt) return storeInDoubt(directory, error);
  return kind === 'noSpace' ? storeFull(directory, error) : storeBlocked(directory, error);
}

/** A failure after which nothing may be written until the store is opened again, whatever the system's code. */
export class FinalFailure extends DiskError {
  constructor(cause: unknown) {
    super(errorCode(cause), errorMessage(cause), { cause });
    this.name = 'FinalFailure';
  }
}

// The status of every release recognizes a full disk by the words "No space left".
function storeFull(directory: string, cause: unknown): LicError {
  return new LicError(
    'STORE_FULL',
    `No space left for the log in ${directory} (${errorMessage(cause)}). This write was discarded. Free up disk space; the next write will try again.`,
    { retryable: true, cause, details: { directory } },
  );
}

/** The refusal of work that would not fit on the disk of `directory`. */
export function noRoom(what: string, directory: string, neededBytes: number, freeBytes: number): LicError {
  const [neededMiB, freeMiB] = [Math.ceil(neededBytes / 2 ** 20), Math.floor(freeBytes / 2 ** 20)];
  return new LicError(
    'STORE_FULL',
    `No space left for ${what} in ${directory}: ${neededMiB} MiB needed, ${freeMiB} MiB free.`,
    { retryable: true, details: { directory, neededBytes, freeBytes } },
  );
}

/** The error for a copy that could not be written into `directory`. It is never final, since the log is unharmed. */
export function copyFailed(directory: string, cause: unknown): LicError {
  if (isLicError(cause, 'STORE_FULL')) return cause;
  const isFull = systemErrorKind(cause) === 'noSpace';
  const what = isFull ? 'No space left for a copy of the log' : "A copy of the log can't be written";
  return new LicError(isFull ? 'STORE_FULL' : 'STORE_BLOCKED', `${what} in ${directory} (${errorMessage(cause)}).`, {
    retryable: true,
    cause,
    details: { directory },
  });
}

function storeBlocked(directory: string, cause: unknown): LicError {
  return new LicError(
    'STORE_BLOCKED',
    `The log in ${directory} is temporarily unwritable (${errorMessage(cause)}). This write was discarded. Make the disk writable, or raise the limit on open files; the next write will try again.`,
    { retryable: true, cause, details: { directory } },
  );
}

/** The refusal to change a directory that no longer has the open segments. It ends if they are moved back. */
export function storeDetached(directory: string): LicError {
  return new LicError(
    'STORE_BLOCKED',
    `The files of the log in ${directory} were removed or replaced, so the server will not create or delete files in that directory.`,
    { retryable: true, details: { directory } },
  );
}

/** The failure to write lost files again. It is never final, since the open files are unharmed. */
export function notRewritable(directory: string, why: string): LicError {
  return new LicError('STORE_BLOCKED', `The log in ${directory} can't be written again: ${why}.`, {
    retryable: true,
    details: { directory },
  });
}

/** The error for a failed sync with a temporary cause. It is unknown whether the write is on disk. */
function storeInDoubt(directory: string, cause: unknown): LicError {
  return new LicError(
    'STORE_FAILED',
    `The disk that holds the log in ${directory} rejected a write (${errorMessage(cause)}). This write was discarded. The next write will use a different file.`,
    { retryable: true, cause, details: { directory } },
  );
}

/** The error for a disk failure, which is final until the store is opened again. */
function storeFailed(directory: string, cause: unknown): LicError {
  return new LicError(
    'STORE_FAILED',
    `The disk that holds the log in ${directory} failed (${errorMessage(cause)}). Unacknowledged writes may be lost. Repair the disk, then restart the server.`,
    { cause, details: { directory } },
  );
}

export function storeDamaged({ file, offset, what }: StoreDamage): LicError {
  return new LicError(
    'STORE_FAILED',
    `${file} is damaged at byte ${offset}: ${what} Nothing is written until the store is wiped and resynced from the peers.`,
    { details: { file, offset } },
  );
}

export function storeClosed(directory: string): LicError {
  return new LicError('STORE_CLOSED', `The log in ${directory} is not open.`, { details: { directory } });
}

export function storeVersion(file: string, found: number, known: number): LicError {
  return new LicError(
    'STORE_VERSION',
    `${file} has format version ${found}; this version reads ${known}. Start the version that wrote it, or resync the directory from the peers.`,
    { details: { file, found, known } },
  );
}

/** An append that would leave a gap, or would replace compacted entries. */
export function storeGap(index: number, firstIndex: number, nextIndex: number): LicError {
  return new LicError(
    'STORE_GAP',
    `Entry ${index} can't be appended: the index must be between ${firstIndex} and ${nextIndex}. This write was discarded.`,
    { details: { index, firstIndex, nextIndex } },
  );
}

export function snapshotOld(index: number, newestIndex: number): LicError {
  return new LicError(
    'SNAPSHOT_OLD',
    `The snapshot at entry ${index} was not saved, because the latest snapshot is already at entry ${newestIndex}.`,
    { details: { index, newestIndex } },
  );
}

export function storeMisuse(message: string): LicError {
  return new LicError('STORE_MISUSE', message);
}
