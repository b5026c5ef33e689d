import { LicError } from '@lic/interfaces';
import type { HttpApiFactory } from '@lic/protocol/api';
import type { Handler } from 'hono';
import { Hono } from 'hono/tiny';
import { type Asset, serveAsset } from './assets.ts';
import { browserHeaders } from './browser-headers.ts';
import { type ApiContext, type Call, type Routes, serveAtLowPriority } from './exchanges.ts';
import { openApiOf } from './openapi.ts';
import { failureOf, jsonType, refusalOf, responseOf } from './responses.ts';
import { seatRoutes } from './seats/seat-routes.ts';
import { metricsRoute, probeRoutes, statusRoutes } from './server-routes.ts';
import { verbRoutes } from './verb-routes.ts';

/** Options of {@link httpApi}. */
export interface HttpApiOptions {
  /** The product's version, for the OpenAPI document. */
  readonly version: string;
  /**
   * Makes the text of `/metrics`, which everybody may read. It is called for each request. Default: there is no such
   * path.
   */
  readonly metrics?: () => Promise<string>;
  /** Whether `/health` and `/ready` are served. Default: true. */
  readonly hasProbes?: boolean;
  /** IP addresses with the same key share the limits of one address. Default: each has its own. */
  readonly limitKeyOf?: ((address: string) => string) | undefined;
  /** The files of a web page by their paths, such as `/` and `/page.js`. */
  readonly assets?: Readonly<Record<string, Asset>>;
}

/** The HTTP plug-in, for the option `http` of a server. */
export function httpApi(options: HttpApiOptions): HttpApiFactory {
  return (context) => {
    // Many servers are never asked.
    let app: ReturnType<typeof appOf> | undefined;
    const routes: Routes = (request, call) => {
      app ??= appOf(context, options);
      return app.fetch(request, call);
    };
    return serveAtLowPriority(context, routes, options.limitKeyOf);
  };
}

function appOf(context: ApiContext, { version, metrics, hasProbes = true, assets = {} }: HttpApiOptions) {
  const routes = [
    ...(hasProbes ? probeRoutes(context) : []),
    ...(metrics === undefined ? [] : [metricsRoute(context, metrics)]),
    ...statusRoutes(context),
    ...seatRoutes(context),
    ...verbRoutes(context),
  ];
  const app = new Hono<{ Bindings: Call }>();
  app.use(browserHeaders(context));
  for (const route of routes) {
    const handler: Handler<{ Bindings: Call }> = ({ env, req }) => route.answer(env, new URL(req.url).searchParams);
    app.on(route.method, route.path, handler);
    // HAProxy checks with OPTIONS unless it is given a method, and checks `/` unless it is given a path.
    if (route.isProbe === true) app.on('options', route.path === '/ready' ? [route.path, '/'] : [route.path], handler);
  }
  for (const [path, asset] of Object.entries(assets)) {
    const serve = serveAsset(asset);
    app.get(path, ({ env }) => serve(env.exchange));
  }
  let serveDocument: ReturnType<typeof serveAsset> | undefined;
  app.on('get', ['/api/v1', '/api/v1/openapi.json'], ({ env }) => {
    serveDocument ??= serveAsset({ type: jsonType, text: JSON.stringify(openApiOf(routes, version)) });
    return serveDocument(env.exchange);
  });
  app.all('*', ({ req }) => {
    const allow = app.routes.find(
      ({ path, method }) => path === req.path && (method === 'GET' || method === 'POST'),
    )?.method;
    if (allow === undefined)
      throw new LicError('NOT_FOUND', 'Unknown path. See /api/v1/openapi.json for the available endpoints.');
    throw new LicError('METHOD_NOT_ALLOWED', `This path takes ${allow}.`, { details: { allow } });
  });
  app.onError((error) => {
    const { bytes, headers, status } = refusalOf(failureOf(error, context.logger));
    return responseOf(bytes, headers, status);
  });
  return app;
}
