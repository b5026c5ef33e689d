/** The example product in JavaScript: `hold-product.js FEATURE`. `Product` in products.ts says how it behaves. */
import { hostname, userInfo } from 'node:os';
import { createClient } from '@lic/client';
import { serversFrom } from '@lic/client/node';
import { tls } from '@lic/transport-tcp';

const client = createClient({
  servers: serversFrom({ vendor: 'acme' }),
  transports: [tls()],
  vendorKey: process.env.LIC_VENDOR_KEY ?? '',
  identity: { user: userInfo().username, host: hostname() },
});
const grant = await client.checkout(process.argv[2] ?? '');
grant.on('lost', () => {
  process.exitCode = 3;
});
process.stdout.write(`granted ${grant.id}\n`);
for await (const text of process.stdin.setEncoding('utf8'))
  process.stdout.write(String(text).replaceAll(/.*\n/g, `${grant.holds ? 'holding' : grant.state}\n`));
if (!grant.holds) process.exitCode = 3;
await grant.checkin();
await client.close();
