import type { ApiBackend } from '@lic/protocol/api';
import type { MiddlewareHandler } from 'hono';
import { originRefused, originsOf, permissionOfPage } from './access.ts';
import type { Call } from './exchanges.ts';

const policy =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const preflight = {
  'access-control-allow-methods': 'GET, POST',
  'access-control-allow-headers': 'authorization, content-type',
  'access-control-max-age': '600',
};

/**
 * Refuses web pages that may not connect. Tells browsers which pages may read an answer (CORS), and what a page from
 * here may load (CSP).
 */
export function browserHeaders(backend: ApiBackend): MiddlewareHandler<{ Bindings: Call }> {
  return async (context, next) => {
    const { exchange } = context.env;
    if (permissionOfPage(backend, exchange) === 'none') throw originRefused(exchange);
    const { origin } = exchange.headers;
    // Only browsers send preflights. Load balancers check servers with OPTIONS, and need a true answer.
    if (exchange.method === 'OPTIONS' && origin !== undefined)
      context.res = new Response(null, { status: 204, headers: preflight });
    else await next();
    const { headers } = context.res;
    // A policy can't name an IPv6 address, so such a server is named by its port.
    const servers = originsOf(backend, exchange).map((server) => server.replace(/\[.*\]/, '*'));
    headers.set('content-security-policy', `${policy}; connect-src ${["'self'", ...servers].join(' ')}`);
    headers.set('x-content-type-options', 'nosniff');
    headers.set('referrer-policy', 'same-origin');
    headers.append('vary', 'origin');
    if (!headers.has('cache-control')) headers.set('cache-control', 'no-store');
    if (origin !== undefined) headers.set('access-control-allow-origin', origin);
  };
}
