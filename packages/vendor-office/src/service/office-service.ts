import type { LicenseSigner } from '@lic/core';
import { type HttpExchange, type HttpHandler, LicError, type Logger, silentLogger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { Hono } from 'hono/tiny';
import type { Office } from '../office/office.ts';
import { Activations } from '../sales/activations.ts';
import { ServerDesk } from '../servers/server-desk.ts';
import { Shop } from '../shop/shop.ts';
import { Admission, serviceLimits } from './admission.ts';
import { healthRoute, metricsRoute, RequestMetrics } from './monitoring.ts';
import { openApiOf } from './openapi.ts';
import { answerForm } from './page.ts';
import { pagePolicy, pageResponse } from './page-view.ts';
import { type Refusal, refusalOf, refusalResponse } from './refusals.ts';
import { desktopRoutes, serverRoutes, shopRoute } from './routes.ts';

/** Options of {@link OfficeService.open}. */
export interface OfficeServiceOptions {
  /**
   * The vendor's keys, as unencrypted PKCS#8 PEM or as signers. The first one that a product knows signs its license.
   */
  readonly signers: readonly (string | LicenseSigner)[];
  /** The version in the OpenAPI document. */
  readonly version: string;
  /** Declares a restore that the service can't notice, such as that of a virtual machine's snapshot. */
  readonly isRestored?: boolean | undefined;
  /** The addresses that may read `/metrics`. Default: loopback, unless a proxy has forwarded the request. */
  readonly metricsReaders?:
    | {
        /** Tests whether this IP address may read the metrics. */
        has(address: string): boolean;
      }
    | undefined;
  /** The logger for a shop's orders, restores and internal errors. Default: nothing is logged. */
  readonly logger?: Logger;
}

/** The context of a route. */
interface Call {
  readonly exchange: HttpExchange;
  /** Converts an error for the caller, and notes its code for the metrics. */
  readonly refuse: (error: unknown) => Refusal;
}

const commonHeaders = {
  'cache-control': 'no-store',
  'content-security-policy': pagePolicy,
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

/**
 * The HTTP service of an office, for products, servers, a web shop and customers.
 *
 * It opens no socket itself: pass {@link OfficeService.handle} as `onRequest` to the `listen` of a WebSocket transport.
 * docs/reference/office-service.md describes the routes.
 */
export class OfficeService implements AsyncDisposable {
  readonly #activations: Activations;
  readonly #logger: Logger;
  readonly #admission: Admission;
  readonly #app = new Hono<{ Bindings: Call }>();
  readonly #metrics: RequestMetrics;
  readonly #inFlight = new Map<HttpExchange, Promise<void>>();
  #closed: Promise<void> | undefined;

  private constructor(activations: Activations, options: OfficeServiceOptions) {
    const { office } = activations;
    this.#activations = activations;
    this.#logger = options.logger ?? silentLogger;
    this.#admission = new Admission(office.store.runtime);
    this.#metrics = new RequestMetrics(office.store.runtime);
    const desk = new ServerDesk(activations);
    const shop = new Shop(office, (order, confirmation) => activations.order(order, confirmation));
    const routes = [
      ...desktopRoutes(activations),
      ...serverRoutes(desk),
      shopRoute(shop, this.#logger),
      healthRoute(office),
      metricsRoute(this.#metrics, shop, options.metricsReaders),
    ];
    for (const route of routes) this.#app.on(route.method, route.path, ({ env }) => route.respond(env.exchange));
    let document: object | undefined;
    this.#app.get('/openapi.json', () => {
      document ??= openApiOf(routes, options.version);
      return Response.json(document);
    });
    this.#app.get('/', () => pageResponse({}));
    this.#app.post('/', ({ env: { exchange, refuse } }) => answerForm(exchange, { activations, desk, refuse }));
    this.#app.onError((error, { env }) => refusalResponse(env.refuse(error)));
  }

  /**
   * Starts to serve an office. Throws `OFFICE_BUSY` if another process serves it, and the errors of a damaged office.
   */
  static async open(office: Office, options: OfficeServiceOptions): Promise<OfficeService> {
    const { signers, isRestored = false, logger } = options;
    const activations = await Activations.open(office, { signers, isRestored });
    const { restoredAt } = activations;
    if (restoredAt !== undefined)
      logger?.warn('the office was restored: new machines of older sales need lic office approve', { restoredAt });
    for (const warning of await office.store.warnings()) logger?.warn(warning);
    return new OfficeService(activations, options);
  }

  /** Answers one request. It is the `onRequest` of a transport's listener. */
  readonly handle: HttpHandler = (exchange) => {
    const answered = this.#answer(exchange).catch((error: unknown) => {
      this.#logger.error('an answer could not be sent', { err: error });
      exchange.abort();
    });
    this.#inFlight.set(exchange, answered);
    void answered.then(() => this.#inFlight.delete(exchange));
  };

  /**
   * Refuses further requests, finishes those in flight, and then lets another process serve the office. Requests that
   * take more than another 10 s are aborted.
   */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** Calls {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #runtime() {
    return this.#activations.office.store.runtime;
  }

  async #close(): Promise<void> {
    const overdue = this.#runtime.setTimer(serviceLimits.stopMsMax, () => {
      for (const exchange of this.#inFlight.keys()) exchange.abort();
    });
    await Promise.all(this.#inFlight.values());
    overdue.cancel();
    await this.#activations.close();
  }

  async #answer(exchange: HttpExchange): Promise<void> {
    const beganMs = this.#runtime.monotonic();
    const [path = ''] = exchange.target.split('?');
    const methods = this.#app.routes.filter((route) => route.path === path).map(({ method }) => method);
    let code = 'OK';
    const refuse = (error: unknown): Refusal => {
      const refusal = refusalOf(error, this.#logger);
      code = refusal.code;
      return refusal;
    };
    const response = await this.#admission
      .admit(exchange.address, () => this.#route({ exchange, refuse }, path, methods))
      .catch((error: unknown) => refusalResponse(refuse(error)));
    this.#metrics.add(methods.length === 0 ? 'other' : path, code, this.#runtime.monotonic() - beganMs);
    if (response.status === 405) response.headers.set('allow', methods.join(', '));
    await this.#send(response, exchange);
  }

  async #route(call: Call, path: string, methods: readonly string[]): Promise<Response> {
    if (this.#closed !== undefined) throw new LicError('ACTIVATION_UNAVAILABLE', 'The service is stopping.');
    if (methods.length === 0) throw new LicError('NOT_FOUND', 'There is no such path: /openapi.json lists all.');
    // Node leaves out the body of an answer to HEAD.
    const method = call.exchange.method === 'HEAD' ? 'GET' : call.exchange.method;
    if (!methods.includes(method)) throw new LicError('METHOD_NOT_ALLOWED', `This path takes ${methods.join(' or ')}.`);
    return this.#app.fetch(new Request(`http://lic${path}`, { method }), call);
  }

  async #send(response: Response, exchange: HttpExchange): Promise<void> {
    const bytes = new Uint8Array(await response.arrayBuffer());
    const headers = { ...commonHeaders, ...Object.fromEntries(response.headers), 'content-length': `${bytes.length}` };
    exchange.begin(response.status, headers);
    const unread = this.#runtime.setTimer(limits.http.pieceMsMax, () => exchange.abort(), { keepAlive: false });
    await exchange.write(bytes);
    unread.cancel();
    exchange.end();
  }
}
