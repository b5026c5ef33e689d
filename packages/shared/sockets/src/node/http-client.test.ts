import { getEventListeners, once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connectTo, readBody, sendRequest } from './http-client.ts';

const get = { method: 'GET', headers: {}, body: undefined };

async function serve(listener: RequestListener): Promise<URL> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return new URL(`http://ann:a%20b@127.0.0.1:${(server.address() as AddressInfo).port}/hook?key=1`);
}

it("sends a URL's query and credentials, uses no proxy variable, and follows no redirect", async ({ signal }) => {
  const other = await serve((_request, response) => response.end('other'));
  vi.stubEnv('HTTP_PROXY', other.origin).stubEnv('HTTPS_PROXY', other.origin);
  onTestFinished(() => void vi.unstubAllEnvs());
  const url = await serve((request, response) =>
    response.writeHead(307, { location: other.origin }).end(`${request.url} ${request.headers.authorization}`),
  );
  const answer = await sendRequest(await connectTo(url, { signal }), url, { ...get, signal });
  expect(String(await readBody(answer, 100, signal))).toBe(`/hook?key=1 Basic ${btoa('ann:a b')}`);
});

it('leaves no socket and no listener behind if a header is invalid', async () => {
  const { signal } = new AbortController();
  const url = await serve(() => {});
  const socket = await connectTo(url, { signal });
  const closed = once(socket, 'close');
  await expect(sendRequest(socket, url, { ...get, signal, headers: { token: 'a\nb' } })).rejects.toThrow('token');
  await closed;
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
