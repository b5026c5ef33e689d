import type { Ledger } from '@lic/core';
import { type Notice, notice } from '@lic/protocol';

/** One rule for every feature may exceed thousands of features. */
const featuresNamedMax = 3;

/** One notice for all features of which the policy reserves more seats than are licensed. */
export function reservationNotices(ledger: Pick<Ledger, 'overReserved'>): readonly Notice[] {
  const features = ledger.overReserved?.() ?? [];
  const [first] = features;
  if (first === undefined) return [];
  const named = features
    .slice(0, featuresNamedMax)
    .map(({ feature, reserved, seats }) => `"${feature}" (${reserved} of ${seats})`);
  const more = features.length > named.length ? ` and ${features.length - named.length} more` : '';
  const effect = first.isOrdered
    ? 'Available seats are allocated to reservations in the order in which the policy lists them.'
    : 'Until all servers are upgraded, these reservations can block each other if there are not enough free seats for all of them.';
  const text = `More seats are reserved than licensed: ${named.join(', ')}${more}. ${effect}`;
  return [notice('OVER_RESERVED', text, features.length === 1 ? { feature: first.feature } : {})];
}
