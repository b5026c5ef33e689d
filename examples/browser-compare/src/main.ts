import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

/**
 * The license servers' addresses and the vendor's key. A real product compiles the key in. This example can't, since it
 * runs against a triad with a newly generated key.
 */
const servers = (process.env['LIC_SERVERS'] ?? 'ws://127.0.0.1:7412,ws://127.0.0.1:7422,ws://127.0.0.1:7432').split(
  ',',
);
const vendorKey = process.env['LIC_VENDOR_KEY'];
if (vendorKey === undefined) {
  process.stderr.write('browser-compare: set LIC_VENDOR_KEY to the text in vendor.pub\n');
  process.exit(2);
}

const read = (path: string): Promise<string> => readFile(new URL(path, import.meta.url), 'utf8');
const files: Record<string, readonly [type: string, content: () => Promise<string>]> = {
  '/': ['text/html', () => read('../public/index.html')],
  '/page.js': ['text/javascript', () => read('page.js')],
  '/settings.json': ['application/json', async () => JSON.stringify({ servers, vendorKey })],
};
/**
 * The license client needs the first line: WebSockets to the servers, an HTTP request to them when the page unloads,
 * and a worker that wakes the page in the background.
 */
const policy = [
  "connect-src 'self' ws: wss: http: https:; worker-src blob:",
  "default-src 'self'; img-src data:; style-src 'unsafe-inline'",
].join('; ');

async function answer({ url = '/' }: IncomingMessage, response: ServerResponse): Promise<void> {
  const [type, content] = files[url] ?? ['text/plain', undefined];
  response.writeHead(content === undefined ? 404 : 200, {
    'Content-Type': `${type}; charset=utf-8`,
    'Content-Security-Policy': policy,
  });
  response.end(await content?.());
}

const server = createServer((request, response) => void answer(request, response));
server.listen(Number(process.env['PORT'] ?? 8081), '127.0.0.1', () =>
  process.stdout.write(`browser-compare on http://127.0.0.1:${(server.address() as AddressInfo).port}\n`),
);
