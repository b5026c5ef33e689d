import type { HttpHandler } from './http-exchange.ts';
import type { Logger } from './logger.ts';
import type { LookupListener } from './name-lookup.ts';
import type { Runtime } from './runtime.ts';

/**
 * One frame: text (a string, as clients use) or binary (a `Uint8Array`, as servers use among themselves). Kind, content
 * and order are preserved.
 */
export type Frame = Uint8Array | string;

/**
 * How a connection ended.
 * - `local`: this side called `close()`.
 * - `orderly`: the other side closed it (TLS close_notify, FIN, WebSocket close). Only this kind may count as the end
 *   of a client (guarantee L6 Release on disconnect).
 * - `reset`: reset, broken pipe, or any other error of the network.
 * - `timeout`: the other side was silent for too long, although it was probed (half-open connection).
 * - `protocol`: the other side sent invalid frames, or one above the limit.
 * - `overrun`: this side ignored backpressure until the send buffer was full.
 */
export type CloseKind = 'local' | 'orderly' | 'reset' | 'timeout' | 'protocol' | 'overrun';

/** Why a connection ended. */
export interface CloseReason {
  /** How the connection ended. */
  readonly kind: CloseKind;
  /** One sentence for the log. */
  readonly message: string;
}

/** The host that an HTTP client has asked for, and how its request has arrived. */
export interface RequestedHost {
  /** The `Host` header, or the `X-Forwarded-Host` of a trusted proxy, e.g. `lic1.example.com:7412`. */
  readonly host: string;
  /** Whether the client has used TLS, to this server or to a trusted proxy. */
  readonly isEncrypted: boolean;
  /** Whether a trusted proxy has forwarded the request. */
  readonly isProxied: boolean;
}

/** The other end of a connection. */
export interface RemoteEnd {
  /** The address of the other end, e.g. `tcp://127.0.0.1:51423`. For logs and policy, never for trust. */
  readonly address: string;
  /**
   * SHA-256 of its certificate in DER form, 64 lower-case hex digits. Absent without TLS, without a certificate, and in
   * browsers, which hide it.
   */
  readonly certificateSha256?: string;
  /**
   * The web page that has opened the connection, according to its browser: the `Origin` header (RFC 6454), e.g.
   * `https://example.com`, or `null` for a page without one. Absent for a program, and with a transport that does not
   * know it.
   */
  readonly origin?: string | undefined;
  /** The host that this page has asked for, by which a server recognizes its own pages. Absent without `origin`. */
  readonly requested?: RequestedHost | undefined;
  /**
   * The HTTP plug-in has verified that the caller is an administrator, so its denials are not masked. Transports never
   * set it.
   */
  readonly hasRole?: boolean | undefined;
  /** A hosting process has verified that the client has the personal key with this public key. Transports never set it. */
  readonly personalKey?: string | undefined;
  /** The other end has connected through a proxy that the listener trusts. */
  readonly isProxied?: boolean | undefined;
}

/** An open, ordered, bidirectional connection for frames. No method throws, even after the connection has ended. */
export interface Connection {
  /** What is known about the other end, such as its address and certificate. */
  readonly remote: RemoteEnd;
  /**
   * This side's certificate, in the form of {@link RemoteEnd}; absent if it has none. If both sides sign the
   * certificates that they see, and these match, there is no man in the middle.
   */
  readonly certificateSha256?: string;
  /**
   * The port of the side that has dialled, as this side sees it. If both sides see the same port, no proxy is between
   * them. Absent if the transport has no ports, or knows of a proxy.
   */
  readonly sourcePort?: number | undefined;
  /**
   * The host that the side that has dialled has named in the TLS handshake (SNI), as it was sent. Nothing has verified
   * it. Only an accepted connection has it, and only if a name was sent: clients send none for an IP address.
   */
  readonly tlsName?: string | undefined;
  /**
   * A count that grows whenever bytes arrive, also those of a frame that is not complete yet. By it, servers tell a
   * slow link from a dead one. If it is absent, they replace a dead link only after the transport's silence limit.
   */
  readonly heardBytes?: number | undefined;
  /**
   * Sends one frame. Returns `false` once more than the high-water mark is buffered: then await
   * {@link Connection.drained} before sending more. Also returns `false` after the end, when the frame is dropped. The
   * only method that throws: `FRAME_TOO_LARGE` for a frame above the transport's `frameBytesMax`. The caller must not
   * change the bytes afterwards.
   */
  send(frame: Frame): boolean;
  /** Resolves once the send buffer is below the low-water mark, and at the end of the connection. */
  drained(): Promise<void>;
  /**
   * Sets the only receiver of frames, and replaces an earlier one. Nothing is read before: frames wait in order, and
   * the other side gets backpressure. Frames that arrived before the end are delivered before the close event. The
   * receiver owns a frame's bytes and may change them.
   */
  onFrame(receiver: (frame: Frame) => void): void;
  /**
   * Adds a listener for the end. Each is called exactly once, never within this call, even if it is added after the
   * end.
   */
  onClose(listener: (reason: CloseReason) => void): void;
  /**
   * Closes the connection after everything that was sent before has been written, for which it waits at most 1 s.
   * Idempotent. The close event has the kind `local`. After this call or `abort`, the receiver gets no more frames.
   */
  close(): void;
  /** Closes it at once and drops what is buffered. The other side sees a reset. Idempotent. */
  abort(): void;
  /** Sets whether this connection keeps the process alive. A new one does. */
  setKeepAlive(on: boolean): void;
  /**
   * Pauses or resumes reading, so that the other side gets backpressure. Frames that arrived before may still be
   * delivered. A connection without this method is closed if it sends too much.
   */
  setReading?(on: boolean): void;
  /**
   * Sets the priority of this connection at a listener that makes connections wait while it is busy. A `peer`, another
   * server of the triad, never waits. A client with a `session` does not wait behind the other connections of its
   * address.
   */
  markAs?(kind: 'peer' | 'session'): void;
  /** Present only in a web page, whose browser may close the connection before it unloads the page. */
  readonly beacon?: {
    /** Whether the connection drops frames by now, which the close event may not have reported yet. */
    isConnectionClosed(): boolean;
    /**
     * Posts `body` to a path of the other end's HTTP API, even if the connection has ended or the page is unloading.
     * Failures are not reported.
     */
    send(path: string, body: string): void;
    /** Calls `listener` when the page is unloaded permanently. Returns a function that cancels this. */
    onUnload(listener: () => void): () => void;
  };
}

/** Options of {@link Transport.dial}. */
export interface DialOptions {
  /**
   * If it aborts, the promise rejects with its reason, and no connection stays open. It has no effect once the
   * promise has settled.
   */
  readonly signal?: AbortSignal;
  /**
   * Set if the caller compares {@link RemoteEnd.certificateSha256} with what the other side has signed, and trusts
   * nothing until then. In that case any certificate is accepted, unless the transport's options name authorities.
   * Without this option, or if a transport can't report the certificate, the transport checks it as its platform does.
   */
  readonly takesAnyCertificate?: boolean;
  /**
   * The connection ends (`timeout`) after so much silence of the other side, in milliseconds, if the transport's own
   * limit is longer. Detected at most a third later.
   */
  readonly silenceMsMax?: number;
  /**
   * Set if the caller is another server of the triad. A busy listener accepts such connections first, if the transport
   * can recognise them.
   */
  readonly isPeer?: boolean;
  /**
   * Called once when the other machine has accepted the connection and handshakes follow, which may take long on a busy
   * server. A transport that can't detect this does not call it.
   */
  readonly onAccepted?: () => void;
  /**
   * Reports the wait for the resolver, during which the caller stops its timeouts for the server. The transport limits
   * that wait itself. A transport that can't detect it does not call this.
   */
  readonly onLookup?: LookupListener;
  /** The longest wait for the resolver, in milliseconds. Default: the transport's own limit. */
  readonly lookupMsMax?: number;
  /**
   * Replaces the transport's option `proxy` for this dial, and null dials directly. A transport without that option
   * ignores it.
   */
  readonly proxy?: ((to: never) => Promise<unknown>) | null;
}

/** Options of {@link Transport.listen}. */
export interface ListenOptions {
  /** Called once for each accepted connection. */
  readonly onConnection: (connection: Connection) => void;
  /**
   * Answers HTTP requests that open no connection. A transport without HTTP ignores it. Their sockets end with the
   * listener.
   */
  readonly onRequest?: HttpHandler;
  /** Largest number of open connections; further ones are closed at once. Default: the transport's `connectionsMax`. */
  readonly connectionsMax?: number;
  /**
   * An address with TLS also accepts connections without it, whose {@link RemoteEnd.address} has the scheme without
   * TLS. A transport that can't tell them apart refuses them.
   */
  readonly acceptsPlain?: boolean;
  /**
   * Set if anybody may connect, and honest connections send short frames unless they are marked as peers. A transport
   * may then read all other bytes slowly, including bytes that were sent before a close.
   */
  readonly expectsFloods?: boolean;
  /**
   * Returns whether clients are better served by another server, as is the case on a standby. If so, and many clients
   * wait for their handshakes, a transport may delay them for a few seconds: most are served by the other server
   * meanwhile, and close their connections.
   */
  readonly isSecondary?: () => boolean;
  /**
   * Called with the IP address of a trusted proxy that has refused the listener's certificate in a handshake of its
   * own, such as a health check. A transport that can't detect this does not call it.
   */
  readonly onCertificateRefused?: (proxy: string) => void;
}

/** A bound address. */
export interface Listener {
  /** The bound address, with the real port if 0 was requested. */
  readonly address: string;
  /** Stops accepting. Open connections stay open. Resolves when the address is free. Idempotent. */
  close(): Promise<void>;
  /**
   * How long the oldest waiting connection has waited for its handshake or to be read, in milliseconds; 0 if none
   * waits. A server does not count that time as silence of its clients. Absent: connections never wait.
   */
  longestWaitMs?(): number;
}

/**
 * Carries frames. `dial` and `listen` reject with a `LicError` that names the address:
 * - `ADDRESS_INVALID`: not an address of this transport.
 * - `DIAL_REFUSED`: connection refused. Retryable.
 * - `DIAL_TIMEOUT`: neither accepted nor refused in time. Retryable.
 * - `DIAL_FAILED`: any other failure. Retryable.
 * - `LISTEN_FAILED`: the address is in use, or not permitted.
 *
 * If the name's lookup is the cause of `DIAL_TIMEOUT` or `DIAL_FAILED`, `lookupFailureOf` says how.
 */
export interface Transport {
  /**
   * The URL schemes it serves, without colon: `['tcp', 'tls']`. A scheme is in lower case. It begins with a letter, and
   * may go on with letters, digits, `+`, `-` and `.`.
   */
  readonly schemes: readonly string[];
  /**
   * Maps each scheme without TLS to the scheme with TLS, as in `{ tcp: 'tls' }`, even if the transport serves only the
   * latter.
   */
  readonly withTls?: Readonly<Record<string, string>>;
  /** The transport's option `proxy`, through which a client also reaches its vendor. */
  readonly proxy?: ((to: never) => Promise<unknown>) | undefined;
  /**
   * Opens a connection to `address`: `scheme://host:port`, or for a scheme without ports e.g. `unix:///run/lic.sock`.
   */
  dial(address: string, options?: DialOptions): Promise<Connection>;
  /** Looks up the name in `address` in the background, so that a later dial works without the resolver. Never throws. */
  prefetch?(address: string): void;
  /** Binds `address`; port 0 means any free one. */
  listen(address: string, options: ListenOptions): Promise<Listener>;
}

/** The services that a client or server passes to a {@link TransportFactory}. */
export interface TransportContext {
  /** The source of the transport's clocks, timers and randomness. */
  readonly runtime: Runtime;
  /** The logger for the transport's own messages. */
  readonly logger: Logger;
}

/**
 * A function that creates a transport, such as the result of `tcp(options)`. A product passes the factory, and the
 * client or server calls it with its context.
 */
export type TransportFactory = (context: TransportContext) => Transport;
