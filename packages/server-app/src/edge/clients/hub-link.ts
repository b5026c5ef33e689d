import {
  type CloseReason,
  type Connection,
  errorMessage,
  type Frame,
  isLicError,
  type Logger,
  type PeerId,
} from '@lic/interfaces';
import { Inbox, type InboxGroup, type InboxOwner, limits, type MemoryLimit } from '@lic/overload';
import { type DenialOwner, DenialThrottle, type DenialThrottleGroup } from '@lic/overload/internal';
import { type ClientMessage, decodeClientMessage, type ErrorCode, type WelcomeMessage } from '@lic/protocol';
import {
  encodeServerMessage,
  type HelloMessage,
  type LongSender,
  protocolLimits,
  type ServerMessage,
  senderOfLong,
} from '@lic/protocol/internal';
import { pageRefusal } from '@lic/protocol/internal/api';
import type { ClientLink, ClientProcess, RelayedBy, ShownLicense } from './client-link.ts';
import { hostOf } from './host-of.ts';
import type { Notifications } from './notifications.ts';
import { isOverHttp } from './over-http.ts';
import { errorReply, wrongToken } from './refusals.ts';
import { RelayWindow } from './relay-window.ts';
import type { RequestParking } from './request-parking.ts';
import type { WebPages } from './web-pages.ts';

/**
 * The answers that clients have not read yet, in characters. Above the limit, the connection with the most unread
 * characters is aborted.
 */
export type UnreadAnswers = MemoryLimit<Pick<Connection, 'abort'>>;

/** Handles what arrives on the connections of clients. */
export interface ClientHandlers {
  /** Answers the hello of a connection. Throws `PROTOCOL_UNSUPPORTED`. */
  welcome(hello: HelloMessage, connection: Pick<Connection, 'remote' | 'certificateSha256'>): Promise<WelcomeMessage>;
  /** Called after the welcome was sent. Notifies the client of what has changed since the welcome was made. */
  greeted(link: ClientLink, welcome: WelcomeMessage): void;
  /** Whether a long message of this sender may be read. */
  mayBeLong(sender: LongSender): boolean;
  /**
   * Handles a message after the hello. Resolves once it is answered. Returns undefined if the message does not count as
   * a request in flight.
   */
  message(
    link: ClientLink & Pick<HubLink, 'delay'>,
    message: Exclude<ClientMessage, HelloMessage>,
  ): Promise<void> | undefined;
  /** Called for each denial of a client with a session. */
  denied(link: ClientLink): void;
  closed(link: ClientLink, reason: CloseReason): void;
}

/** The dependencies that all links of a hub share. */
export interface HubLinkParts {
  readonly notifications: Notifications<HubLink>;
  readonly logger: Logger;
  readonly handlers: ClientHandlers;
  readonly inboxes: InboxGroup;
  readonly parking: Pick<RequestParking, 'isActive' | 'park'>;
  readonly denials: DenialThrottleGroup;
  readonly unread: UnreadAnswers;
  readonly pages: WebPages;
  readonly limitKeyOf: (address: string) => string;
  /** Called once the connection has ended, and all its messages were handled. */
  readonly onEnd: (link: HubLink, reason: CloseReason) => void;
}

/**
 * The protocol on one client connection: it answers the hello, decodes and checks messages, and sends answers. Its
 * {@link Inbox} decides when a message is handled.
 */
export class HubLink implements ClientLink, InboxOwner, DenialOwner {
  readonly id: number;
  readonly remote: string;
  /** The web page that the client runs in; undefined for a program. */
  readonly origin: string | undefined;
  readonly address: string;
  readonly limitKey: string;
  readonly relayedBy: PeerId | undefined;
  protocol: number;
  challenge: string | undefined;
  shownLicense: ShownLicense | undefined;
  process: ClientProcess | undefined;
  mayBeRelayed = false;
  end: CloseReason | undefined;
  readonly #connection: Connection;
  readonly #parts: HubLinkParts;
  readonly #inbox: Inbox;
  /** Allocated on first use, like the next field, since a server has many thousand idle connections. */
  #denials: DenialThrottle | undefined;
  #relayWindow: RelayWindow | undefined;
  #isGreeting = false;
  /** Whether this server has closed the connection, and ignores what still arrives. */
  #isClosed = false;
  #badMessages = 0;
  /** How many `checkProcesses` the client has not answered. */
  #questions = 0;
  /** The heartbeats that the client owes for its `queued` answers, and that the rate limit does not count. */
  #queueHeartbeats = 0;
  /** Why the connection has ended. It becomes `end` once the messages that arrived before are handled. */
  #closeReason: CloseReason | undefined;

  constructor(id: number, connection: Connection, parts: HubLinkParts, relayedBy?: RelayedBy) {
    this.id = id;
    this.relayedBy = relayedBy?.peer;
    this.protocol = relayedBy?.protocol ?? 0;
    this.shownLicense = relayedBy?.shownLicense;
    this.process = relayedBy?.process;
    this.remote = connection.remote.address;
    this.origin = connection.remote.origin;
    this.address = hostOf(this.remote) ?? this.remote;
    this.limitKey = parts.limitKeyOf(this.address);
    this.#connection = connection;
    this.#parts = parts;
    this.#inbox = new Inbox(this, parts.inboxes);
  }

  get isGreeted(): boolean {
    return this.protocol > 0;
  }

  get isProxied(): boolean | undefined {
    return this.#connection.remote.isProxied;
  }

  get hasRole(): boolean | undefined {
    return this.#connection.remote.hasRole;
  }

  get personalKey(): string | undefined {
    return this.#connection.remote.personalKey;
  }

  get isEncrypted(): boolean {
    return this.#connection.certificateSha256 !== undefined;
  }

  get isOpen(): boolean {
    return !this.#isClosed && this.end === undefined;
  }

  get hasSession(): boolean {
    return this.#inbox.hasSession;
  }

  /** Whether the client has a session, and this server is the one that serves it. */
  get #isServed(): boolean {
    return this.hasSession && this.#parts.inboxes.policy.servesSessions();
  }

  beginSession(): void {
    if (this.hasSession) return;
    this.#connection.markAs?.('session');
    this.#inbox.beginSession();
  }

  /** Postpones the handling of this connection's messages by `delayMs`. */
  delay(delayMs: number): void {
    this.#inbox.delay(delayMs);
  }

  send(message: ServerMessage): void {
    if (message.t === 'denied' && this.#isServed) {
      this.#parts.handlers.denied(this);
      this.#denials ??= new DenialThrottle(this, this.#parts.denials);
      this.#denials.add(encodeServerMessage(message));
      return;
    }
    // A request that changes no seat counts against the rate limit. For a refused request, only the answer shows that.
    if (message.t === 'error' && this.#isServed) this.#inbox.charge();
    if (message.t === 'queued' && this.#queueHeartbeats < limits.rates.queueHeartbeatsMax) this.#queueHeartbeats++;
    if (message.t === 'checkProcesses') this.#questions++;
    this.sendText(encodeServerMessage(message));
  }

  notify(message: ServerMessage): void {
    this.#parts.notifications.add(this, encodeServerMessage(message));
  }

  sendRelayed(text: string): void {
    this.#relayWindow ??= new RelayWindow();
    if (!this.#relayWindow.release(text)) this.#inbox.refund();
    this.sendText(text);
  }

  /**
   * Sends an encoded message. If the client does not read its answers, its inbox is paused until it does, so that few
   * unread answers pile up.
   */
  sendText(text: string): void {
    this.#parts.notifications.flush(this);
    if (!this.isOpen || this.#connection.send(text) || this.#closeReason !== undefined) return;
    this.#parts.unread.add(this, text.length);
    if (this.#inbox.isPaused) return;
    this.#inbox.pause();
    void this.#connection.drained().then(() => {
      this.#parts.unread.hold(this, 0);
      this.#inbox.resume();
    });
  }

  close(): void {
    this.#denials?.flush();
    this.#parts.notifications.flush(this);
    this.#isClosed = true;
    this.#connection.close();
  }

  abort(): void {
    this.#isClosed = true;
    this.#connection.abort();
  }

  receive(frame: Frame): void {
    if (!this.isOpen) return;
    // In the inbox, an answer could wait behind the very requests that wait for it.
    if (this.#questions > 0 && isOfType(frame, 'processesEnded')) {
      this.#questions--;
      void this.handle(frame);
    } else this.#inbox.add(frame);
  }

  /** Called when the transport reports that the connection has ended. */
  ended(reason: CloseReason): void {
    this.#closeReason = reason;
    if (this.#isClosed || !this.isGreeted) this.#inbox.clear();
    this.#inbox.end();
  }

  onEnded(): void {
    this.end = this.#closeReason;
    this.#denials?.flush();
    this.#parts.unread.hold(this, 0);
    if (this.end !== undefined) this.#parts.onEnd(this, this.end);
  }

  onEvicted(): void {
    this.#parts.logger.warn('disconnected a client with too many queued messages', { remote: this.remote });
    this.abort();
  }

  setReading(on: boolean): void {
    this.#connection.setReading?.(on);
  }

  setThrottled(on: boolean): void {
    this.#inbox.setThrottled(on);
  }

  isHeartbeat(frame: Frame): boolean {
    return isOfType(frame, 'heartbeat');
  }

  handle(frame: Frame): Promise<void> | undefined {
    if (typeof frame !== 'string')
      return this.#refuse('BAD_MESSAGE', 'Received a binary frame; clients must send JSON in text frames.', {});
    const sender = this.isGreeted ? senderOfLong(frame) : undefined;
    if (sender !== undefined && !this.#mayAdminister) return this.#refusePage(sender);
    if (sender !== undefined && !this.#parts.handlers.mayBeLong(sender)) {
      return this.#refuse('UNAUTHORIZED', wrongToken, sender);
    }
    let message: ClientMessage;
    try {
      message = decodeClientMessage(frame, sender && protocolLimits.adminBytesMax);
    } catch (error) {
      const details = isLicError(error) ? error.details : {};
      return this.#refuse('BAD_MESSAGE', errorMessage(error), details);
    }
    if (message.t === 'hello') {
      if (!this.#isGreeting) return this.#greet(message);
      return this.#refuse(
        'HELLO_EXPECTED',
        'Only one hello message is allowed per connection. Open a new connection.',
        {},
      );
    }
    if (this.isGreeted) {
      this.#badMessages = 0;
      if (isAdministrative(message) && !this.#mayAdminister) return this.#refusePage(message);
      if (this.#mustPark(message)) {
        this.#parts.parking.park(this.#inbox, frame);
        return undefined;
      }
      this.#charge(message);
      return this.#parts.handlers.message(this, message);
    }
    const text = 'A client must first send a hello message, and wait for the welcome message.';
    return this.#refuse('HELLO_EXPECTED', text, message);
  }

  /** An HTTP caller has not followed an announcement, and is told to retry on any server. */
  #mustPark({ t }: ClientMessage): boolean {
    return this.#parts.parking.isActive && !needsNoLeader.has(t) && !isOverHttp(this);
  }

  #charge({ t }: ClientMessage): void {
    if (this.#isServed && !changesNoSeat.has(t)) return;
    if (!this.#isServed && !needsNoLeader.has(t) && this.#relayWindow?.take() === true) return;
    if (t === 'heartbeat' && this.#queueHeartbeats > 0) this.#queueHeartbeats--;
    else this.#inbox.charge();
  }

  get #mayAdminister(): boolean {
    return this.origin === undefined || this.#parts.pages.rightOf(this.#connection.remote) === 'administer';
  }

  #refusePage(facts: object): undefined {
    return this.#refuse('ORIGIN_REFUSED', pageRefusal(this.#connection.remote), facts);
  }

  async #greet(hello: HelloMessage): Promise<void> {
    this.#isGreeting = true;
    try {
      const welcome = await this.#parts.handlers.welcome(hello, this.#connection);
      this.protocol = welcome.protocol;
      this.challenge = welcome.challenge;
      this.mayBeRelayed = hello.relay === true;
      this.process = hello.process;
      this.send(welcome);
      this.#parts.handlers.greeted(this, welcome);
    } catch (error) {
      const code = isLicError(error, 'PROTOCOL_UNSUPPORTED') ? 'PROTOCOL_UNSUPPORTED' : 'INTERNAL';
      if (code === 'INTERNAL') this.#parts.logger.error('could not create a welcome message', { err: error });
      this.send(errorReply(code, errorMessage(error), isLicError(error) ? { details: { ...error.details } } : {}));
      this.close();
    }
  }

  #refuse(code: ErrorCode, message: string, facts: object): undefined {
    const { id, ...details } = facts as { readonly id?: unknown };
    this.send(
      errorReply(code, message, {
        ...(typeof id === 'number' ? { id } : {}),
        ...(code === 'BAD_MESSAGE' ? { details } : {}),
      }),
    );
    if (!this.#isServed) this.#inbox.charge();
    this.#badMessages++;
    if (this.#badMessages < limits.connections.badMessagesMax && (this.isGreeted || this.#isGreeting)) return undefined;
    this.#parts.logger.warn('a client was disconnected for invalid messages', { remote: this.remote, code });
    this.close();
    return undefined;
  }
}

const changesNoSeat: ReadonlySet<ClientMessage['t']> = new Set(['heartbeat', 'processesEnded', 'status', 'admin']);
/** The messages that await no answer from the leader's session service. */
const needsNoLeader: ReadonlySet<ClientMessage['t']> = new Set(['processesEnded', 'status', 'admin']);

function isOfType(frame: Frame, type: ClientMessage['t']): boolean {
  // The search spares most other messages a second decoding.
  if (typeof frame !== 'string' || !frame.includes(`"${type}"`)) return false;
  try {
    return decodeClientMessage(frame).t === type;
  } catch {
    // The message is refused when its turn comes.
    return false;
  }
}

/** Whether a message is for administrators alone. */
export function isAdministrative(message: ClientMessage): boolean {
  return message.t === 'admin' || (message.t === 'status' && message.proof !== undefined);
}
