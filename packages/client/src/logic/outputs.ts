import type { EndReason } from '@lic/core';
import type { ClientMessage, WireDenial } from '@lic/protocol';
import type { ServerMessage, WireConsumption } from '@lic/protocol/internal';
import type { ClientErrorCode } from '../errors/error-codes.ts';
import type { Holding } from './grants/holding.ts';
import type { CallId, LinkId } from './inputs.ts';

/** Events of a grant. */
export type GrantEvent =
  | { readonly type: 'reconnecting' }
  | { readonly type: 'resumed' }
  | { readonly type: 'moving'; readonly to?: string | null; readonly reason: string }
  | { readonly type: 'lost' }
  | { readonly type: 'ended'; readonly code: EndReason; readonly note?: string };

/** Events of the client. */
export type ClientEvent =
  | { readonly type: 'connected'; readonly server: string; readonly rank: number; readonly term: number }
  | { readonly type: 'disconnected'; readonly server: string; readonly why: string }
  | { readonly type: 'moving'; readonly to: string | null; readonly reason: string }
  | { readonly type: 'serverRefused'; readonly address: string; readonly code: string; readonly message: string };

/** Why a call failed. The driver converts it to an error. */
export type Failure = { readonly code: 'DENIED'; readonly denial: WireDenial } | ClientFailure;

/** A failure other than a denial. */
export interface ClientFailure {
  readonly code: ClientErrorCode;
  readonly message: string;
  readonly details?: Readonly<Record<string, unknown>>;
}

/** The status of a queued checkout. */
export interface QueueStatus {
  /** The position in the queue, counted from 1. */
  readonly position: number;
  /** The estimated time until the servers open for checkouts, ms. Present only while the checkout waits for that. */
  readonly opensInMs?: number;
  /** Set if the checkout waits for a `max` rule of the policy. */
  readonly isAtLimit?: boolean;
}

/** Outputs for connections and the process. */
export type LinkOutput =
  /** Connects to an address. `timeoutFactor` multiplies the timeouts. */
  | { readonly kind: 'dial'; readonly link: LinkId; readonly address: string; readonly timeoutFactor: number }
  /** Opens a second connection to the link's address, verifies the license in its welcome, and closes it. */
  | { readonly kind: 'fetchLicense'; readonly link: LinkId; readonly address: string }
  | { readonly kind: 'send'; readonly link: LinkId; readonly message: ClientMessage }
  /**
   * Closes a connection or cancels a dial; `linkDown` or `linkFailed` need not follow. Without `isOrderly` the
   * connection is reset, since the server might treat an orderly close as the session's disconnect
   * (guarantee L6 Release on disconnect).
   */
  | { readonly kind: 'hangUp'; readonly link: LinkId; readonly isOrderly: boolean }
  /** Whether timers and connections keep the process alive. */
  | { readonly kind: 'keepAlive'; readonly on: boolean };

/** Outputs for calls, grants and listeners. */
export type CallOutput =
  | { readonly kind: 'granted'; readonly call: CallId; readonly holding: Holding }
  /** The grants of a checkout of several features, in the requested order. */
  | { readonly kind: 'grantedAll'; readonly call: CallId; readonly holdings: readonly Holding[] }
  | { readonly kind: 'borrowed'; readonly call: CallId; readonly token: string }
  | { readonly kind: 'consumed'; readonly call: CallId; readonly id: string; readonly consumption: WireConsumption }
  | { readonly kind: 'queued'; readonly call: CallId; readonly status: QueueStatus }
  | { readonly kind: 'answered'; readonly call: CallId; readonly message: ServerMessage }
  | { readonly kind: 'done'; readonly call: CallId }
  | { readonly kind: 'failed'; readonly call: CallId; readonly failure: Failure }
  | { readonly kind: 'grantEvent'; readonly holding: Holding; readonly event: GrantEvent }
  /** The client has lost its connection to the leader, or has one again. */
  | { readonly kind: 'leaderLost' | 'leaderFound'; readonly server: string }
  | { readonly kind: 'clientEvent'; readonly event: ClientEvent };

export type Output = LinkOutput | CallOutput;

export type Emit = (output: Output) => void;
