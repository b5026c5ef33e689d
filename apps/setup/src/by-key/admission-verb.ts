import { addLicenses, type License } from '@lic/core';
import { licenseEndMs } from '@lic/core/internal';

/**
 * The request that loads the file of an admission. Pure.
 *
 * `licenseAdd` is preferred, because it drops no valid license that the file does not supersede. But it refuses an
 * expired file, and a file that still names a replaced server never has a later term. It also refuses the file of a new
 * sale beside a valid one of the old sale, which names other servers.
 */
export function admissionVerb(
  inForce: readonly License[],
  file: readonly License[],
  nowMs: number,
): 'licenseAdd' | 'reload' {
  const hasExpired = file.every((license) => licenseEndMs(license) <= nowMs);
  const leavesValidLicense = addLicenses(inForce, file, nowMs).licenses.some((one) => inForce.includes(one));
  if (hasExpired) return leavesValidLicense ? 'licenseAdd' : 'reload';
  return leavesValidLicense && !continuesSale(inForce, file) ? 'reload' : 'licenseAdd';
}

/** Whether a file keeps or supersedes one of these licenses, as the files of one sale do. */
export function continuesSale(licenses: readonly License[], file: readonly License[]): boolean {
  const continued = new Set(file.flatMap(({ id, supersedes = [] }) => [id, ...supersedes]));
  return licenses.some(({ id }) => continued.has(id));
}
