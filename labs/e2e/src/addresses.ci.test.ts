import type { LookupFunction } from 'node:net';
import { createClient } from '@lic/client';
import { BlackHole } from '@lic/support/black-hole';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { expect, it } from 'vitest';

/** One name for two machines, of which the first drops all packets. */
const lookup: LookupFunction = (_host, _options, callback) =>
  callback(null, [
    { address: '127.0.0.2', family: 4 },
    { address: '127.0.0.1', family: 4 },
  ]);

it('finds a server behind a name whose first address drops packets', { timeout: 120_000 }, async () => {
  await using triad = await TriadUnderTest.start([{ name: 'compare', version: '12.0', count: 2 }], []);
  for (const [scheme, factory] of [
    ['tcp', tcp({ lookup })],
    ['ws', ws({ lookup })],
  ] as const) {
    const port = new URL(triad.addresses(scheme)[0] as string).port;
    using _ = await BlackHole.open(Number(port), '127.0.0.2');
    await using client = createClient({
      servers: [`${scheme}://lic.example.com:${port}`],
      transports: [factory],
      vendorKey: triad.vendorKey,
      identity: { user: 'ann', host: 'ws-17' },
    });
    await client.withLicense('compare', ({ holds }) => expect(holds).toBe(true));
  }
});
