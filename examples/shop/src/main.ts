import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { required, settings } from './settings.ts';
import { answer, type Shop } from './webhook.ts';

const bodyBytesMax = 1024 * 1024;
const [secret, directory] = [required('STRIPE_WEBHOOK_SECRET'), required('SHOP_DATA')];
mkdirSync(directory, { recursive: true });
const pathOf = (id: string): string => join(directory, encodeURIComponent(id));
const links: Shop['links'] = {
  get: (id) => (existsSync(pathOf(id)) ? readFileSync(pathOf(id), 'utf8') : undefined),
  set: (id, target) => writeFileSync(pathOf(id), target, { flush: true }),
};

async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { 'content-length': bytes = Infinity, 'stripe-signature': signature = '' } = request.headers;
  if (Number(bytes) > bodyBytesMax) return void response.writeHead(413).end();
  const { status, text } = await answer(await buffer(request), signature, { ...settings, secret, links });
  process.stdout.write(`${status} ${text}\n`);
  response.writeHead(status, { 'content-type': 'text/plain' }).end(text);
}

createServer((request, response) => void serve(request, response).catch(() => response.destroy())).listen(
  Number(process.env['PORT'] ?? 4242),
  '127.0.0.1',
);
