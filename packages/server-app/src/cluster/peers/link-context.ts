import type { Logger, PeerId, Runtime, SignatureScheme, Transport } from '@lic/interfaces';
import type { ChannelRegistry } from './channel-registry.ts';
import type { HandshakeSelf } from './handshake.ts';
import type { Refusals } from './refusals.ts';

/** Timeouts of links, ms. */
export interface LinkTimes {
  /**
   * An old link that does not answer a probe within this time, plus a round trip, counts as lost (guarantee M6
   * Duplicate identity).
   */
  readonly probeMs: number;
  /** The interval at which a link is checked for silence. */
  readonly watchMs: number;
  readonly redialMinMs: number;
  readonly redialMaxMs: number;
  /** How long one dial may take until the transport is connected. */
  readonly dialMsMax: number;
  /** How long a peer's notice that the identity is in use stays valid once the peer can't be reached. */
  readonly identityHeldMs: number;
  /** How long the replacement of a link may take before the peer counts as lost. */
  readonly replacementMsMax: number;
  /** Picks at random how long a new dial may stay unanswered before the peer counts as lost. */
  lossJitterMs(): number;
}

/** The context that the links to all peers share. */
export interface LinkContext {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly scheme: SignatureScheme;
  readonly self: HandshakeSelf;
  readonly transports: readonly Transport[];
  readonly channels: ChannelRegistry;
  readonly refusals: Refusals;
  readonly times: LinkTimes;
  onLost(peer: PeerId): void;
  onChange(): void;
}
