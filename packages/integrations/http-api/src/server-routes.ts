import type { StatusReport } from '@lic/protocol';
import type { ApiAccess } from '@lic/protocol/api';
import { statusReportSchema } from '@lic/protocol/internal';
import * as z from 'zod';
import { accessOf, maySendToken, originsOf } from './access.ts';
import { type Me, meSchema, probeSchema } from './answers.ts';
import type { ApiContext } from './exchanges.ts';
import { json, jsonBytes, jsonType, responseOf, utf8 } from './responses.ts';
import type { Route } from './route.ts';
import { StatusFeed } from './status-feed.ts';

/** The routes for load balancers. They need no role, and no other server. */
export function probeRoutes({ backend }: ApiContext): Route[] {
  const probe = { method: 'get', output: probeSchema, isProbe: true } as const;
  return [
    {
      ...probe,
      path: '/health',
      description:
        'Liveness check, independent of quorum. Returns 503 if this server is shutting down or needs operator intervention',
      async answer() {
        const { isHealthy: ok, server, state } = await backend.health();
        return json({ ok, server, state }, ok ? 200 : 503);
      },
    },
    {
      ...probe,
      path: '/ready',
      description:
        'Readiness check. Succeeds if this server is serving clients or is able to vote and acknowledge writes, regardless of the state of the other servers',
      input: z.object({
        control: z.string().optional().describe('if present, with or without a value, a standby also returns 503'),
      }),
      async answer(_call, parameters) {
        const { isReady, server, state, isServing = state === 'in-control' } = await backend.health();
        const ok = isReady && (isServing || !parameters.has('control'));
        return json({ ok, server, state }, ok ? 200 : 503);
      },
    },
  ];
}

export function metricsRoute({ backend }: ApiContext, metrics: () => Promise<string>): Route {
  let last = { text: '', bytes: utf8('') };
  return {
    method: 'get',
    path: '/metrics',
    description: 'Prometheus metrics, which contain no user names',
    output: 'text/plain',
    async answer(call) {
      await accessOf(backend, call.exchange);
      const text = await call.afterYield(metrics());
      if (text !== last.text) last = { text, bytes: utf8(text) };
      return responseOf(last.bytes, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
    },
  };
}

export function statusRoutes(context: ApiContext): Route[] {
  const { backend } = context;
  const encoded = new WeakMap<StatusReport, Uint8Array>();
  const feeds = new WeakMap<object, Record<'masked' | 'full', StatusFeed>>();
  const feedOf = ({ server = backend, caller }: ApiAccess): StatusFeed => {
    const ofServer = feeds.get(server) ?? { masked: new StatusFeed(context), full: new StatusFeed(context) };
    feeds.set(server, ofServer);
    return caller.role === null ? ofServer.masked : ofServer.full;
  };
  return [
    {
      method: 'get',
      path: '/api/v1/me',
      description: 'The identity and permissions of the caller, and the addresses of the other servers',
      output: meSchema,
      async answer({ exchange }) {
        const { caller } = await accessOf(backend, exchange);
        const me: Me = { ...caller, maySendToken: maySendToken(exchange), origins: originsOf(backend, exchange) };
        return json(me);
      },
    },
    {
      method: 'get',
      path: '/api/v1/status',
      description:
        'The status report. In a large one, `grantsCut`, `poolsCut` and `reservationsCut` flag incomplete lists',
      output: statusReportSchema,
      async answer(call) {
        const report = await call.afterYield((await accessOf(backend, call.exchange)).status());
        const bytes = encoded.get(report) ?? jsonBytes(report);
        encoded.set(report, bytes);
        return responseOf(bytes, { 'content-type': jsonType });
      },
    },
    {
      method: 'get',
      path: '/api/v1/events',
      description:
        'Server-sent events. `status` is a StatusEvent with all pools, `change` is a StatusEvent with only the changed pools, and `error` is a Failure that closes the stream',
      output: 'text/event-stream',
      async answer({ exchange }) {
        const access = await accessOf(backend, exchange);
        // Without the second header nginx holds events back.
        const headers = { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' };
        return new Response(feedOf(access).stream(access), { headers });
      },
    },
  ];
}
