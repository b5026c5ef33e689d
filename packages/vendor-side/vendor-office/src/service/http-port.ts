import { type HttpExchange, type HttpHandler, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { Hono } from 'hono/tiny';
import { Admission, serviceLimits } from './admission.ts';
import { pagePolicy } from './page-view.ts';
import { type Refusal, type RefusedRequest, refusalResponse } from './refusals.ts';

/** The context of a route. */
export interface Call {
  readonly exchange: HttpExchange;
  /** Converts an error for the caller, and notes its code for the metrics. */
  readonly refuse: (error: unknown) => Refusal;
}

/** What tells one port of the service from another, apart from its routes. */
export interface HttpPortOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Decides what a caller learns of an error. */
  readonly refusalOf: (error: unknown, request: RefusedRequest) => Refusal;
  /** Whether a request comes from one of the vendor's hosting processes, which have limits of their own. */
  readonly isFromHosting?: (exchange: HttpExchange) => boolean;
  /** Is told of each answer. The path is `other` unless a route has it. */
  readonly onAnswer?: (path: string, code: string, durationMs: number) => void;
}

const commonHeaders = {
  'cache-control': 'no-store',
  'content-security-policy': pagePolicy,
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

function rejectAsStopping(): Promise<Response> {
  return Promise.reject(new LicError('ACTIVATION_UNAVAILABLE', 'The service is stopping.'));
}

/** One port of the service, without its socket: it admits, routes and answers requests, and finishes them at a stop. */
export class HttpPort {
  readonly #options: HttpPortOptions;
  readonly #admission: Admission;
  readonly #hostingAdmission: Admission;
  readonly #app = new Hono<{ Bindings: Call }>();
  readonly #inFlight = new Map<HttpExchange, Promise<void>>();
  #isClosed = false;

  constructor(options: HttpPortOptions) {
    this.#options = options;
    this.#admission = new Admission(options.runtime);
    this.#hostingAdmission = new Admission(options.runtime, serviceLimits.hostingRate);
    this.#app.onError((error, { env }) => refusalResponse(env.refuse(error)));
  }

  /** Adds a route. */
  on(method: 'get' | 'post', path: string, respond: (call: Call) => Response | Promise<Response>): void {
    this.#app.on(method, path, ({ env }) => respond(env));
  }

  /** Adds the route `/openapi.json`. The document is built at its first request. */
  describe(build: () => object): void {
    let document: object | undefined;
    this.on('get', '/openapi.json', () => {
      document ??= build();
      return Response.json(document);
    });
  }

  /** Answers one request. It is the `onRequest` of a transport's listener. */
  readonly handle: HttpHandler = (exchange) => {
    const answered = this.#answer(exchange).catch((error: unknown) => {
      this.#options.logger.error('could not send a response', { err: error });
      exchange.abort();
    });
    this.#inFlight.set(exchange, answered);
    void answered.then(() => this.#inFlight.delete(exchange));
  };

  /** Refuses further requests, and finishes those in flight. It aborts those that take too long. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const overdue = this.#options.runtime.setTimer(serviceLimits.stopMsMax, () => {
      for (const exchange of this.#inFlight.keys()) exchange.abort();
    });
    await Promise.all(this.#inFlight.values());
    overdue.cancel();
  }

  async #answer(exchange: HttpExchange): Promise<void> {
    const { runtime, refusalOf, isFromHosting, onAnswer } = this.#options;
    const beganMs = runtime.monotonic();
    const [path = ''] = exchange.target.split('?');
    const methods = this.#app.routes.filter((route) => route.path === path).map(({ method }) => method);
    const knownPath = methods.length === 0 ? 'other' : path;
    let code = 'OK';
    const refuse = (error: unknown): Refusal => {
      const refusal = refusalOf(error, { path: knownPath, address: exchange.address });
      code = refusal.code;
      return refusal;
    };
    const admission = isFromHosting?.(exchange) === true ? this.#hostingAdmission : this.#admission;
    // This is decided on arrival, so that a stop also finishes the requests that wait for their turn.
    const respond = this.#isClosed ? rejectAsStopping : () => this.#route({ exchange, refuse }, path, methods);
    const response = await admission
      .admit(exchange.address, respond)
      .catch((error: unknown) => refusalResponse(refuse(error)));
    onAnswer?.(knownPath, code, runtime.monotonic() - beganMs);
    if (response.status === 405) response.headers.set('allow', methods.join(', '));
    await this.#send(response, exchange);
  }

  async #route(call: Call, path: string, methods: readonly string[]): Promise<Response> {
    if (methods.length === 0) throw new LicError('NOT_FOUND', 'No such path. See /openapi.json for all paths.');
    // Node leaves out the body of an answer to HEAD.
    const method = call.exchange.method === 'HEAD' ? 'GET' : call.exchange.method;
    if (!methods.includes(method))
      throw new LicError('METHOD_NOT_ALLOWED', `This path accepts only ${methods.join(' or ')} requests.`);
    return this.#app.fetch(new Request(`http://lic${path}`, { method }), call);
  }

  async #send(response: Response, exchange: HttpExchange): Promise<void> {
    const bytes = new Uint8Array(await response.arrayBuffer());
    const headers = { ...commonHeaders, ...Object.fromEntries(response.headers), 'content-length': `${bytes.length}` };
    exchange.begin(response.status, headers);
    // The deadline is for each piece, so that a long answer can cross a slow network.
    for (let at = 0; at < bytes.length; at += serviceLimits.pieceBytes) {
      const unread = this.#options.runtime.setTimer(limits.http.pieceMsMax, () => exchange.abort(), {
        keepAlive: false,
      });
      await exchange.write(bytes.subarray(at, at + serviceLimits.pieceBytes));
      unread.cancel();
    }
    exchange.end();
  }
}
