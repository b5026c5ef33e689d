import type { AddedLine } from '../../usage/chain.ts';
import type { Denial } from './denial.ts';
import type { EndReason, SessionEnd } from './end-reasons.ts';
import type { LedgerEvent } from './events.ts';
import type { ConsumptionView, GrantView, QueueView } from './views.ts';

/** Why a request of a session was refused as a whole. */
export type RefusalCode =
  /** The request's grant or queue entry, or its session, has ended: `reason` says why. Final. */
  | 'ENDED'
  /** A newer connection of the session exists. */
  | 'SUPERSEDED'
  /** The session is not known, and this is not its first request. It was not executed. */
  | 'UNKNOWN_SESSION'
  /**
   * An unknown grant, a wrong secret, a dropped or out-of-order sequence number, a cancelled checkout, or a malformed
   * request.
   */
  | 'REFUSED';

/** The reply of `apply` to the proposer. */
export type LedgerReply =
  /**
   * The seats are granted. `more` has the other grants of a checkout of several features. A retry gets the grants that
   * have not ended.
   */
  | {
      readonly kind: 'granted';
      readonly epoch: number;
      readonly grant: GrantView;
      readonly more?: readonly GrantView[];
    }
  | { readonly kind: 'queued'; readonly epoch: number; readonly entry: QueueView }
  | { readonly kind: 'denied'; readonly epoch: number; readonly denial: Denial }
  /** A checkin, acknowledge, cancel or goodbye was carried out, now or earlier. */
  | { readonly kind: 'done'; readonly epoch: number }
  | {
      readonly kind: 'resumed';
      readonly epoch: number;
      /** The session's current grants. All others have ended. */
      readonly grants: readonly GrantView[];
      readonly queue: readonly QueueView[];
      /** The remembered grants that have ended, in case the client does not know of their end yet. */
      readonly ended: readonly { readonly grant: string; readonly reason: EndReason }[];
    }
  | {
      readonly kind: 'refused';
      readonly code: RefusalCode;
      readonly message: string;
      readonly reason?: EndReason;
      readonly epoch?: number;
    }
  | { readonly kind: 'borrowed'; readonly epoch: number; readonly borrow: GrantView }
  | { readonly kind: 'consumed'; readonly epoch: number; readonly consumption: ConsumptionView }
  /** For administrative and internal commands: success, or the reason for the rejection. */
  | { readonly kind: 'ok' }
  | {
      readonly kind: 'rejected';
      readonly code: string;
      readonly message: string;
      /** The facts in the message, for programs. */
      readonly details?: Readonly<Record<string, string | number>>;
    };

/** The result of `apply`. */
export interface LedgerResult {
  readonly reply: LedgerReply;
  readonly events: readonly LedgerEvent[];
  /** The lines that the command adds to the usage record; nothing before ledger version 5. */
  readonly lines: readonly AddedLine[];
}

/** A request that is refused as a whole: nothing was run. */
export function refused(code: RefusalCode, message: string, reason?: EndReason): LedgerReply {
  return reason === undefined ? { kind: 'refused', code, message } : { kind: 'refused', code, message, reason };
}

/** The refusal of a request whose session has ended or never began. */
export function refuseSession(reason: SessionEnd): LedgerReply {
  return reason === 'denied'
    ? refused('ENDED', 'The first request of the session was denied, so there is no session. Begin a new one.')
    : refuseEnded('The session', reason);
}

/** The refusal of a request whose grant or session has ended. */
export function refuseEnded(what: string, reason: EndReason): LedgerReply {
  return refused('ENDED', `${what} has ended (${reason}). Check out again.`, reason);
}

export const superseded: LedgerReply = refused(
  'SUPERSEDED',
  'A newer connection of this session exists: only that one is served.',
);

/** An administrative or internal command that took no effect, and why. */
export function rejected(code: string, message: string): Rejection {
  return { kind: 'rejected', code, message };
}

/** An administrative or internal command that took effect. */
export const ok: LedgerReply = { kind: 'ok' };

/** The reply to a command that the ledger refuses. */
export type Rejection = Extract<LedgerReply, { kind: 'rejected' }>;
