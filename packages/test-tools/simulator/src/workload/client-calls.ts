import type { EndReason } from '@lic/core';

/** One call of a product to its client library. */
export interface ClientCall {
  /** From 1, in the order in which the calls of a run began. */
  readonly id: number;
  readonly client: string;
  readonly kind: 'checkout' | 'checkin';
  readonly feature: string;
  /** Seats. */
  readonly count: number;
  /** For a checkout: the fewest seats that will do. */
  readonly countMin: number;
  /** For a checkout: how long it may wait in the queue, ms; 0: not at all. */
  readonly waitMs: number;
  /** The same number for all calls that form one checkout of several features. */
  readonly together?: number | undefined;
  /** For a checkin: the grant's id. */
  readonly grant: string | undefined;
}

/** The outcome of a call. */
export type ClientOutcome =
  | { readonly kind: 'granted'; readonly grant: string; readonly version: string; readonly count: number }
  /** The servers denied the call, so it took no seats. */
  | { readonly kind: 'denied'; readonly code: string }
  /** A checkin is committed. */
  | { readonly kind: 'done' }
  /** No answer came in time, or the call was aborted. It may have taken effect, or may still do so. */
  | { readonly kind: 'unknown'; readonly code: string };

/** Observes clients' calls and their outcomes, in real-time order. A call of a client that is killed never returns. */
export interface CallObserver {
  onCall(call: ClientCall): void;
  onReturn(call: ClientCall, outcome: ClientOutcome): void;
  /** A client learned that its grant has ended. */
  onEnded(client: string, grant: string, reason: EndReason): void;
}
