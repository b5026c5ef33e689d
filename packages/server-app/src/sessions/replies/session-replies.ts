import type { GrantView, LedgerReply, QueueView } from '@lic/core';
import { wordedDenial, wordedRefusal } from '@lic/core/internal/ledger';
import type { ServerMessage, WireGrant, WireQueuePlace } from '@lic/protocol/internal';
import { errorReply } from '../../edge/clients/refusals.ts';
import { notesMax } from '../holds/ending-grants.ts';
import { type Claimed, maskedDenial, type UserKey } from './masked-denial.ts';

/** The request that is answered. */
export interface Answered {
  /** The request's id on the connection. It is absent in messages that the client did not ask for. */
  readonly id?: number;
  readonly seq: number;
  /** The client's own names, which are not masked in a denial. */
  readonly claimed?: Claimed | undefined;
  readonly userKey?: UserKey | undefined;
  /** Whether the client may see the names of others, because it has a role or names are public. */
  readonly seesNames?: boolean | undefined;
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
        grants: listedGrants(reply.grants),
        queue: reply.queue.map(wirePlace),
        ended: reply.ended.map(({ grant, reason }) => ({ grant, reason })),
      };
    case 'refused':
      return errorReply(reply.code, wordedRefusal(reply.message), {
        id,
        ...(reply.reason === undefined ? {} : { reason: reply.reason }),
      });
    case 'ok':
    // `BorrowService` answers a borrow, with a token.
    case 'borrowed':
      return errorReply('INTERNAL', 'The ledger returned an administrative reply to a session request.', { id });
    case 'rejected':
      return errorReply('REFUSED', wordedRefusal(reply.message), { id, details: { reason: reply.code } });
  }
}

/**
 * Makes the message of a denial that is still in its stored wording. Every denial that a client gets passes here, where
 * the names of others are masked, and the message is then reworded.
 */
export function deniedMessage(
  { claimed, userKey, seesNames = false, ...to }: Answered,
  { epoch, denial }: Pick<Extract<LedgerReply, { kind: 'denied' }>, 'epoch' | 'denial'>,
): ServerMessage {
  const { holders, versions, ...facts } = wordedDenial(seesNames ? denial : maskedDenial(denial, claimed, userKey));
  return {
    t: 'denied',
    ...to,
    epoch,
    denial: {
      ...facts,
      ...(holders === undefined ? {} : { holders: [...holders] }),
      ...(versions === undefined ? {} : { versions: [...versions] }),
    },
  };
}

/** All grants of a session. Only the first `notesMax` ending ones have their note. */
function listedGrants(grants: readonly GrantView[]): WireGrant[] {
  let notes = 0;
  return grants.map((grant) => {
    const { ending } = grant;
    if (ending?.note === undefined || ++notes <= notesMax) return wireGrant(grant);
    return wireGrant({ ...grant, ending: { reason: ending.reason } });
  });
}

/** A grant as it is sent to its client. */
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
    booked,
  } = grant;
  // Clients see only these two states.
  const state = grant.state === 'ending' ? 'ending' : 'active';
  const shown: WireGrant = { id, feature, version, count, sinceMs, leaseMs, reclaim, state, checkoutSeq };
  // A client ends a grant whose version has changed.
  if (grant.grantedVersion !== undefined) shown.version = grant.grantedVersion;
  if (expiresAtMs !== undefined) shown.expiresAtMs = expiresAtMs;
  if (inGrace !== undefined) shown.inGrace = inGrace;
  if (overdraft !== undefined) shown.overdraft = overdraft;
  if (share !== undefined) shown.share = share;
  // The holder of a booking is told what it booked, however many seats checkouts have drawn.
  if (booked !== undefined) shown.count = booked.count;
  if (takes !== undefined) shown.takes = booked === undefined ? takes : { ...takes, count: booked.seats };
  if (vendorData !== undefined) shown.vendorData = vendorData;
  return ending === undefined ? shown : { ...shown, ending };
}

/** A queue entry as it is sent to its client. */
export function wirePlace(place: QueueView): WireQueuePlace {
  const { id, feature, count, checkoutSeq, position, untilMs } = place;
  return { id, feature, count, checkoutSeq, position, untilMs, ...(place.limit === 'waiting' && { isAtLimit: true }) };
}
