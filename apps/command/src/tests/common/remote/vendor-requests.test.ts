import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { recordOfKey } from '@lic/common/src/remote/hosted-profiles.ts';
import { vendorAt } from '@lic/common/src/remote/vendor-at.ts';
import { callVendor } from '@lic/setup/src/by-key/vendor-calls.ts';
import { expect, it, onTestFinished } from 'vitest';

/** The URL of a service behind a proxy that answers the first request with 502, and of a refusal after that. */
async function failingOnce(): Promise<string> {
  let requests = 0;
  const server = createServer((_request, response) => {
    if (++requests === 1) response.writeHead(502).end();
    else response.writeHead(403).end(JSON.stringify({ error: { code: 'SALE_ENDED', message: 'It has ended.' } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it.each<[string, (url: string) => Promise<unknown>]>([
  ["the vendor's name", (url) => vendorAt(url, undefined)],
  ['the record of lic login', (url) => recordOfKey({ url, vendor: 'acme', vendorKeys: [] }, 'key', undefined)],
  ['the sale of lic setup', (url) => callVendor({ url }, 'sale', { key: 'key' })],
])('repeats the request for %s after the status 502', { tags: 'slow' }, async (_what, request) => {
  await expect(request(await failingOnce())).rejects.toMatchObject({ code: 'SALE_ENDED' });
});
