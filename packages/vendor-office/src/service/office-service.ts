import type { LicenseSigner } from '@lic/core';
import { type HttpHandler, type Logger, silentLogger } from '@lic/interfaces';
import type { Office } from '../office/office.ts';
import { Activations } from '../sales/activations.ts';
import { ServerDesk } from '../servers/server-desk.ts';
import { Shop } from '../shop/shop.ts';
import { HttpPort } from './http-port.ts';
import { healthRoute, metricsRoute, RequestMetrics } from './monitoring.ts';
import { openApiOf } from './openapi.ts';
import { answerForm } from './page.ts';
import { pageResponse } from './page-view.ts';
import { refusalOf } from './refusals.ts';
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

/**
 * The HTTP service of an office, for products, servers, a web shop and customers.
 *
 * It opens no socket itself: pass {@link OfficeService.handle} as `onRequest` to the `listen` of a WebSocket transport.
 * docs/reference/office-service.md describes the routes.
 */
export class OfficeService implements AsyncDisposable {
  /** Answers one request. It is the `onRequest` of a transport's listener. */
  readonly handle: HttpHandler;
  readonly #activations: Activations;
  readonly #logger: Logger;
  readonly #port: HttpPort;
  readonly #metrics: RequestMetrics;
  #closed: Promise<void> | undefined;

  private constructor(activations: Activations, options: OfficeServiceOptions) {
    const { office } = activations;
    this.#activations = activations;
    this.#logger = options.logger ?? silentLogger;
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
    this.#port = new HttpPort({
      runtime: office.store.runtime,
      logger: this.#logger,
      refusalOf: (error) => refusalOf(error, this.#logger),
      onAnswer: (path, code, durationMs) => this.#metrics.add(path, code, durationMs),
    });
    for (const route of routes) this.#port.on(route.method, route.path, ({ exchange }) => route.respond(exchange));
    this.#port.describe(() => openApiOf(routes, options.version));
    this.#port.on('get', '/', () => pageResponse({}));
    this.#port.on('post', '/', ({ exchange, refuse }) => answerForm(exchange, { activations, desk, refuse }));
    this.handle = this.#port.handle;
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

  async #close(): Promise<void> {
    await this.#port.close();
    await this.#activations.close();
  }
}
