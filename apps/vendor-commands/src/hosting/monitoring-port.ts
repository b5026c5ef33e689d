import type { Hosting } from '@lic/hosting';
import type { HttpExchange, HttpHandler } from '@lic/interfaces';
import { writeFamilies } from '@lic/metrics';
import { certificateExpiry } from '@lic/metrics/internal';
import { inSlices } from '@lic/overload';
import { runtime } from '@lic/runtime';
import { metricsRefusal } from '@lic/runtime/internal/addresses';

interface MonitoringOptions {
  /** The addresses that may read the metrics. */
  readonly metricsReaders?: { has(address: string): boolean } | undefined;
  readonly certificateExpiresAtMs?: (() => number | undefined) | undefined;
}

interface Answer {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

/** Answers `/health` for everybody. The metrics show how much the vendor sells, so by default only loopback gets them. */
export function monitoringPort(hosting: Hosting, options: MonitoringOptions): HttpHandler {
  return (exchange) => {
    answerTo(exchange, hosting, options)
      .then((answer) => send(exchange, answer))
      .catch(() => exchange.abort());
  };
}

async function answerTo(exchange: HttpExchange, hosting: Hosting, options: MonitoringOptions): Promise<Answer> {
  const { method, target } = exchange;
  const [path] = target.split('?');
  if (path !== '/health' && path !== '/metrics')
    return refusal(404, 'NOT_FOUND', 'This port serves only /health and /metrics.');
  if (method !== 'GET' && method !== 'HEAD')
    return refusal(405, 'METHOD_NOT_ALLOWED', 'This path accepts only GET requests.');
  if (path === '/health') {
    const health = await hosting.health();
    return json(health.ok ? 200 : 503, health);
  }
  const refused = metricsRefusal(exchange, options.metricsReaders);
  if (refused !== undefined) return refusal(403, 'FORBIDDEN', refused);
  const expiry = certificateExpiry(
    'lic_hosting_certificate_expiry_timestamp_seconds',
    options.certificateExpiresAtMs?.(),
  );
  const parts = [await hosting.metrics(), await inSlices(runtime, writeFamilies([expiry], undefined))];
  return { status: 200, type: 'text/plain; version=0.0.4; charset=utf-8', text: parts.join('') };
}

function json(status: number, value: object): Answer {
  return { status, type: 'application/json', text: JSON.stringify(value) };
}

function refusal(status: number, code: string, message: string): Answer {
  return json(status, { error: { code, message } });
}

async function send(exchange: HttpExchange, { status, type, text }: Answer): Promise<void> {
  const bytes = new TextEncoder().encode(text);
  exchange.begin(status, {
    'content-type': type,
    'content-length': `${bytes.length}`,
    'cache-control': 'no-store',
    ...(status === 405 && { allow: 'GET, HEAD' }),
  });
  await exchange.write(bytes);
  exchange.end();
}
