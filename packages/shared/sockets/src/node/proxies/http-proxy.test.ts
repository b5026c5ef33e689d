import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { runtime } from '@lic/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { httpProxy } from './http-proxy.ts';

/** Dials through a fake proxy, which misbehaves as real ones rarely do. */
async function dialThrough(answer: (socket: Socket, request: string) => void, signal = new AbortController().signal) {
  const server = createServer((socket) =>
    socket.on('error', () => {}).once('data', (request) => answer(socket, String(request))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const tunnel = httpProxy(`ann:p%40ss@127.0.0.1:${(server.address() as AddressInfo).port}`);
  return tunnel!({ address: { scheme: 'tls', host: '2001:db8::1', port: 7411 }, runtime, signal });
}

it('names the server and the credentials, and keeps the bytes that follow the answer', async () => {
  const socket = await dialThrough((proxy, request) => proxy.end(`HTTP/1.0 200 OK\r\nVia: fake\r\n\r\n${request}`));
  expect(await text(socket)).toBe(
    `CONNECT [2001:db8::1]:7411 HTTP/1.1\r\nHost: [2001:db8::1]:7411\r\nUser-Agent: lic\r\nProxy-Authorization: Basic ${btoa('ann:p@ss')}\r\n\r\n`,
  );
});

it.each(['\n\n', '\r\n\n', '\n\r\n', '\nVia: fake\n\n'])('accepts an answer that ends with %j', async (end) => {
  expect(await text(await dialThrough((proxy) => proxy.end(`HTTP/1.1 200 OK${end}\nhello`)))).toBe('\nhello');
});

it.each([
  ['HTTP/1.1 502 \x1b[2J\r\n\r\n', /^the proxy http:\/\/127.0.0.1:\d+ answered with status 502$/],
  ['HTTP/1.1 200 OK\r\n', /closed the connection without a response/],
  ['SSH-2.0\r\n', /does not respond like an HTTP proxy/],
  [`HTTP/1.1 200 OK\r\n${'a: b\r\n'.repeat(10_000)}`, /does not respond like an HTTP proxy/],
])('reports a bad answer (%#)', async (answer, message) => {
  await expect(dialThrough((proxy) => proxy.end(answer))).rejects.toThrow(message);
});

it('closes its connection to a silent proxy when the dial is given up', async () => {
  const dial = new AbortController();
  let closed: Promise<unknown> | undefined;
  const giveUp = (proxy: Socket): void => {
    closed = once(proxy, 'close');
    dial.abort();
  };
  await expect(dialThrough(giveUp, dial.signal)).rejects.toThrow();
  await closed;
});

it('leaves an open tunnel alone when the signal of its dial aborts', async () => {
  const dial = new AbortController();
  const echo = (proxy: Socket): void => void proxy.pipe(proxy).write('HTTP/1.1 200 OK\r\n\r\n');
  const socket = await dialThrough(echo, dial.signal);
  dial.abort();
  expect(await text(socket.end('hello'))).toBe('hello');
});

it.each([
  'https://ann:secret@proxy',
  'socks5://proxy:1080',
  'ann:secret@proxy:99999',
  'proxy/wpad.pac',
  'a:secret\n@b',
])('refuses %s, and does not show the password', (url) => {
  const error = { code: 'OPTION_INVALID', message: expect.not.stringContaining('secret') };
  expect(() => httpProxy(url)).toThrow(expect.objectContaining(error));
});

it('takes an empty setting for no proxy', () => {
  expect([httpProxy(undefined), httpProxy('')]).toEqual([undefined, undefined]);
});
