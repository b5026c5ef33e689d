/**
 * The length to which lists must be cut so that together they have at most `totalMax` items. Short lists stay whole,
 * and leave more room for long ones. Infinity if all fit.
 */
export function fairShare(lengths: readonly number[], totalMax: number): number {
  let left = totalMax;
  for (const [at, length] of lengths.toSorted((a, b) => a - b).entries()) {
    const share = Math.floor(left / (lengths.length - at));
    if (length > share) return share;
    left -= length;
  }
  return Number.POSITIVE_INFINITY;
}
