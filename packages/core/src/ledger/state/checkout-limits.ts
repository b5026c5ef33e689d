import { serviceLimitsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from './ledger-state.ts';
import type { Pool } from './records.ts';

/** Upper bounds for the parts of a grant in the answer to a resume, without their texts, in bytes of JSON. */
const listedBytes = { grant: 315, takes: 55, vendorData: 15 } as const;

/** By the list of licensed pools, which is replaced whenever their terms change. */
const largestGrantBytes = new WeakMap<readonly Pool[], number>();

/** The maximum number of grants and queue entries of a session. A resume must be able to list them in one frame. */
export function grantsPerSessionMax({ licensed, version }: LedgerState): number {
  if (version < serviceLimitsVersion) return ledgerLimits.smallGrantsPerSessionMax;
  let bytes = largestGrantBytes.get(licensed);
  if (bytes === undefined) {
    bytes = licensed.reduce((most, pool) => Math.max(most, grantBytesIn(pool)), 0);
    largestGrantBytes.set(licensed, bytes);
  }
  return Math.min(ledgerLimits.grantsPerSessionMax, Math.floor(ledgerLimits.listedGrantsBytesMax / bytes));
}

/** The maximum number of entries in a feature's queue. */
export function queuePerFeatureMax({ version }: LedgerState): number {
  return version < serviceLimitsVersion ? ledgerLimits.smallQueuePerFeatureMax : ledgerLimits.queuePerFeatureMax;
}

/** The size of the largest grant that the pool can serve. Names and versions are ASCII. */
function grantBytesIn({ featureName, version, covered, vendorData }: Pool): number {
  let coveredBytes = 0;
  for (const one of covered.values())
    coveredBytes = Math.max(coveredBytes, listedBytes.takes + one.feature.length + one.version.text.length);
  const dataBytes =
    vendorData === undefined ? 0 : listedBytes.vendorData + new TextEncoder().encode(JSON.stringify(vendorData)).length;
  return listedBytes.grant + featureName.length + version.text.length + coveredBytes + dataBytes;
}
