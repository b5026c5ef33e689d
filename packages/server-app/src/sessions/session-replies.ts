import { type GrantView, type LedgerReply, type QueueView, wordedDenial } from '@lic/core';
import type { ServerMessage, WireGrant, WireQueuePlace } from '@lic/protocol';
import { errorReply } from '../clients/refusals.ts';
import { masked } from '../status/masked.ts';

/** The request that is answered. */
export interface Answered {
  /** Its id on the connection. Absent in messages that the client did not ask for. */
  readonly id?: number;
  readonly seq: number;
  /** The asking user, whose own seats are not masked in a denial. */
  readonly user: string | undefined;
  /** Everybody may see who holds seats. */
  readonly areNamesPublic?: boolean | undefined;
}

/** Makes the client's answer from the ledger's reply. */
export function replyMessage(asked: Answered & { readonly id: number }, reply: LedgerReply): ServerMessage {
  const { id, seq } = asked;
  switch (reply.kind) {
    case 'granted': {
      const granted = { t: 'granted', id, seq, epoch: reply.epoch, grant: wireGrant(reply.grant) } as const;
      return reply.more === undefined ? granted : { ...granted, more: reply.more.map(wireGrant) };
    }
    case 'queued':
      return { t: 'queued', id, seq, epoch: reply.epoch, place: wirePlace(reply.entry) };
    case 'denied':
      return deniedMessage(asked, reply);
    case 'done':
      return { t: 'done', id, seq, epoch: reply.epoch };
    case 'consumed':
      return { t: 'consumed', id, seq, epoch: reply.epoch, consumption: { ...reply.consumption } };
    case 'resumed':
      return {
        t: 'resumed',
        id,
        epoch: reply.epoch,
        grants: reply.grants.map(wireGrant),
        queue: reply.queue.map(wirePlace),
        ended: reply.ended.map(({ grant, reason }) => ({ grant, reason })),
      };
    case 'refused':
      return errorReply(reply.code, reply.message, {
        id,
        ...(reply.reason === undefined ? {} : { reason: reply.reason }),
      });
    case 'ok':
    // `BorrowService` answers it with a token.
    case 'borrowed':
      return errorReply('INTERNAL', 'The ledger answered a session as it answers an administrator.', { id });
    case 'rejected':
      return errorReply('REFUSED', reply.message, { id, details: { reason: reply.code } });
  }
}

/** The ledger's advice in a denial, and its replacement if the holders are masked. */
const advice = {
  shown: 'or ask one of the holders to check in.',
  masked: 'or ask the administrator, who can see the holders.',
} as const;

/** Makes the message of a denial. Other users who hold seats are masked, as in a status without a token, unless names are public. */
export function deniedMessage(
  { user, areNamesPublic = false, ...to }: Answered,
  reply: Pick<Extract<LedgerReply, { kind: 'denied' }>, 'epoch' | 'denial'>,
): ServerMessage {
  const { holders, versions, ...facts } = wordedDenial(reply.denial);
  const isMasked = (holder: { readonly user: string }) => !areNamesPublic && holder.user !== user;
  return {
    t: 'denied',
    ...to,
    epoch: reply.epoch,
    denial: {
      ...facts,
      ...(holders?.some(isMasked) === true ? { message: facts.message.replace(advice.shown, advice.masked) } : {}),
      ...(holders === undefined
        ? {}
        : { holders: holders.map((holder) => (isMasked(holder) ? { ...holder, ...masked } : { ...holder })) }),
      ...(versions === undefined ? {} : { versions: [...versions] }),
    },
  };
}

/** A grant as its client is told of it. */
export function wireGrant(grant: GrantView): WireGrant {
  const {
    id,
    feature,
    version,
    count,
    sinceMs,
    leaseMs,
    reclaim,
    checkoutSeq,
    expiresAtMs,
    inGrace,
    overdraft,
    share,
    takes,
    vendorData,
    ending,
  } = grant;
  // Clients are only told of these two states.
  const state = grant.state === 'ending' ? 'ending' : 'active';
  const shown: WireGrant = { id, feature, version, count, sinceMs, leaseMs, reclaim, state, checkoutSeq };
  if (expiresAtMs !== undefined) shown.expiresAtMs = expiresAtMs;
  if (inGrace !== undefined) shown.inGrace = inGrace;
  if (overdraft !== undefined) shown.overdraft = overdraft;
  if (share !== undefined) shown.share = share;
  if (takes !== undefined) shown.takes = takes;
  if (vendorData !== undefined) shown.vendorData = vendorData;
  return ending === undefined ? shown : { ...shown, ending };
}

/** A queue place as its client is told of it. */
export function wirePlace(place: QueueView): WireQueuePlace {
  const { id, feature, count, checkoutSeq, position, untilMs } = place;
  return { id, feature, count, checkoutSeq, position, untilMs };
}
