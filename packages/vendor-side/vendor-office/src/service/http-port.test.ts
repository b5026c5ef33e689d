import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { HttpPort } from './http-port.ts';
import { refusalOf } from './refusals.ts';

function statusOfRequest(port: HttpPort): Promise<number> {
  return new Promise((resolve, reject) =>
    port.handle({
      address: '192.0.2.1',
      isEncrypted: true,
      method: 'GET',
      target: '/',
      headers: {},
      signal: new AbortController().signal,
      readBody: async () => new Uint8Array(),
      begin: resolve,
      write: async () => {},
      end: () => {},
      abort: reject,
    }),
  );
}

it('finishes a request that waits for its turn at a stop, and refuses a later one', async () => {
  const logger = silentLogger;
  const port = new HttpPort({ runtime, logger, refusalOf: (error, request) => refusalOf(error, logger, request) });
  port.on('get', '/', () => new Response('served'));
  const earlier = statusOfRequest(port);
  const closed = port.close();
  expect(await Promise.all([earlier, statusOfRequest(port)])).toEqual([200, 503]);
  await closed;
});
