/** A license must have a feature, so the file with which an office cancels a sale has this one, already expired. */
export const cancellationMark = { name: 'cancelled', version: '0' } as const;

/** Whether a feature is only the mark of a cancellation. Nobody has bought it, so no list of features shows it. */
export function isCancellationMark(name: string, version: string): boolean {
  return name === cancellationMark.name && version === cancellationMark.version;
}
