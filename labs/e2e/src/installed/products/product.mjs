import { text } from 'node:stream/consumers';
import { tls } from 'lic';
import { createClient, hostHere } from 'lic/node';

if (process.argv[2] === '--host-id') {
  process.stdout.write(`${(await hostHere()).hostId}\n`);
} else {
  const client = createClient({
    vendor: 'acme',
    transports: [tls()],
    vendorKey: '@VENDOR_KEY@',
    localLicenses: true,
    trial: '@TRIAL@',
  });
  await client.withLicense(process.argv[2] ?? '', async ({ source, signal }) => {
    process.stdout.write(`granted ${source.kind}\n`);
    await text(process.stdin);
    process.exitCode = signal.aborted ? 3 : 0;
  });
  await client.close();
}
