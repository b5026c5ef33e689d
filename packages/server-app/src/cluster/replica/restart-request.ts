import type { Notice } from '@lic/protocol';

/** Asks for a server to be started again in its process, on the same addresses. */
export interface RestartRequest {
  /** The reason for the restart, as a sentence for the status and the log. */
  readonly why: string;
  /**
   * Changes the data directory while the server is stopped; opens the store and closes it. Called until it has
   * succeeded once. A crash or an error at any point must leave a directory from which this function, or a new process,
   * can continue.
   */
  prepare(): Promise<void>;
  /** Whether an operator has said that the shared log may have lost entries. */
  readonly isRecovering?: boolean;
  /** A notice that is reported for a while after the restart, since a restart is too short for anybody to see it. */
  readonly notice?: Notice;
}

/** A restart that keeps the data: whatever failed in memory, on a file descriptor or in a service is tried again. */
export function restartAsIs(why: string): RestartRequest {
  return { why, prepare: async () => {} };
}

/** A server's handle on its supervisor, which outlives it. */
export interface SupervisorHandle {
  /**
   * Listens on the server's addresses, once for all restarts. From now on connections are given to the server that
   * called it.
   */
  open(): Promise<void>;
  /** Closes the listeners permanently. */
  close(): Promise<void>;
  /** How long a connection waits at most to be accepted, ms. */
  longestWaitMs(): number;
  /** Whether a trusted proxy keeps refusing this server's certificate. */
  isCertificateRefused(): boolean;
  /** Returns the notices about proxies that refuse the certificate, and about this server's restart if it is recent. */
  notices(): readonly Notice[];
  /**
   * Stops the server that calls it and starts another one. Returns immediately; does nothing while a restart is in
   * progress.
   */
  restart(request: RestartRequest): void;
}
