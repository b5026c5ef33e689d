import type { Ledger } from '@lic/core';
import type { PoolViews } from '@lic/core/internal/ledger';
import type { Query } from '@lic/protocol';
import type { VerbResult } from '@lic/protocol/internal/api';
import { mapInSteps } from '../paging/search.ts';

/**
 * Answers `policySeats`. The numbers would confirm a guess at a name, so users and projects count only for a caller who
 * sees names. Hosts always count, because `lic slurm loop` may run without a secret, and finds reserved seats by them.
 */
export function* policySeats(
  ledger: Pick<Ledger & PoolViews, 'explainPolicy' | 'isLicensed'>,
  { feature, clients }: Query<'policySeats'>,
  { address, seesNames }: { readonly address: string; readonly seesNames: boolean },
): Generator<void, VerbResult<'policySeats'>> {
  // The policy keeps an entry for each feature that it is asked about, so callers must not invent any.
  if (!ledger.isLicensed(feature)) return { clients: clients.map(() => ({ allowed: 0, reserved: 0 })) };
  return {
    clients: yield* mapInSteps(clients, (client) => {
      const { user = '', host = '', project = '' }: typeof client = seesNames ? client : { host: client.host };
      const explanation = ledger.explainPolicy(feature, { user, host, project, address, product: '', display: '' });
      const { limits } = explanation;
      return {
        reserved: explanation.reserved.reduce((sum, { unused }) => sum + unused, 0),
        ...(limits.length > 0 && {
          max: Math.min(...limits.map(({ max }) => max)),
          allowed: Math.max(0, Math.min(...limits.map(({ max, has }) => max - has))),
        }),
        ...(!explanation.allowed && { allowed: 0 }),
      };
    }),
  };
}
