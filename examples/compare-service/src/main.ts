import { availableParallelism, hostname, userInfo } from 'node:os';
import { serve } from '@hono/node-server';
import { createClient } from '@lic/client';
import { serversFrom } from '@lic/client/node';
import { tls } from '@lic/transport-tcp';
import { wss } from '@lic/transport-ws';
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

const client = createClient({
  servers,
  transports: [tls(), wss()],
  vendorKey,
  identity: { user: userInfo().username, host: hostname() },
  agent: 'compare-service',
});
const workers = new WorkerPool(new URL('worker.js', import.meta.url), availableParallelism());
const service = createCompareService({
  client,
  feature: 'compare',
  compare: (comparison, signal) => workers.compare(comparison, signal),
});
const server = serve({ fetch: respond, hostname: '127.0.0.1', port: Number(process.env['PORT'] ?? 8080) }, ({ port }) =>
  process.stdout.write(`compare-service on http://127.0.0.1:${port}\n`),
);

async function respond(request: Request): Promise<Response> {
  const response = await service.fetch(request);
  // A caller that keeps using its connection would delay the stop forever.
  if (!server.listening) response.headers.set('connection', 'close');
  return response;
}

const stopSignals = ['SIGINT', 'SIGTERM'] as const;
for (const signal of stopSignals) process.on(signal, stop);

/** Closing the client ends all its grants, so the requests finish first. A second signal ends the process at once. */
function stop(): void {
  for (const signal of stopSignals) process.off(signal, stop);
  server.close(() => void client.close());
  process.stdout.write('compare-service is finishing its requests\n');
}
