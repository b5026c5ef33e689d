// As product.mjs, over WebSocket.
import { createClient } from '@lic/client/node';
import { wss } from '@lic/transport-ws';

async function main() {
  const client = createClient({ vendor: 'acme', transports: [wss()], vendorKey: process.env.LIC_VENDOR_KEY });
  await client.withLicense(process.argv[2], () => process.stdout.write('granted\n'));
  await client.close();
}

void main();
