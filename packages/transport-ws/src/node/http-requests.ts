import { type Server, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { errorCode, type HttpExchange, type HttpHandler, type Runtime } from '@lic/interfaces';
import { LowPriorityScheduler, limits } from '@lic/overload';
import { StoppableRequest } from '@lic/sockets/internal/private-apis';
import type { ForwardedSender, ProxiedClients } from '@lic/sockets/node';
import { RequestBody } from './request-body.ts';

const { headersMax, pipelinedMax, skippedBytesMax } = limits.http;

const refusal = (status: number): string =>
  `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`;

const unanswered = new WeakMap<Socket, number>();
const count = (socket: Socket, change: 1 | -1): void =>
  void unanswered.set(socket, (unanswered.get(socket) ?? 0) + change);

/** The answer to the latest request of a connection, until it is sent. */
const latest = new WeakMap<Socket, ServerResponse>();

/** Whether an error status can be sent now, without the client mistaking it for the answer to another request. */
function canRefuse(socket: Socket): boolean {
  const response = latest.get(socket);
  const isOnlyOne = unanswered.get(socket) === 1 && response?.req.complete === false && !response.headersSent;
  return socket.writable && (isOnlyOne || !unanswered.get(socket));
}

/** A request that stops the HTTP parser if it opens a WebSocket, or if it is refused. */
export class BoundedRequest extends StoppableRequest {
  readonly body: RequestBody = new RequestBody(this);

  constructor(socket: Socket) {
    super(socket);
    count(socket, 1);
    if (this.#openCount > pipelinedMax) socket.destroy();
  }

  /** Node's parser calls this with each part of the body, and with null at its end. */
  override push(chunk: Buffer | null): boolean {
    return chunk === null ? super.push(null) : this.body.add(chunk);
  }

  get isRefused(): boolean {
    if (!this.#isWebSocket) return this.#openCount > pipelinedMax;
    const hasBody = this.headers['transfer-encoding'] !== undefined || Number(this.headers['content-length']) > 0;
    // A WebSocket must not begin in the middle of an answer. Where it begins after a body depends on Node's version.
    return this.#openCount > 1 || hasBody;
  }

  /** Ends the connection. The reason is sent only if it can't be taken for the answer to an earlier request. */
  refuse(): void {
    if (this.#openCount > 1) this.socket.destroy();
    else this.socket.end(refusal(400), () => this.socket.destroy());
  }

  /** Stops counting requests, because the connection has become a WebSocket. */
  upgraded(): void {
    unanswered.delete(this.socket);
  }

  get #openCount(): number {
    return unanswered.get(this.socket) ?? 0;
  }

  /**
   * Whether the request asks for a WebSocket. Other upgrades are ignored: Java's client offers HTTP/2 with every
   * request.
   */
  get #isWebSocket(): boolean {
    return this.offersUpgrade && this.headers.upgrade?.toLowerCase() === 'websocket';
  }

  protected get stopsParser(): boolean {
    return this.#isWebSocket || this.isRefused;
  }
}

/**
 * Ends connections that are overdue or invalid, as Node would. Overdue ones are ended at low priority, since thousands
 * can be overdue at the same moment.
 */
export function endBadConnections(server: Server, runtime: Runtime, limitKeyOf = (address: string) => address): void {
  const scheduler = new LowPriorityScheduler(runtime, limits.lowPriority.timeoutShare);
  const end = (socket: Socket, status?: number): void => {
    if (status !== undefined && canRefuse(socket)) socket.write(refusal(status));
    socket.destroy();
  };
  const endLater = (socket: Socket, status?: number): void =>
    void scheduler.run(limitKeyOf(socket.pause().remoteAddress ?? ''), () => end(socket, status));
  server.on('timeout', (socket: Socket) => endLater(socket));
  server.on('clientError', (error, socket: Socket) => {
    const code = errorCode(error);
    if (code === 'ERR_HTTP_REQUEST_TIMEOUT') endLater(socket, 408);
    else end(socket, code === 'HPE_HEADER_OVERFLOW' ? 431 : 400);
  });
}

/**
 * Ends the connection of a trusted proxy whose request has more headers than Node reads. A proxy adds its own headers
 * last, so a client could otherwise push them out, and keep forged ones.
 */
export function refuseIfTruncated(
  { socket, rawHeaders }: BoundedRequest,
  proxied: ProxiedClients | undefined,
): boolean {
  if (rawHeaders.length < 2 * headersMax || proxied?.isProxy(socket) !== true) return false;
  if (unanswered.get(socket) === 1) socket.write(refusal(431));
  socket.destroy();
  return true;
}

/** Gives the requests of a server to a handler, and ends those that are open when the server closes. */
export class HttpRequests {
  readonly #handler: HttpHandler;
  readonly #proxied: ProxiedClients | undefined;
  readonly #open = new Set<HttpExchange>();
  #isClosed = false;

  constructor(handler: HttpHandler, proxied?: ProxiedClients) {
    this.#proxied = proxied;
    this.#handler = handler;
  }

  take(request: BoundedRequest, response: ServerResponse): void {
    const { socket } = request;
    if (this.#isClosed) socket.destroy();
    if (socket.destroyed || refuseIfTruncated(request, this.#proxied)) return;
    // To keep a connection, a body that nobody wants has to be read to its end.
    if (Number(request.headers['content-length']) > skippedBytesMax) response.setHeader('Connection', 'close');
    const gone = new AbortController();
    const exchange = forwarded(exchangeOf(request, response, gone.signal), this.#proxied?.senderOf(request));
    const onClose = (): void => {
      this.#open.delete(exchange);
      // The default reason is an exception, whose stack costs more than all else here.
      gone.abort('closed');
    };
    // A response that waits behind another one gets no event when its socket closes.
    socket.once('close', onClose);
    latest.set(socket, response);
    response.prependOnceListener('finish', () => {
      request.body.answered();
      if (latest.get(socket) === response) latest.delete(socket);
      socket.off('close', onClose);
      count(socket, -1);
      this.#open.delete(exchange);
    });
    this.#open.add(exchange);
    this.#handler(exchange);
  }

  close(): void {
    this.#isClosed = true;
    for (const exchange of this.#open) exchange.abort();
  }
}

function forwarded(exchange: HttpExchange, sender: ForwardedSender | undefined): HttpExchange {
  if (sender === undefined) return exchange;
  const { host, ...facts } = sender;
  return { ...exchange, ...facts, headers: { ...exchange.headers, ...(host !== undefined && { host }) } };
}

function exchangeOf(request: BoundedRequest, response: ServerResponse, signal: AbortSignal): HttpExchange {
  const { socket, method = 'GET', url = '/', headers } = request;
  return {
    address: socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, '') ?? '',
    isEncrypted: socket instanceof TLSSocket,
    ...(socket instanceof TLSSocket && typeof socket.servername === 'string' && { tlsName: socket.servername }),
    method,
    target: url,
    headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, String(value)])),
    signal,
    readBody: (options) => request.body.read(options),
    begin: (status, fields) => void response.writeHead(status, fields),
    write: (bytes) =>
      new Promise((resolve) => {
        const done = (): void => {
          signal.removeEventListener('abort', done);
          resolve();
        };
        signal.addEventListener('abort', done);
        if (signal.aborted) done();
        else response.write(bytes, done);
      }),
    end: () => void response.end(),
    abort: () => void socket.destroy(),
  };
}
