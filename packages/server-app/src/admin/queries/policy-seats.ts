import { featureNames, type Ledger } from '@lic/core';
import type { Query } from '@lic/protocol';
import type { VerbResult } from '@lic/protocol/api';

/** Answers `policySeats`. It has only numbers, which the caller could also learn by checkouts under these names. */
export function policySeats(
  ledger: Pick<Ledger, 'explainPolicy' | 'license'>,
  { feature, clients }: Query<'policySeats'>,
  address: string,
): VerbResult<'policySeats'> {
  // The policy keeps an entry for each feature that it is asked about, so callers must not invent any.
  if (!featureNames(ledger.license()?.features ?? []).has(feature))
    return { clients: clients.map(() => ({ allowed: 0, reserved: 0 })) };
  return {
    clients: clients.map(({ user = '', host = '', project = '' }) => {
      const explanation = ledger.explainPolicy(feature, { user, host, project, address, product: '', display: '' });
      const { limits } = explanation;
      return {
        reserved: explanation.reserved.reduce((sum, { unused }) => sum + unused, 0),
        ...(limits.length > 0 && {
          max: Math.min(...limits.map(({ max }) => max)),
          allowed: Math.min(...limits.map(({ max, has }) => max - has)),
        }),
        ...(!explanation.allowed && { allowed: 0 }),
      };
    }),
  };
}
