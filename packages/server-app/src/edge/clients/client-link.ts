import type { CloseReason, PeerId } from '@lic/interfaces';
import type { HelloMessage, ServerMessage } from '@lic/protocol/internal';

/** The license that a server has shown to a client in its welcome. */
export interface ShownLicense {
  readonly hash: string;
  /** The ids of the keys that have signed its files. */
  readonly signers: readonly string[];
}

/** The process that a client has named in its hello. Its `machine` must appear in no log, status or error. */
export type ClientProcess = NonNullable<HelloMessage['process']>;

/** A client's connection after its hello, as the services see it. */
export interface ClientLink {
  /** The number that identifies this connection in the server's log. */
  readonly id: number;
  readonly remote: string;
  /** The client's host, as policies and records see it. */
  readonly address: string;
  /** Clients with the same key share the limits of one address. */
  readonly limitKey: string;
  /** The version of the client protocol that was negotiated; 0 before the welcome. */
  readonly protocol: number;
  /**
   * The challenge that administrators sign with their requests on this connection; undefined before the welcome, and
   * for a relayed client.
   */
  readonly challenge: string | undefined;
  /** The license that the client was greeted with; undefined before that. */
  shownLicense?: ShownLicense | undefined;
  /** The client's process; undefined if it has named none. */
  readonly process?: ClientProcess | undefined;
  /** The standby that relays this client; undefined if it is connected to this server. */
  readonly relayedBy: PeerId | undefined;
  /**
   * Whether the client has asked to be relayed while this server is not the leader. It is false for a client that is
   * relayed already.
   */
  readonly mayBeRelayed: boolean;
  /** Whether the client is an HTTP caller with the token of an administrator. */
  readonly hasRole?: boolean | undefined;
  /** The public key of the personal key that the client has proved to the server's host. */
  readonly personalKey?: string | undefined;
  /** Whether the client has connected through a trusted proxy. */
  readonly isProxied?: boolean | undefined;
  /** Whether the connection uses TLS. */
  readonly isEncrypted: boolean;
  readonly isOpen: boolean;
  /** How the connection ended; undefined while it has not. */
  readonly end: CloseReason | undefined;
  /** Whether a session was ever bound to the connection. */
  readonly hasSession?: boolean;
  /** Called when a session is bound to the connection, which may have more requests in flight from then on. */
  beginSession(): void;
  /** Sends a message, or drops it if the connection has ended. */
  send(message: ServerMessage): void;
  /**
   * Like `send`, for a message that thousands of clients may get simultaneously. It keeps its order, but may leave
   * later.
   */
  notify(message: ServerMessage): void;
  /** Sends a message that is encoded already. */
  sendText(text: string): void;
  /**
   * Sends a message of the leader to a relayed client. This refunds one message to that client's rate limit here, so
   * only the leader's rate limit applies.
   */
  sendRelayed(text: string): void;
  /** Closes the connection after all pending messages. */
  close(): void;
}

/** The server that relays a client, and what it has agreed on with that client. */
export interface RelayedBy {
  readonly peer: PeerId;
  readonly protocol: number;
  readonly shownLicense?: ShownLicense | undefined;
  readonly process?: ClientProcess | undefined;
}
