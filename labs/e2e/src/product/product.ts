/**
 * A product that takes a seat and never checks it in. Arguments: the vendor's key, a server or a license file, and how
 * to exit.
 */
import { readFileSync } from 'node:fs';
import { createClient, openLicense, type Seats } from '@lic/client';
import { fileLicenseStore } from '@lic/client/node';
import { tcp, tls } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';

const [vendorKey = '', source = '', ending] = process.argv.slice(2);

async function work(): Promise<void> {
  const seats: Seats = source.includes('://')
    ? createClient({
        servers: [source],
        transports: [tls(), tcp(), ws()],
        vendorKey,
        identity: { user: 'ann', host: 'here' },
      })
    : await openLicense({ text: readFileSync(source), vendorKey, store: fileLicenseStore(`${source}.store`) });
  const grant = await seats.checkout('compare');
  grant.on('ended', () => process.exit(99));
  if (ending === 'exit') process.exit(7);
  if (ending === 'throw') throw new Error('a bug in the product');
  process.stdout.write('holding\n');
  setInterval(() => {}, 60_000);
}

void work();
