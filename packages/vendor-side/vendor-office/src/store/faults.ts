import { errorCode, isLicError, LicError } from '@lic/interfaces';

/** Whether an error says that the disk takes no more. A file system may also turn read-only after a fault. */
export function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT', 'EROFS'].includes(errorCode(error));
}

/** An error handler that ignores a full disk, and throws any other error. */
export function unlessDiskFull(error: unknown): void {
  if (!isDiskFull(error)) throw error;
}

/** The error of a served store while git is in the middle of an operation, which the path `mark` shows. */
export function officeMerging(mark: string): LicError {
  const message = `A Git merge or rebase is in progress in the office directory (${mark}). Finish or abort it.`;
  return new LicError('OFFICE_BUSY', message, { retryable: true, details: { isMerging: true } });
}

/** Recognizes {@link officeMerging}. */
export function isMerging(error: unknown): boolean {
  return isLicError(error, 'OFFICE_BUSY') && error.details['isMerging'] === true;
}

/**
 * A state of a store's servers that the vendor must end. An error of the store names it as `details.problem`.
 *
 * - `standby`: changes wait for a standby that is missing. Reads go on.
 * - `behind`: the store lacks changes that this process has seen.
 * - `primaries`: several servers take changes, and the store can't choose one.
 */
export type StoreProblem = 'standby' | 'behind' | 'primaries';

/** Whether an error of a store has this cause. */
export function hasProblem(error: unknown, problem: StoreProblem): boolean {
  return isLicError(error) && error.details['problem'] === problem;
}

/** Gets the error of each damaged journal or order, which a listing then skips. */
export type OnDamaged = (error: LicError) => void;

/** Passes a `JOURNAL_INVALID` to `onDamaged`. It throws any other error, and that one too without a callback. */
export function skipDamaged(error: unknown, onDamaged: OnDamaged | undefined): void {
  if (onDamaged === undefined || !isLicError(error, 'JOURNAL_INVALID')) throw error;
  onDamaged(error);
}

/** The error for damage that concerns only one customer. */
export function damageOf(customer: string, message: string): LicError {
  return new LicError('JOURNAL_INVALID', message, { details: { customer: customer.toLowerCase() } });
}
