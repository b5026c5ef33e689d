import type { HttpExchange } from '@lic/interfaces';
import type { MiddlewareHandler } from 'hono';
import { originRefused, originsOf, permissionOfPage } from './access.ts';
import type { ApiContext, Call } from './exchanges.ts';

const policy =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const preflight = {
  'access-control-allow-methods': 'GET, POST',
  'access-control-allow-headers': 'authorization, content-type',
  'access-control-max-age': '600',
};

/** Load balancers and orchestrators check a server under any name, and the answers tell a page nothing of use. */
function isProbe({ method, headers }: HttpExchange, path: string): boolean {
  if (headers['origin'] !== undefined) return false;
  return path === '/health' || path === '/ready' || (path === '/' && method === 'OPTIONS');
}

/**
 * Refuses web pages that may not connect. Tells browsers which pages may read an answer (CORS), and what a page from
 * here may load (CSP).
 */
export function browserHeaders({ backend, logger }: ApiContext): MiddlewareHandler<{ Bindings: Call }> {
  return async (context, next) => {
    const { exchange } = context.env;
    const { origin } = exchange.headers;
    const isStranger = permissionOfPage(backend, exchange) === 'none';
    if (isStranger && !isProbe(exchange, context.req.path)) {
      const error = originRefused(backend, exchange);
      // A browser hides this answer from a page of another origin.
      logger.warn('rejected a request from a web page', { origin, remote: exchange.address, reason: error.message });
      throw error;
    }
    // Only browsers send preflights. Load balancers check servers with OPTIONS, and need a true answer.
    if (exchange.method === 'OPTIONS' && origin !== undefined)
      context.res = new Response(null, { status: 204, headers: preflight });
    else await next();
    const { headers } = context.res;
    // A policy can't name an IPv6 address, so such a server is named by its port.
    const servers = isStranger ? [] : originsOf(backend, exchange).map((server) => server.replace(/\[.*\]/, '*'));
    headers.set('content-security-policy', `${policy}; connect-src ${["'self'", ...servers].join(' ')}`);
    headers.set('x-content-type-options', 'nosniff');
    headers.set('referrer-policy', 'same-origin');
    headers.append('vary', 'origin');
    if (!headers.has('cache-control')) headers.set('cache-control', 'no-store');
    if (origin !== undefined) headers.set('access-control-allow-origin', origin);
  };
}
