import { type HttpExchange, LicError, type Runtime } from '@lic/interfaces';
import { type Family, isLoopback, single, writeFamilies } from '@lic/interfaces/internal';
import { inSlices } from '@lic/overload';
import * as z from 'zod';
import type { Office } from '../office/office.ts';
import type { Shop } from '../shop/shop.ts';
import type { Route } from './routes.ts';

/** Counts the answers and their time. The labels come from fixed lists, so a caller can't add series. */
export class RequestMetrics {
  readonly #runtime: Runtime;
  readonly #byLabels = new Map<string, { labels: readonly string[]; count: number; seconds: number }>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  add(path: string, code: string, durationMs: number): void {
    const key = `${path} ${code}`;
    const { count = 0, seconds = 0 } = this.#byLabels.get(key) ?? {};
    this.#byLabels.set(key, { labels: [path, code], count: count + 1, seconds: seconds + durationMs / 1_000 });
  }

  /** The counts and the number of waiting orders, in Prometheus's text format. */
  text(waitingOrders: number): Promise<string> {
    const sums = (name: string, help: string, field: 'count' | 'seconds'): Family<void> => ({
      name,
      help,
      labels: ['path', 'code'],
      samples: () => [...this.#byLabels.values()].map((series) => [series[field], ...series.labels]),
    });
    const families = [
      sums('lic_office_requests_total', 'Answers, by path and error code.', 'count'),
      sums('lic_office_request_seconds_total', 'The time until those answers.', 'seconds'),
      single('lic_office_waiting_orders', 'Orders that wait for a clerk.', () => waitingOrders),
    ];
    return inSlices(this.#runtime, writeFamilies(families, undefined));
  }
}

/** The route `/health`. It fails if the catalog can't be read, because every activation needs it. */
export function healthRoute(office: Office): Route {
  return {
    method: 'get',
    path: '/health',
    summary: 'Check that the service can read its office',
    answer: z.object({ ok: z.literal(true) }),
    respond: () => office.catalog().then(() => Response.json({ ok: true })),
  };
}

/** The route `/metrics`. It shows how much the vendor sells, so it is not public. */
export function metricsRoute(requests: RequestMetrics, shop: Shop, readers?: { has(address: string): boolean }): Route {
  const mayRead = ({ address, isConfidential }: HttpExchange): boolean => {
    const isForwarded = isConfidential !== undefined;
    return readers?.has(address) ?? (!isForwarded && isLoopback(address));
  };
  return {
    method: 'get',
    path: '/metrics',
    summary: 'Read the metrics for Prometheus',
    async respond(exchange) {
      if (!mayRead(exchange)) throw new LicError('FORBIDDEN', 'The metrics are for the addresses of --metrics-from.');
      const text = await requests.text(await shop.countWaiting());
      return new Response(text, { headers: { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' } });
    },
  };
}
