// The HTTP client for the vendor's service, webhooks and identity providers. Each request has its own connection. Unlike
// `fetch` and Node's agents, it reads no proxy variable and follows no redirect, so a secret goes only where it is sent.
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect, isIP, type Socket, type TcpSocketConnectOpts } from 'node:net';
import type { Duplex } from 'node:stream';
import tls, { type ConnectionOptions } from 'node:tls';
import { urlToHttpOptions } from 'node:url';

interface ConnectOptions {
  /** Closes the socket at any time. */
  readonly signal: AbortSignal;
  readonly tcp?: Pick<TcpSocketConnectOpts, 'lookup' | 'autoSelectFamily' | 'autoSelectFamilyAttemptTimeout'>;
  readonly tls?: Pick<ConnectionOptions, 'secureContext' | 'rejectUnauthorized'>;
  /** Opens a tunnel through a proxy. Default: the connection is direct. */
  readonly tunnel?: ((host: string, port: number) => Promise<Socket>) | undefined;
  /** Whether the socket keeps the process alive. Default: true. */
  readonly keepAlive?: boolean | undefined;
  /** Called if the certificate can't be verified. */
  readonly onUntrusted?: () => void;
}

interface HttpRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  /** The signal that closes the socket. Once it has aborted, its reason is the request's error. */
  readonly signal: AbortSignal;
}

/** Connects to the host of an `http:` or `https:` URL, and verifies the certificate of the latter. */
export async function connectTo(url: URL, options: ConnectOptions): Promise<Socket> {
  const { signal, tunnel } = options;
  const isSecure = url.protocol === 'https:';
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const port = Number(url.port || (isSecure ? 443 : 80));

  const socket = tunnel === undefined ? connect({ host, port, ...options.tcp }) : await tunnel(host, port);
  limitLifetime(socket, options);
  if (tunnel === undefined) await once(socket, 'connect', { signal });
  if (!isSecure) return socket;

  const servername = isIP(host) === 0 ? host : undefined;
  const secured = tls.connect({ socket, host, servername, ...options.tls });
  limitLifetime(secured, options);
  try {
    await once(secured, 'secureConnect', { signal });
    return secured;
  } catch (error) {
    if (secured.authorizationError) options.onUntrusted?.();
    secured.destroy();
    throw error;
  }
}

function limitLifetime(socket: Socket, { signal, keepAlive }: ConnectOptions): void {
  const destroy = (): void => void socket.destroy();
  // The step that uses the socket reports its errors.
  socket.on('error', () => {});
  if (keepAlive === false) socket.unref();
  if (signal.aborted) destroy();
  signal.throwIfAborted();
  signal.addEventListener('abort', destroy);
  socket.once('close', () => signal.removeEventListener('abort', destroy));
}

/** Sends a request, and resolves when the answer's headers have arrived. Credentials in the URL are sent as `Basic`. */
export function sendRequest(
  socket: Duplex,
  url: URL,
  { method, headers, body, signal }: HttpRequest,
): Promise<IncomingMessage> {
  return new Promise<IncomingMessage>((resolve, reject) => {
    const { path, auth } = urlToHttpOptions(url);
    const allHeaders = { Host: url.host, 'User-Agent': 'lic', ...headers };
    request({ method, path, auth, headers: allHeaders, createConnection: () => socket }, resolve)
      .on('error', reject)
      .on('close', () => reject(closedEarly()))
      .end(body);
  }).catch((error: unknown) => {
    // Node refuses an invalid header before it takes the socket.
    socket.destroy();
    signal.throwIfAborted();
    throw error;
  });
}

const closedEarly = (): Error =>
  Object.assign(new Error('the connection was closed without a response'), { code: 'ECONNRESET' });

/** Reads an answer's whole body. Rejects if it is too long, or if `signal` has closed the socket. */
export async function readBody(
  answer: IncomingMessage,
  bytesMax: number,
  signal: AbortSignal,
): Promise<Buffer<ArrayBuffer>> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw new Error(`the response exceeds ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  // An answer without a length ends with its socket.
  signal.throwIfAborted();
  return Buffer.concat(chunks);
}
