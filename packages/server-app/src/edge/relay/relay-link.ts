import type { CloseReason, Connection, Logger, PeerLink } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { ClientMessage } from '@lic/protocol';
import { encodeClientMessage, protocolVersions } from '@lic/protocol/internal';
import type { ClientLink, RelayedBy } from '../clients/client-link.ts';
import { isOverHttp } from '../clients/over-http.ts';
import { FairOutbox } from './fair-outbox.ts';
import {
  decodeRelayFrame,
  encodeRelayJson,
  encodeRelayText,
  endSchema,
  MessageParts,
  openSchema,
  type RelayFrame,
  readRelayJson,
  relayFrame,
  servesSchema,
} from './relay-frames.ts';
import { RelayedConnection } from './relayed-connection.ts';

/** What a server offers to the clients of its peers. */
export interface Serving {
  readonly isServing: boolean;
  readonly hasHolderFields: boolean;
}

/** The callbacks of a link's owner. */
export interface RelayLinkOwner {
  readonly logger: Logger;
  /** Takes the connection of a client that the peer has greeted. */
  accept(connection: Connection, relayedBy: RelayedBy): void;
  /** Called when the peer has started or stopped serving sessions. */
  onServes(): void;
  /** Called when the relay of a client of this server has ended, although the client is still connected. */
  onEnded(client: ClientLink): void;
}

/** A client of this server that is relayed to the peer. */
interface Outgoing {
  readonly relay: number;
  readonly client: ClientLink;
  readonly answer: MessageParts;
}

/** A client of the peer that is served here. */
interface Incoming {
  readonly connection: RelayedConnection;
  readonly message: MessageParts;
}

/**
 * The relays over one link to another server. They go in both directions, since leadership may move between the two
 * while the link lasts.
 */
export class RelayLink {
  /** The highest version of the client protocol that the peer serves; null if it serves no sessions. */
  protocolMax: number | null = null;
  /** Whether the peer honors a request's `user`, `project` and `label`. */
  hasHolderFields = false;
  readonly #link: PeerLink;
  readonly #owner: RelayLinkOwner;
  readonly #outbox: FairOutbox;
  readonly #outgoing = new Map<ClientLink, Outgoing>();
  readonly #byRelay = new Map<number, Outgoing>();
  readonly #incoming = new Map<number, Incoming>();
  #lastRelay = 0;
  #announcedServing = false;
  #announcedHolderFields = false;

  constructor(link: PeerLink, owner: RelayLinkOwner) {
    this.#link = link;
    this.#owner = owner;
    this.#outbox = new FairOutbox(link);
    link.onFrame((frame) => {
      const read = decodeRelayFrame(frame);
      if (read !== undefined) this.#receive(read);
    });
  }

  /** Notifies the peer whether sessions are served here, and with which fields. */
  announceServing({ isServing, hasHolderFields }: Serving): void {
    const holderFields = isServing && hasHolderFields;
    if (isServing === this.#announcedServing && holderFields === this.#announcedHolderFields) return;
    this.#announcedHolderFields = holderFields;
    this.#announcedServing = isServing;
    const protocol = isServing ? protocolVersions.max : null;
    // Without `bookings`, a standby of 1.1.0 would remove the key of a booking from each checkout.
    this.#link.send(encodeRelayJson(relayFrame.serves, 0, { protocol, bookings: true, holderFields }));
  }

  /** Relays a client's message. Returns false if too many bytes are already queued, and the message is dropped. */
  pass(client: ClientLink, message: ClientMessage): boolean {
    // The relay on which the question came has ended, so the leader awaits no answer.
    if (message.t === 'processesEnded' && !this.#outgoing.has(client)) return true;
    const outgoing = this.#outgoing.get(client) ?? this.#open(client);
    if (outgoing === undefined || this.#outbox.waitingBytes(asked(outgoing.relay)) > limits.relays.requestsBytesMax)
      return false;
    this.#outbox.add(asked(outgoing.relay), encodeRelayText('asked', outgoing.relay, encodeClientMessage(message)));
    return true;
  }

  /** Ends the relay of a client. */
  leave(client: ClientLink, message: string): void {
    const outgoing = this.#outgoing.get(client);
    if (outgoing === undefined) return;
    this.#forget(outgoing);
    this.#outbox.add(asked(outgoing.relay), [encodeRelayJson(relayFrame.left, outgoing.relay, { message })]);
  }

  /** Ends the relays of all clients of this server. */
  leaveAll(message: string): void {
    this.#logEnd(message);
    for (const client of [...this.#outgoing.keys()]) this.leave(client, message);
  }

  /** Ends all relays, because the link to the peer has ended. */
  end(message: string): void {
    this.protocolMax = null;
    for (const { connection } of [...this.#incoming.values()]) connection.gone(message);
    this.#incoming.clear();
    this.#logEnd(message);
    const outgoing = [...this.#outgoing.values()];
    for (const each of outgoing) this.#forget(each);
    for (const { client } of outgoing) this.#owner.onEnded(client);
  }

  #open(client: ClientLink): Outgoing | undefined {
    if (this.#outgoing.size >= limits.relays.clientsMax) return undefined;
    const outgoing = { relay: ++this.#lastRelay, client, answer: new MessageParts() };
    this.#outgoing.set(client, outgoing);
    this.#byRelay.set(outgoing.relay, outgoing);
    const { remote, protocol, hasRole, isProxied, process } = client;
    const shownLicense = client.shownLicense && {
      hash: client.shownLicense.hash,
      signers: client.shownLicense.signers,
    };
    const level = isOverHttp(client) ? 'debug' : 'info';
    this.#owner.logger[level]('a client is relayed through this server', { remote, to: this.#link.peer });
    this.#outbox.add(asked(outgoing.relay), [
      encodeRelayJson(relayFrame.open, outgoing.relay, { remote, protocol, hasRole, isProxied, shownLicense, process }),
    ]);
    return outgoing;
  }

  #logEnd(why: string): void {
    const clients = this.#outgoing.size;
    if (clients > 0) this.#owner.logger.info('clients are no longer relayed through this server', { clients, why });
  }

  #forget({ relay, client }: Outgoing): void {
    this.#outgoing.delete(client);
    this.#byRelay.delete(relay);
  }

  #receive(frame: RelayFrame): void {
    const { type, relay, body } = frame;
    switch (type) {
      case relayFrame.serves: {
        const serves = readRelayJson(servesSchema, frame);
        this.protocolMax = serves?.protocol ?? null;
        this.hasHolderFields = serves?.holderFields === true;
        this.#owner.onServes();
        return;
      }
      case relayFrame.open:
        this.#take(frame);
        return;
      case relayFrame.asked:
      case relayFrame.askedLast: {
        const incoming = this.#incoming.get(relay);
        const text = incoming?.message.add(body, type === relayFrame.askedLast);
        if (text !== undefined) incoming?.connection.receive(text);
        return;
      }
      case relayFrame.left:
        this.#incoming
          .get(relay)
          ?.connection.gone(readRelayJson(endSchema, frame)?.message ?? 'The client disconnected.');
        this.#incoming.delete(relay);
        return;
      case relayFrame.answered:
      case relayFrame.answeredLast: {
        const outgoing = this.#byRelay.get(relay);
        const text = outgoing?.answer.add(body, type === relayFrame.answeredLast);
        if (text !== undefined) outgoing?.client.sendRelayed(text);
        return;
      }
      case relayFrame.ended: {
        const outgoing = this.#byRelay.get(relay);
        if (outgoing === undefined) return;
        this.#forget(outgoing);
        this.#owner.onEnded(outgoing.client);
        return;
      }
      default:
        // The frame comes from a newer version, and is ignored.
        return;
    }
  }

  #take(frame: RelayFrame): void {
    const { relay } = frame;
    const opened = readRelayJson(openSchema, frame);
    const end = ({ message }: CloseReason): void => {
      this.#incoming.delete(relay);
      this.#outbox.add(answered(relay), [encodeRelayJson(relayFrame.ended, relay, { message })]);
    };
    if (opened === undefined || this.#incoming.size >= limits.relays.clientsMax) {
      end({ kind: 'local', message: 'The server refused to accept the relayed connection.' });
      return;
    }
    const connection = new RelayedConnection(
      { address: opened.remote, hasRole: opened.hasRole, isProxied: opened.isProxied },
      {
        send: (text) => this.#outbox.add(answered(relay), encodeRelayText('answered', relay, text)),
        waitingBytes: () => this.#outbox.waitingBytes(answered(relay)),
        drained: () => this.#outbox.empty(answered(relay)),
        end: (reason, isAtOnce) => {
          if (isAtOnce) this.#outbox.drop(answered(relay));
          end(reason);
        },
      },
    );
    this.#incoming.set(relay, { connection, message: new MessageParts() });
    this.#owner.accept(connection, {
      peer: this.#link.peer,
      protocol: opened.protocol,
      shownLicense: opened.shownLicense,
      process: opened.process,
    });
  }
}

/** The queue of a client's requests. */
const asked = (relay: number): string => `asked ${relay}`;
/** The queue of the answers to a client of the peer. */
const answered = (relay: number): string => `answered ${relay}`;
