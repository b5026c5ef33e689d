import { LicError, type PeerId } from '@lic/interfaces';
import type { PeerEndpoint } from '../peers/peer-endpoint.ts';
import type { MemberContext } from '../replica/context.ts';
import type { LeadershipTransfers } from './leadership-transfers.ts';

interface ManualTransferParts extends Pick<MemberContext, 'self' | 'roster'> {
  readonly transfers: Pick<LeadershipTransfers, 'pending' | 'candidates' | 'move'>;
}

/**
 * Transfers leadership at an operator's request, to `to` or else to the best other server. This suspends failback
 * until the next unplanned change of the leader. Throws `TRANSFER_FAILED` if no server can take over.
 */
export async function transferManually(parts: ManualTransferParts, to: PeerId | undefined): Promise<PeerEndpoint> {
  const endpoint = transferTarget(parts, to);
  await parts.transfers.move(endpoint.id, true, 'transfer');
  return endpoint;
}

/** The server to which {@link transferManually} would move leadership. Throws as it does. */
export function transferTarget({ self, roster, transfers }: ManualTransferParts, to: PeerId | undefined): PeerEndpoint {
  if (transfers.pending !== undefined)
    throw refusal('A leadership transfer is already in progress. Check `lic status`, then try again.');
  const target = transfers.candidates().find(({ id }) => to === undefined || id === to);
  const endpoint = roster.servers.find(({ id }) => id === target?.id);
  if (endpoint === undefined) throw refusal(whyNot(to, self));
  return endpoint;
}

function whyNot(to: PeerId | undefined, self: PeerId): string {
  if (to === undefined)
    return 'Cannot transfer leadership: every other server is unreachable, lagging, drained or stopping.';
  if (to === self) return 'The target server is already the leader.';
  return 'Cannot transfer leadership: the target server is unreachable, lagging, drained or stopping.';
}

function refusal(message: string): LicError {
  return new LicError('TRANSFER_FAILED', message, { retryable: true });
}
