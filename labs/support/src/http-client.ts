import { type IncomingMessage, request } from 'node:http';
import { request as requestWithTls } from 'node:https';
import type { LookupFunction } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

/** A request, which is a POST if it has a `body`. Unlike with `fetch`, it may have any header and its own CA. */
export interface HttpRequest {
  readonly token?: string;
  readonly body?: string | object;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** False gives the request a connection of its own. */
  readonly agent?: false;
  readonly ca?: Buffer;
  readonly localAddress?: string;
  /** Finds the host's address. It is asked for one address only if `family` is given. */
  readonly lookup?: LookupFunction;
  readonly family?: 4;
  /** The name in the TLS handshake. Default: that of the `Host` header. */
  readonly servername?: string;
}

function open(url: string, { token, body, headers, ...options }: HttpRequest): Promise<IncomingMessage> {
  const all = {
    method: body === undefined ? 'GET' : 'POST',
    headers: { ...(token !== undefined && { authorization: `Bearer ${token}` }), ...headers },
    ...options,
  };
  return new Promise((resolve, reject) => {
    (url.startsWith('https') ? requestWithTls : request)(url, all, resolve)
      .on('error', reject)
      .end(typeof body === 'object' ? JSON.stringify(body) : body);
  });
}

/** The answer to a request. `body` is parsed if it is JSON. */
export async function askHttp(url: string, requestOptions: HttpRequest = {}) {
  const response = await open(url, requestOptions);
  const { statusCode: status, headers } = response;
  const sent = await text(response);
  return {
    status,
    headers,
    body: headers['content-type'] === 'application/json' && sent !== '' ? JSON.parse(sent) : sent,
  };
}

/** Opens an event stream. `until` resolves to the data of the next event that has this text. */
export async function listenTo(url: string, requestOptions: HttpRequest = {}) {
  const response = await open(url, requestOptions);
  const lines = createInterface({ input: response })
    .on('error', () => {})
    [Symbol.asyncIterator]();
  return {
    async until(wanted: string) {
      for (let line = await lines.next(); line.done !== true; line = await lines.next())
        if (line.value.includes(wanted)) return JSON.parse(line.value.replace('data: ', ''));
      throw new Error(`the stream ended without ${wanted}`);
    },
    [Symbol.dispose]: () => void response.destroy(),
  };
}
