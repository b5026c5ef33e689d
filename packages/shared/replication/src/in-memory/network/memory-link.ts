import type { MemoryConnection } from './memory-connection.ts';
import type { Pipe } from './pipe.ts';

/** A connection's two pipes, and its ends as far as they exist. */
export interface MemoryLink {
  readonly hosts: readonly [dialer: string, acceptor: string];
  readonly up: Pipe;
  readonly down: Pipe;
  /** The dialer's port, once the dial is accepted. */
  sourcePort?: number;
  /** The dial has neither been accepted nor refused yet. */
  isDialing: boolean;
  /** The kernel has accepted the dial, which waits for its handshake. */
  isQueued?: boolean;
  /** The dialer aborted before it learned whether the dial was accepted. */
  isGivenUp: boolean;
  dialed: MemoryConnection | undefined;
  accepted: MemoryConnection | undefined;
}

/** One process on a host, from its start to its death. */
export interface MemoryProcess {
  readonly host: string;
  isAlive: boolean;
}

/** The transports' view of the network. */
export interface NetworkCore {
  readonly listeners: Map<string, MemoryListener>;
  /** Returns a port that has never been used. */
  freePort(): number;
  /** The host's address as other hosts see it. */
  seenAs(host: string): string;
  openLink(dialer: string, acceptor: string): MemoryLink;
  /** Called when an end is gone; a link without ends is forgotten. */
  release(link: MemoryLink): void;
  /** Decides at random whether a frame causes the loss of its connection. */
  takesConnection(): boolean;
}

/** A listening socket. */
export interface MemoryListener {
  readonly host: string;
  accept(link: MemoryLink): void;
}

/** Resets both ends simultaneously. */
export function breakLink({ dialed, accepted, up, down }: MemoryLink): void {
  if (dialed === undefined && accepted === undefined) return;
  up.cut();
  down.cut();
  dialed?.receive({ kind: 'reset' });
  accepted?.receive({ kind: 'reset' });
}
