import type { LicenseEntry } from './entries.ts';

/** The reason that each order of an import has, after those of an ordinary order. */
export const importReason = 'import';

/** The reference of an imported sale is this prefix and the customer's name in the file. */
export const importPrefix = 'import:';

/** Whether an order records what another system has sold. */
export function isImported({ reasons }: Pick<LicenseEntry, 'reasons'>): boolean {
  return reasons.includes(importReason);
}
