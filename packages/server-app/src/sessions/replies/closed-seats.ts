// A recovered log may have a seat whose answer never reached its client, and the lost servers may have given that seat
// to somebody else. So no answer hands out a seat before its feature opens (guarantee M5 Recovery).
import type { GrantView, LedgerReply } from '@lic/core';
import type { OpeningViews } from '@lic/core/internal';

type Waits = Pick<OpeningViews, 'isWaitingToOpen'>;

/** Sequence numbers begin at 1. */
const noCheckoutSeq = 0;

/** Whether the reply hands out a seat of a closed feature, as only the reply to a repeated request can. */
export function handsOutClosedSeat(waits: Waits, reply: LedgerReply): boolean {
  if (reply.kind === 'borrowed') return isClosed(waits, reply.borrow);
  if (reply.kind !== 'granted') return false;
  return isClosed(waits, reply.grant) || (reply.more?.some((grant) => isClosed(waits, grant)) ?? false);
}

/** Lists the grants of closed features as the answer to no checkout, so that only a client that holds them keeps them. */
export function withoutClosedAnswers(waits: Waits, reply: LedgerReply): LedgerReply {
  if (reply.kind !== 'resumed') return reply;
  const grants = reply.grants.map((grant) =>
    isClosed(waits, grant) ? { ...grant, checkoutSeq: noCheckoutSeq } : grant,
  );
  return { ...reply, grants };
}

function isClosed(waits: Waits, { feature, takes }: Pick<GrantView, 'feature' | 'takes'>): boolean {
  return waits.isWaitingToOpen(feature) || (takes !== undefined && waits.isWaitingToOpen(takes.feature));
}
