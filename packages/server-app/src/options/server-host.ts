import type { LedgerResult, PolicyDocument } from '@lic/core';
import type { ClientMessage, ControlRequest, ErrorCode, ErrorMessage, Notice } from '@lic/protocol';

/**
 * A process that runs the single servers of many customers, and lets them sleep (docs/reference/hosting.md). A server
 * with a host takes license time from its runtime as it is, installs its license file when it starts, and runs none of
 * the periodic work that concerns peers or a disk of its own.
 */
export interface ServerHost {
  /** Whether the log may have lost entries. If so, the server records a recovery before it serves. */
  readonly recovery: { isDue(): boolean; done(): Promise<void> };
  /** How long checkouts have to stay closed from now on, if the log says that they are closed, ms. */
  openingWaitMs(longestWaitMs: number): number;
  /** For how long no client of the log's sessions can have reached a server, ms; 0 if that is not known. */
  silentForMs(): number;
  /** The newest gaps in the runtime's time, the oldest first. */
  readonly timeGaps?: (() => readonly TimeGap[]) | undefined;
  /** Whether the process is too busy to receive all heartbeats in time (guarantee B3 Seats outlast overload). */
  isOverloaded(): boolean;
  /** How long it takes until the clients of all its servers have reconnected if the process is lost, ms. */
  returnMs(): number;
  /** Why a client's message is not served; undefined if it is. Asked before the sender is authenticated. */
  refusalOf(
    message: ClientMessage,
    personalKey?: string,
  ): ({ readonly code: ErrorCode } & Pick<ErrorMessage, 'message' | 'details'>) | undefined;
  /** Counts a message, and returns how long the next message of its connection has to wait, ms. */
  delayAfter(message: ClientMessage, personalKey?: string): number;
  /** Called when a message that `delayAfter` has counted is denied, and the server's rate limit of denials applies. */
  readonly onDenied?: (personalKey?: string) => void;
  /**
   * Resolves when a status or an admin request may work. The host charges the server for the time from then until the
   * request's next wait, so a request calls this again before any costly work that follows a wait.
   */
  readonly nextQuerySlice?: () => Promise<void>;
  /** Throws a `LicError` if this policy may not be checked or applied. */
  checkPolicy(document: PolicyDocument): void;
  /** Lets the host install a newer license before a request is denied. Resolves soon, and never rejects. */
  beforeDenial(): Promise<void>;
  /** Takes the place of `beforeDenial` for a checkout that is queued, and so does not ask again. */
  readonly onQueued?: (() => void) | undefined;
  /**
   * Keeps the server from sleeping until the returned function is called. A sleep would renew the budget of early
   * reclaims (guarantee L11 Crashed processes).
   */
  readonly stayAwake?: (() => () => void) | undefined;
  /** The host's own notices about this server's seats, for the status. */
  notices?(): readonly Notice[];
  /** Where the customer renews, for the answer to `me`. */
  renewUrl?(): string | undefined;
  /** Lets the host add an administrator before an unknown key is refused. Resolves soon, and never rejects. */
  beforeUnknownKey?(): Promise<void>;
  /** Resolves once the host has stored the ledger's administrators. A change of them is answered only then. */
  keepAdministrators?(): Promise<void>;
  /** What the server needs to issue personal keys. */
  readonly personalKeys?: {
    /** The customer's label, which is part of each key. */
    readonly label: string;
    /** The check value by which the office knows that this customer's server has issued the key. */
    checkOf(publicKey: string): Promise<string>;
    /** Resolves once the host has stored the ledger's personal keys. A change of them is answered only then. */
    keep(): Promise<void>;
  };
  /** Follows the ledger, for counts that the host keeps outside of it. */
  readonly counter?: {
    /** Called in log order, also for the entries that the log has at the start. */
    applied(result: LedgerResult, index: number): void;
    restored(): void;
    /** Resolves once the counts are durable. The log keeps its entries until then. */
    keep(): Promise<void>;
  };
  /** Called once the server has passed what it missed, and serves sessions. */
  onServing(controls: HostControls): void;
  /** Called when a command was applied or the server's state has changed. It must not stop the server synchronously. */
  onChange(): void;
  /** Called if the server can't begin to serve. */
  onFailed(error: unknown): void;
}

/** A span of license time in which a host did not run: its downtime, or a step of its clock. */
export interface TimeGap {
  readonly fromMs: number;
  readonly toMs: number;
  /** Why the host has followed a step of its clock. Undefined for downtime, unless that is still provisional. */
  readonly step?: 'start' | 'agreed' | 'accepted' | undefined;
}

/** What a host can do with a server that serves. */
export interface HostControls {
  /** Puts the license file into force, unless it is. Throws why it is refused, and the errors of consensus. */
  installLicense(): Promise<void>;
  /** Deletes the usage files that are older than this many days, but never the newest. Resolves to their number. */
  readonly deleteOldUsage?: (nowMs: number, keepDays: number) => Promise<number>;
  /** Carries out an admin request with the role of the server's own token. */
  administer(request: ControlRequest): Promise<{ readonly message: string; readonly result: Record<string, unknown> }>;
}
