import { canonicalize, compareVersions, type License } from '@lic/core';
import { featureGraceEndMs, unpackFeatures } from '@lic/core/internal';
import { worseTerms } from '../issuing/pools/best-terms.ts';

/**
 * Says why a change of a triad's licenses needs an administrator, or returns undefined if it needs none.
 *
 * The servers themselves refuse a loss of seats or grants, so this covers the rest: the vendor's key, the servers, and
 * terms such as borrowing.
 */
export function whyNotUnattended(
  before: readonly License[],
  after: readonly License[],
  nowMs: number,
): string | undefined {
  const bringsNew = (fact: (license: License) => string): boolean =>
    after.some((next) => !before.some((old) => fact(old) === fact(next)));
  if (bringsNew(({ signature }) => signature.keyId)) return 'The new license is signed with a different vendor key.';
  if (bringsNew(({ servers }) => canonicalize(servers))) return 'The new license lists different servers.';

  const current = (licenses: readonly License[]) =>
    licenses.flatMap(({ features }) => unpackFeatures(features)).filter((one) => featureGraceEndMs(one) > nowMs);
  const granted = current(after);
  for (const old of current(before)) {
    const losses = granted
      .filter(({ name, version }) => name === old.name && compareVersions(version, old.version) >= 0)
      // A renewal moves the grace period to its own end, and the servers compare those days.
      .map((next) => worseTerms(old, next).filter((term) => term !== 'graceDays'));
    if (losses[0] !== undefined && losses.every((terms) => terms.length > 0))
      return `The new license has more restrictive terms for "${old.name}": ${losses[0].join(', ')}.`;
  }
  return undefined;
}
