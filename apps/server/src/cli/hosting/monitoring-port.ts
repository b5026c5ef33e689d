import type { Hosting } from '@lic/hosting';
import type { HttpExchange, HttpHandler } from '@lic/interfaces';
import { isLoopback } from '@lic/interfaces/internal';

/** The addresses that may read the metrics. */
type Readers = { has(address: string): boolean };

interface Answer {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

/** Answers `/health` for everybody. The metrics show how much the vendor sells, so by default only loopback gets them. */
export function monitoringPort(hosting: Hosting, readers: Readers = { has: isLoopback }): HttpHandler {
  return (exchange) => {
    answerTo(exchange, hosting, readers)
      .then((answer) => send(exchange, answer))
      .catch(() => exchange.abort());
  };
}

async function answerTo(
  { method, target, address }: HttpExchange,
  hosting: Hosting,
  readers: Readers,
): Promise<Answer> {
  const [path] = target.split('?');
  if (path !== '/health' && path !== '/metrics')
    return refusal(404, 'NOT_FOUND', 'This port has /health and /metrics.');
  if (method !== 'GET' && method !== 'HEAD') return refusal(405, 'METHOD_NOT_ALLOWED', 'This path takes GET.');
  if (path === '/health') {
    const health = await hosting.health();
    return json(health.ok ? 200 : 503, health);
  }
  if (!readers.has(address)) return refusal(403, 'FORBIDDEN', 'The metrics are for the addresses of --metrics-from.');
  return { status: 200, type: 'text/plain; version=0.0.4; charset=utf-8', text: await hosting.metrics() };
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
