import { LicError } from './errors.ts';

/** Options of {@link HttpExchange.readBody}. */
export interface ReadBodyOptions {
  /** The longest body that is read. Default: its `content-length`, or 4 MiB if it comes in chunks. */
  readonly bytesMax?: number;
  /** Called with the number of bytes that the body occupies in memory, whenever that number grows. */
  readonly onGrow?: (bytes: number) => void;
}

/** The error for a body of more than `bytesMax` bytes. */
export function bodyTooLarge(bytesMax: number): LicError {
  return new LicError('BODY_TOO_LARGE', `The HTTP body exceeds ${bytesMax} bytes.`, { details: { limit: bytesMax } });
}

/**
 * An HTTP request that came to a listener, and the methods to answer it. No method throws, even after the connection
 * has ended.
 */
export interface HttpExchange {
  /** The client's IP address, also behind a trusted proxy. */
  readonly address: string;
  /** Whether the client has used TLS, to this server or to a trusted proxy. */
  readonly isEncrypted: boolean;
  /**
   * Whether the client has used TLS, and the request has crossed no network without TLS since. Set only if a trusted
   * proxy has forwarded the request.
   */
  readonly isConfidential?: boolean | undefined;
  /** The server's name in the TLS handshake of the connection (SNI), if the client has sent one. */
  readonly tlsName?: string | undefined;
  /** The request method, such as `GET`. */
  readonly method: string;
  /** Path and query, as they were sent. */
  readonly target: string;
  /** The request headers, with names in lower case. A chunked body has no `content-length`. */
  readonly headers: Readonly<Record<string, string>>;
  /** A signal that aborts if the connection ends before the answer is sent. */
  readonly signal: AbortSignal;
  /**
   * Reads the whole body. The client gets backpressure until then. Rejects with `BODY_TOO_LARGE`, or if the connection
   * ends.
   */
  readBody(options?: ReadBodyOptions): Promise<Uint8Array>;
  /** Begins the answer. */
  begin(status: number, headers: Readonly<Record<string, string>>): void;
  /** Sends a part of the answer's body. Resolves once the kernel has accepted it, and at the end of the connection. */
  write(bytes: Uint8Array): Promise<void>;
  /** Ends the answer. */
  end(): void;
  /** Closes the connection at once. */
  abort(): void;
}

/** Answers HTTP requests. Never throws. */
export type HttpHandler = (exchange: HttpExchange) => void;
