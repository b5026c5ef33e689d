import { type HttpExchange, LicError } from '@lic/interfaces';
import * as z from 'zod';
import type { Office } from '../office/office.ts';
import type { Shop } from '../shop/shop.ts';
import type { Route } from './routes.ts';

/** Counts the answers and their time. The labels come from fixed lists, so a caller can't add series. */
export class RequestMetrics {
  readonly #byLabels = new Map<string, { count: number; seconds: number }>();

  add(path: string, code: string, durationMs: number): void {
    const labels = `{path="${path}",code="${code}"}`;
    const { count = 0, seconds = 0 } = this.#byLabels.get(labels) ?? {};
    this.#byLabels.set(labels, { count: count + 1, seconds: seconds + durationMs / 1_000 });
  }

  /** The counts in Prometheus's text format. */
  text(): string {
    const samples = (field: 'count' | 'seconds') => [...this.#byLabels].map(([key, sums]) => `${key} ${sums[field]}`);
    return (
      family('lic_office_requests_total', 'Answers, by path and error code.', samples('count')) +
      family('lic_office_request_seconds_total', 'The time until those answers.', samples('seconds'))
    );
  }
}

function family(name: string, help: string, samples: readonly string[]): string {
  const head = `# HELP ${name} ${help}\n# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}\n`;
  return head + samples.map((sample) => `${name}${sample}\n`).join('');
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
    return readers?.has(address) ?? (!isForwarded && /^(?:::1$|127\.)/.test(address));
  };
  return {
    method: 'get',
    path: '/metrics',
    summary: 'Read the metrics for Prometheus',
    async respond(exchange) {
      if (!mayRead(exchange)) throw new LicError('FORBIDDEN', 'The metrics are for the addresses of --metrics-from.');
      const samples = [` ${await shop.countWaiting()}`];
      const text = requests.text() + family('lic_office_waiting_orders', 'Orders that wait for a clerk.', samples);
      return new Response(text, { headers: { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' } });
    },
  };
}
