import type { Logger, PeerId, PeerNetwork } from '@lic/interfaces';
import type { ClientMessage, ServerState } from '@lic/protocol';
import type { HelloMessage } from '@lic/protocol/internal';
import type { ClientLink } from '../clients/client-link.ts';
import { errorReply } from '../clients/refusals.ts';
import { RelayLink, type RelayLinkOwner, type Serving } from './relay-link.ts';

type Request = Exclude<ClientMessage, HelloMessage>;

/** The dependencies of {@link Relays}. */
export interface RelaysParts extends Pick<RelayLinkOwner, 'accept' | 'onEnded'> {
  readonly logger: Logger;
  readonly peers: Pick<PeerNetwork, 'channel'>;
  readonly status: Serving & {
    view(): { readonly state: ServerState; readonly leader: PeerId | null };
    onChange(listener: () => void): unknown;
    changed(): void;
  };
}

/**
 * Serves clients that reach only a standby (guarantee F5 Relay): the standby relays their
 * messages to the leader, over the authenticated link between the two.
 */
export class Relays {
  readonly #parts: RelaysParts;
  readonly #links = new Map<PeerId, RelayLink>();

  constructor(parts: RelaysParts) {
    this.#parts = parts;
    const { logger, peers, status, accept, onEnded } = parts;
    status.onChange(() => this.#follow());
    peers.channel('relay').onLink((peerLink) => {
      const link = new RelayLink(peerLink, { logger, accept, onEnded, onServes: () => status.changed() });
      this.#links.set(peerLink.peer, link);
      link.announceServing(status);
      peerLink.onClose(({ message }) => {
        if (this.#links.get(peerLink.peer) === link) this.#links.delete(peerLink.peer);
        link.end(`The link to the other server was closed: ${message}`);
        status.changed();
      });
    });
  }

  /** Whether this server can relay: it is a standby, and the leader is linked and serves sessions. */
  get isOpen(): boolean {
    return this.#leaderLink !== undefined;
  }

  /**
   * Whether a request that is sent to this server may say whom it is for. A standby also relays while its own ledger is
   * behind, as after a restart, so it asks the leader too.
   */
  get hasHolderFields(): boolean {
    return this.#parts.status.hasHolderFields || this.#leaderLink?.hasHolderFields === true;
  }

  /** Notifies the peers whether sessions are served here, and ends relays to a server that is not the leader. */
  #follow(): void {
    const leaderLink = this.#leaderLink;
    for (const link of this.#links.values()) {
      link.announceServing(this.#parts.status);
      if (link !== leaderLink) link.leaveAll('The leader changed.');
    }
  }

  /** Relays a client's message to the leader. Returns false if this server can't do that. */
  pass(client: ClientLink, message: Request): boolean {
    const leaderLink = this.#leaderLink;
    if (!client.mayBeRelayed || client.protocol > (leaderLink?.protocolMax ?? 0)) return false;
    // A dropped heartbeat gets no answer, so it extends no lease.
    if (leaderLink?.pass(client, this.#forLeader(message)) === false && 'id' in message)
      client.send(errorReply('BUSY', 'Too many requests are queued for forwarding to the leader.', { id: message.id }));
    return true;
  }

  /** Ends the relay of a client whose connection has ended. */
  closed(client: ClientLink): void {
    for (const link of this.#links.values()) link.leave(client, "The client's connection was closed.");
  }

  /** Leaves out the optional fields for which a leader of the previous release would refuse the message. */
  #forLeader(message: Request): Request {
    // No leader sees the close of a relayed connection, so none has a use for `exiting`.
    if (message.t === 'heartbeat') return { ...message, exiting: undefined };
    return 'label' in message && !this.hasHolderFields ? { ...message, label: undefined } : message;
  }

  get #leaderLink(): RelayLink | undefined {
    const { state, leader } = this.#parts.status.view();
    const link = state === 'standby' && leader !== null ? this.#links.get(leader) : undefined;
    return link === undefined || link.protocolMax === null ? undefined : link;
  }
}
