import { errorCode, isLicError } from '@lic/interfaces';

/**
 * When a retry after an error of the operating system may succeed:
 *
 * - `noSpace`: once there is space.
 * - `passing`: soon, or once an administrator has raised a limit or made the disk writable.
 * - `final`: never by itself.
 */
export type SystemErrorKind = 'noSpace' | 'passing' | 'final';

/** A full disk, an exceeded quota, or a file-size limit. */
const noSpaceCodes = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

/**
 * Too many open files, too little memory, an interrupted or late call, a file in use by another program, a read-only
 * disk.
 */
const transientCodes = new Set([
  'EMFILE',
  'ENFILE',
  'ENOMEM',
  'ENOBUFS',
  'EAGAIN',
  'EINTR',
  'EBUSY',
  'ETIMEDOUT',
  'EROFS',
]);

/**
 * Classifies errors of the file system, for the log, the usage record, license files and start-up.
 * `packages/consensus/src/log/README.md` lists the consequences.
 */
export function systemErrorKind(error: unknown): SystemErrorKind {
  const code = errorCode(error);
  if (noSpaceCodes.has(code)) return 'noSpace';
  return transientCodes.has(code) ? 'passing' : 'final';
}

/**
 * Whether the same call may succeed later: the error is a retryable `LicError`, or it or its cause is a system error
 * that is not final.
 */
export function isTransient(error: unknown): boolean {
  if (isLicError(error) && error.retryable) return true;
  const { cause } = error instanceof Error ? error : {};
  return systemErrorKind(error) !== 'final' || (cause !== undefined && isTransient(cause));
}
