// Takes a seat and gives it back. It has no top-level await, so that it can be bundled as CommonJS.
import { createClient } from '@lic/client/node';
import { tls } from '@lic/transport-tcp';

async function main() {
  const client = createClient({ vendor: 'acme', transports: [tls()], vendorKey: process.env.LIC_VENDOR_KEY });
  await client.withLicense(process.argv[2], () => process.stdout.write('granted\n'));
  await client.close();
}

void main();
