import type { CloseReason } from './transport.ts';

/** Identifies a member of the triad: its identity key as text (`ed25519:…`). */
export type PeerId = string;

/** A named channel of an authenticated link to a peer. Frames are ordered. */
export interface PeerLink {
  readonly peer: PeerId;
  /** An id that changes with each start of the peer's process. */
  readonly bootId: string;
  /**
   * Sends one binary frame. Returns `false` above the high-water mark: then hold back bulk data. Frames are dropped
   * after the end.
   */
  send(frame: Uint8Array): boolean;
  /** Resolves when bulk data may be sent again, and at the link's end. */
  drained(): Promise<void>;
  /** Sets the only receiver. Earlier frames are kept for it, limited by the transport's backpressure. */
  onFrame(receiver: (frame: Uint8Array) => void): void;
  /** Called once at the end of the link. `replaced` means that another link to the same process has replaced it. */
  onClose(listener: (reason: CloseReason | { readonly kind: 'replaced'; readonly message: string }) => void): void;
}

/** A named channel of all links. */
export interface PeerChannel {
  /**
   * Sets the only listener for links. It is called at once for each open link, and then for each new one. At most one
   * link per peer is current; a new one is reported before the old one's close event with kind `replaced`.
   */
  onLink(listener: (link: PeerLink) => void): void;
}

/**
 * Authenticated links between the servers of one triad. Both ends have proved their identity keys by signing the
 * other's nonce, and have named the same triad instance, before a link is reported.
 */
export interface PeerNetwork {
  readonly self: PeerId;
  /** The other servers that may have links now. */
  peers(): readonly PeerId[];
  /**
   * Returns a channel by name (`consensus`, `clock`, `admin`, …; at most 32 characters), always the same object for one
   * name.
   */
  channel(name: string): PeerChannel;
  /**
   * Adds a listener for the loss of a peer: the last link to it has closed, not as `replaced` or `renewing`, and a new
   * dial was refused, or unanswered for 10 to 30 ms (guarantee F3 Detecting a loss).
   */
  onLost(listener: (peer: PeerId) => void): void;
}
