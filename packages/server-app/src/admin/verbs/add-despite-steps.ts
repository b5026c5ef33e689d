import { addLicenses, type License, type LicenseAddition } from '@lic/core';
import { combineLicenses } from '@lic/core/internal';
import { isLicError } from '@lic/interfaces';

/**
 * Like `addLicenses`, but keeps an active license that only a step of license time has ended, because a reset would
 * make it valid again (guarantee I7 License time runs back only by a reset). It goes all the same if the vendor has
 * issued a new file after its end, or if it conflicts with one.
 */
export function addDespiteSteps(
  active: readonly License[],
  files: readonly License[],
  { timeMs, withoutStepsMs }: { readonly timeMs: number; readonly withoutStepsMs: number | null },
): LicenseAddition {
  const usual = addLicenses(active, files, timeMs);
  const { added, dropped } = usual;
  const certainMs = Math.max(withoutStepsMs ?? timeMs, ...added.map(({ issuedAt }) => Date.parse(issuedAt)));
  if (certainMs >= timeMs) return usual;
  const licenses = addLicenses(active, files, certainMs).licenses.filter(
    (one) => active.includes(one) || added.includes(one),
  );
  if (!canCombine(licenses)) return usual;
  return { licenses, added, dropped: dropped.filter(({ license }) => !licenses.includes(license)) };
}

function canCombine(licenses: readonly License[]): boolean {
  try {
    combineLicenses(licenses);
    return true;
  } catch (error) {
    if (isLicError(error, 'LICENSE_SET')) return false;
    throw error;
  }
}
