import type { Socket } from 'node:net';
import type { WireDenial } from '@lic/protocol';

/** A grant in the output of `lic checkout --json` and the agent. */
export interface GrantFacts {
  readonly id: string;
  readonly feature: string;
  readonly version: string;
  readonly count: number;
  /** ISO, license time. */
  readonly since: string;
  readonly leaseMs: number;
}

/** An event of a grant (`GrantEvents` of the client) as JSON. With several features it names its `grant`. */
export type SeatEvent = { readonly grant?: string } & (
  | { readonly event: 'reconnecting' | 'resumed' | 'lost' }
  | { readonly event: 'moving'; readonly reason: string; readonly to?: string }
  | {
      readonly event: 'ended';
      /** An `EndReason` of the servers, or `agentStopped` or `agentGone` if the agent that held it has ended. */
      readonly code: string;
      readonly note?: string;
    }
);

/** Seats held for this process, by its own client or by an agent. */
export interface HeldSeats {
  /** In the order of the requested features. */
  readonly grants: readonly GrantFacts[];
  /** The connection to the agent, if one holds the seats. They last while any process keeps it open. */
  readonly connection?: Socket;
  /**
   * Keeps seats that the servers end taken until {@link HeldSeats.giveBack} or the reclaim timeout (guarantee L5 Ending
   * grants). By default they are free immediately.
   */
  deferAcknowledgement(): void;
  /** Reports events to `listener`, in place of the previous one. */
  listen(listener: (event: SeatEvent) => void): void;
  /** Gives all seats back. Never rejects, waits at most 2 s, and may be repeated. */
  giveBack(): Promise<void>;
}

/** Why nothing was granted: a denial with its facts, or another error. Also a line of `lic checkout --json`. */
export type Refusal = { readonly granted: false; readonly code: string; readonly message: string } & Partial<
  Omit<WireDenial, 'code' | 'message'>
>;

/** A checkout's position in the queue: see the client's `onQueued`. */
export interface QueuePlace {
  readonly position: number;
  readonly opensInMs?: number;
  readonly isAtLimit?: boolean;
}

/** Options of a checkout. */
export interface TakeOptions {
  /** Aborts the checkout, also in the queue. */
  readonly signal: AbortSignal;
  onQueued(place: QueuePlace): void;
}

/** Whether seats were granted. */
export function isHeld(outcome: HeldSeats | Refusal): outcome is HeldSeats {
  return 'grants' in outcome;
}

/** The first line for granted seats. `grant` is the first grant; with several features `grants` has all. */
export function grantedLine(grants: readonly GrantFacts[]): object {
  return { granted: true, grant: grants[0], ...(grants.length > 1 ? { grants } : {}) };
}
