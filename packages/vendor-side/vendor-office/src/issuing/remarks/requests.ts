import { featureGraceEndMs } from '@lic/core/internal';
import type { Cause } from '../../causes/cause.ts';
import { type Draft, reportedLicenses } from './draft.ts';

/** The servers report a running license that the new file neither contains nor supersedes, so their seats add up. */
export function unknownLicense({ order, entry, licenses }: Draft): Cause[] {
  const nowMs = Date.parse(entry.at);
  const knownIds = new Set(licenses.flatMap(({ id, terms: { supersedes = [] } }) => [id, ...supersedes]));
  return reportedLicenses(order)
    .filter(({ id }) => !knownIds.has(id))
    .filter(({ features }) => features.some((feature) => featureGraceEndMs(feature) > nowMs))
    .map(({ id }) => ({ code: 'unknownLicense', id }));
}

/** The servers report another vendor's license, so they would refuse the new file. */
export function otherVendor({ order, vendor }: Draft): Cause[] {
  const foreign = reportedLicenses(order).find((license) => license.vendor !== vendor);
  return foreign === undefined ? [] : [{ code: 'otherVendor', name: foreign.vendor, vendor }];
}

/** A request names a server that the new file does not. */
export function requestOfOtherServers({ order: { requests = [] }, entry }: Draft): Cause[] {
  const licensedKeys = new Set(entry.servers.map(({ key }) => key));
  const requested = requests.flatMap(({ servers }) => servers);
  return requested.every(({ key }) => licensedKeys.has(key)) ? [] : [{ code: 'requestOfOtherServers' }];
}
