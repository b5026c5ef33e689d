// A recovered log may have a seat whose answer never reached its client, and the lost servers may have given that seat
// to somebody else. So no answer hands out a seat before its feature opens (guarantee M5 Recovery).
import type { LedgerReply } from '@lic/core';
import type { OpeningViews } from '@lic/core/internal/ledger';
import type { ServerMessage, WireGrant } from '@lic/protocol/internal';

type Waits = Pick<OpeningViews, 'isWaitingToOpen'>;

/** Whether the reply hands out a seat of a closed feature, as only the reply to a repeated request can. */
export function handsOutClosedSeat(waits: Waits, reply: LedgerReply): boolean {
  if (reply.kind === 'borrowed') return isClosed(waits, reply.borrow);
  if (reply.kind !== 'granted') return false;
  return isClosed(waits, reply.grant) || (reply.more?.some((grant) => isClosed(waits, grant)) ?? false);
}

/** Marks the grants of closed features in the answer to a resume, which can't tell whether its client holds them. */
export function markClosedGrants(waits: Waits, message: ServerMessage): ServerMessage {
  if (message.t !== 'resumed') return message;
  const grants = message.grants.map((grant) => (isClosed(waits, grant) ? { ...grant, notOpen: true as const } : grant));
  return { ...message, grants };
}

function isClosed(waits: Waits, { feature, takes }: Pick<WireGrant, 'feature' | 'takes'>): boolean {
  return waits.isWaitingToOpen(feature) || (takes !== undefined && waits.isWaitingToOpen(takes.feature));
}
