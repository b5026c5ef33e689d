import { canonicalize, sha256Hex } from '@lic/core';
import type { LicenseEntry, RevocationEntry } from '../journal/entries.ts';
import { headsOf } from '../journal/forks.ts';
import type { CustomerHistory } from '../journal/journal.ts';
import { grantsNothing } from './cancellation.ts';

// An order that gives revoked seats back records which revocations the journal had before it. Times can't tell that,
// because clocks differ. Nor can the positions of the lines, which depend on the direction in which git has merged clones.

/** The `afterRevocations` of a customer's next order. It is undefined unless the order may give revoked seats back. */
export function revocationsBefore(
  reasons: readonly string[],
  history: CustomerHistory | undefined,
): string[] | undefined {
  if (history === undefined) return undefined;
  const followsCancellation = headsOf(history.licenses).some(grantsNothing);
  if (!reasons.includes('reissue') && !followsCancellation) return undefined;
  return history.revocations.map(keyOfRevocation);
}

/** Whether the seats were ordered again after a revocation: by a reissue, or by any order that follows a cancellation. */
export function isGrantedAgain(revocation: RevocationEntry, { licenses }: CustomerHistory): boolean {
  const key = keyOfRevocation(revocation);
  // Releases up to 0.6.0 recorded only the time.
  const isLater = ({ afterRevocations, at }: LicenseEntry): boolean =>
    afterRevocations?.includes(key) ?? at >= revocation.at;
  const tookAll = (entry: LicenseEntry | undefined): boolean => {
    if (entry === undefined) return false;
    // The refund of a subscription's running period revokes too, but leaves the holdings of past periods. One process
    // writes both lines together, so they have the same time.
    const isRevokingRefund = entry.subscribed !== undefined && entry.at === revocation.at && grantsNothing(entry);
    return entry.holdings.length === 0 || isRevokingRefund;
  };
  return licenses.some(
    (entry, index) => isLater(entry) && (entry.reasons.includes('reissue') || tookAll(licenses[index - 1])),
  );
}

function keyOfRevocation(revocation: RevocationEntry): string {
  return sha256Hex(canonicalize(revocation)).slice(0, 12);
}
