// workers.mjs WORKERS TURNS: each worker takes a seat and gives it back, TURNS times, all through one client.
// Prints the number of failed checkouts, and the milliseconds for all.
import { createClient } from '@lic/client';
import { serversFrom } from '@lic/client/node';
import { tls } from '@lic/transport-tcp';

const [workers, turns] = process.argv.slice(2).map(Number);
const client = createClient({
  servers: serversFrom({ vendor: 'acme' }),
  transports: [tls()],
  vendorKey: process.env.LIC_VENDOR_KEY ?? '',
  identity: { user: 'ann', host: 'desk' },
});
let failures = 0;

async function work() {
  for (let turn = 0; turn < turns; turn++) await client.withLicense('compare', () => {}).catch(() => failures++);
}

const startMs = performance.now();
await Promise.all(Array.from({ length: workers }, work));
process.stdout.write(`${failures} ${Math.round(performance.now() - startMs)}\n`);
await client.close();
