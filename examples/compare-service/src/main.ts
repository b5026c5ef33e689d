import { availableParallelism, hostname } from 'node:os';
import { serve } from '@hono/node-server';
import { createClient, serversFrom } from '@lic/client/node';
import { tls } from '@lic/transport-tcp';
import { wss } from '@lic/transport-ws';
import { pino } from 'pino';
import { logCalls } from './call-log.ts';
import { createCompareService } from './service.ts';
import { WorkerPool } from './worker-pool.ts';

/**
 * The license servers' addresses and the vendor's key. A real product compiles the key in. This example can't, since it
 * runs against a triad with a newly generated key.
 */
const servers = serversFrom({
  vendor: 'acme',
  fallback: ['tls://127.0.0.1:7411', 'tls://127.0.0.1:7421', 'tls://127.0.0.1:7431'],
});
const vendorKey = process.env['LIC_VENDOR_KEY'];
if (vendorKey === undefined) {
  process.stderr.write('compare-service: set LIC_VENDOR_KEY to the text in vendor.pub\n');
  process.exit(2);
}

const logger = pino();
logCalls(logger);

const client = createClient<'compare'>({
  servers,
  vendorKey,
  transports: [tls(), wss()],
  identity: { user: 'compare-service', host: hostname() },
  logger,
});
client.connect().catch((error: unknown) => logger.error(error));

const workers = new WorkerPool(new URL('worker.js', import.meta.url), availableParallelism());
const service = createCompareService({
  client,
  logger,
  compare: (comparison, signal) => workers.compare(comparison, signal),
});
// Only on loopback, because the service trusts the user's name that the proxy in front of it sends.
const server = serve({ fetch: respond, hostname: '127.0.0.1', port: Number(process.env['PORT'] ?? 8080) }, ({ port }) =>
  logger.info({ url: `http://127.0.0.1:${port}` }, 'listening'),
);

async function respond(request: Request): Promise<Response> {
  const response = await service.fetch(request);
  // A caller that keeps using its connection would delay the stop forever.
  if (!server.listening) response.headers.set('connection', 'close');
  return response;
}

const stopSignals = ['SIGINT', 'SIGTERM'] as const;
for (const signal of stopSignals) process.on(signal, stop);

function stop(): void {
  // Without a listener, a second signal ends the process immediately.
  for (const signal of stopSignals) process.off(signal, stop);
  server.close(() => void client.close());
  logger.info('finishing the pending requests');
}
