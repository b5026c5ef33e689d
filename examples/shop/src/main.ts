import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { linksIn } from './link-files.ts';
import { required, settings } from './settings.ts';
import { answer } from './webhook.ts';

const bodyBytesMax = 1024 * 1024;
const secret = required('STRIPE_WEBHOOK_SECRET');
const links = linksIn(required('SHOP_DATA'));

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
