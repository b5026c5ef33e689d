import type { Connection, Logger, PeerId, Runtime, Timer } from '@lic/interfaces';
import { AddressRateLimiter, InboxGroup, type InboxPolicy, limits, MemoryLimit } from '@lic/overload';
import { DenialThrottleGroup } from '@lic/overload/internal';
import { encodeServerMessage, prepareClientMessages, type ServerMessage } from '@lic/protocol/internal';
import { pageRefusal } from '@lic/protocol/internal/api';
import { clientLimit, type LimitedOptions } from '../client-limits.ts';
import type { RelayedBy } from './client-link.ts';
import type { ConnectionCounts } from './connection-counts.ts';
import { type ClientHandlers, HubLink, type HubLinkParts, type UnreadAnswers } from './hub-link.ts';
import { Notifications } from './notifications.ts';
import { errorReply } from './refusals.ts';
import type { WebPages } from './web-pages.ts';

export interface ClientHubParts extends Pick<InboxPolicy, 'isStormExpected' | 'servesSessions'> {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly handlers: ClientHandlers;
  readonly parking: HubLinkParts['parking'];
  readonly limits: LimitedOptions;
  /** The key under which a client's address counts in the limits of one address. */
  readonly limitKeyOf: (address: string) => string;
  readonly pages: WebPages;
  readonly counts: Pick<ConnectionCounts, 'opened' | 'closed'>;
  /** Takes a connection of another server, which begins with a binary frame. */
  acceptPeer(connection: Connection, firstFrame: Uint8Array): void;
}

/** Owns all client connections. The first frame of a connection shows whether it is from a client or a server. */
export class ClientHub {
  readonly #parts: ClientHubParts;
  readonly #links = new Set<HubLink>();
  /** The connections that have not sent their first frame, with the timers that close them. */
  readonly #awaitingHello = new Map<Connection, Timer>();
  /**
   * Delays the hellos of an address whose connections keep ending without a session. Connections that get a session
   * cost nothing, so a reconnect storm is not slowed down.
   */
  readonly #hellos: AddressRateLimiter;
  readonly #linkParts: HubLinkParts;
  #nextId = 1;

  constructor(parts: ClientHubParts) {
    // A standby may get its first message of these types during a failover, when clients wait.
    prepareClientMessages(['hello', 'resume', 'checkout', 'checkin', 'heartbeat']);
    this.#parts = parts;
    this.#hellos = new AddressRateLimiter(parts.runtime);
    this.#linkParts = {
      logger: parts.logger,
      handlers: parts.handlers,
      inboxes: new InboxGroup(parts.runtime, {
        isStormExpected: () => parts.isStormExpected(),
        servesSessions: () => parts.servesSessions(),
        requestsPerConnection: () => clientLimit(parts.limits, 'requestsPerConnection'),
      }),
      parking: parts.parking,
      denials: new DenialThrottleGroup(parts.runtime),
      unread: new MemoryLimit(
        () => clientLimit(parts.limits, 'unreadChars'),
        (reader) => reader.abort(),
        'largest',
      ),
      notifications: new Notifications<HubLink>(parts.runtime, (link, text) => link.sendText(text)),
      pages: parts.pages,
      limitKeyOf: parts.limitKeyOf,
      onEnd: (link, reason) => {
        this.#links.delete(link);
        if (!link.hasSession && parts.servesSessions() && !parts.isStormExpected())
          this.#hellos.count(helloSourceOf(link));
        parts.counts.closed(link);
        parts.handlers.closed(link, reason);
      },
    };
  }

  /** How long the oldest waiting message has waited, ms; 0 while messages are handled immediately. */
  get longestWaitMs(): number {
    return this.#linkParts.inboxes.scheduler.longestWaitMs;
  }

  /** The limit on answers that clients have not read. Answers over HTTP count against the same limit. */
  get unread(): UnreadAnswers {
    return this.#linkParts.unread;
  }

  get size(): number {
    return this.#links.size;
  }

  /** Takes over an accepted connection. */
  accept(connection: Connection): void {
    const { remote } = connection;
    if (remote.origin !== undefined && this.#parts.pages.rightOf(remote) === 'none') {
      const reason = pageRefusal(remote);
      this.#parts.logger.warn('rejected a request from a web page', {
        origin: remote.origin,
        remote: remote.address,
        reason,
      });
      connection.send(encodeServerMessage(errorReply('ORIGIN_REFUSED', reason)));
      connection.close();
      return;
    }
    this.#linkParts.inboxes.scheduler.accepted();
    this.#awaitHello(connection);
    let link: HubLink | undefined;
    connection.onClose((reason) => (link === undefined ? this.#stopAwaitingHello(connection) : link.ended(reason)));
    connection.onFrame((frame) => {
      if (link === undefined) {
        this.#stopAwaitingHello(connection);
        if (typeof frame !== 'string') return this.#parts.acceptPeer(connection, frame);
        link = this.#addClient(connection);
      }
      link.receive(frame);
    });
  }

  /** Takes over the connection of a client that another server has greeted and relays. */
  acceptRelayed(connection: Connection, relayedBy: RelayedBy): void {
    const link = this.#addClient(connection, relayedBy);
    connection.onClose((reason) => link.ended(reason));
    connection.onFrame((frame) => link.receive(frame));
  }

  /** Returns the number of clients that each other server relays. Only clients that `isCounted` selects count. */
  relayed(isCounted: (link: HubLink) => boolean = () => true): ReadonlyMap<PeerId, number> {
    const counts = new Map<PeerId, number>();
    for (const link of this.#links) {
      const { relayedBy } = link;
      if (relayedBy !== undefined && isCounted(link)) counts.set(relayedBy, (counts.get(relayedBy) ?? 0) + 1);
    }
    return counts;
  }

  /**
   * Sends a message to every greeted client. The `control` message of this server is not sent to clients that another
   * server relays.
   */
  broadcast(message: ServerMessage): void {
    const text = encodeServerMessage(message);
    for (const link of this.#links)
      if (link.isGreeted && !(message.t === 'control' && link.relayedBy !== undefined))
        this.#linkParts.notifications.add(link, text);
  }

  closeAll(): void {
    for (const link of this.#links) link.close();
    for (const connection of this.#awaitingHello.keys()) connection.close();
  }

  /**
   * Closes the connection if no frame arrives in time. The wait is extended during a reconnect storm: a machine on
   * which thousands of clients reconnect is slow, and would have to start again.
   */
  #awaitHello(connection: Connection): void {
    const { runtime, isStormExpected } = this.#parts;
    const end = (): void => (isStormExpected() ? this.#awaitHello(connection) : connection.close());
    this.#awaitingHello.set(connection, runtime.setTimer(limits.connections.helloMsMax, end, { keepAlive: false }));
  }

  #stopAwaitingHello(connection: Connection): void {
    this.#awaitingHello.get(connection)?.cancel();
    this.#awaitingHello.delete(connection);
  }

  #addClient(connection: Connection, relayedBy?: RelayedBy): HubLink {
    const link = new HubLink(this.#nextId++, connection, this.#linkParts, relayedBy);
    link.delay(this.#hellos.reserve(helloSourceOf(link)));
    this.#links.add(link);
    this.#parts.counts.opened(link);
    return link;
  }
}

/** The connections of a removed key all end without a session, and must not delay colleagues at the same address. */
function helloSourceOf({ personalKey, limitKey }: HubLink): string {
  return personalKey === undefined ? limitKey : `${personalKey} ${limitKey}`;
}
