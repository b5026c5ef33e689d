import type { Terms } from './license.ts';

/** Whether some feature forbids or limits early returns of borrowed seats. */
export function limitsReturns({ features }: Terms): boolean {
  return features.some(({ borrow }) => borrow?.returnsMax !== undefined);
}
