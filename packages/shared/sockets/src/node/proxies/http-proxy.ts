import type { ClientRequest } from 'node:http';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { formatAddress } from '../../address.ts';
import { connectTcp, type Tunnel } from '../open-socket.ts';
import { parseProxyUrl } from './proxy-url.ts';

const advice: Readonly<Record<number, string>> = {
  403: ': its administrator must allow CONNECT to this host and port',
  407: ': it needs a valid user and password in its URL',
};

/**
 * Connects through an HTTP proxy with `CONNECT` (RFC 9110, 9.3.6): the option `proxy` of a transport. The proxy resolves
 * the servers' names, and certificates are checked as without it.
 *
 * @param url `http://host:port`, or `http://user:password@host:port` for Basic authentication. The scheme may be left
 * out. Empty or undefined means no proxy, so a setting can be passed as it is.
 * @throws `OPTION_INVALID`. No message contains the password.
 */
export function httpProxy(url: string | undefined): Tunnel | undefined {
  if (url === undefined || url.trim() === '') return undefined;
  const parsed = parseProxyUrl(url);
  if ('problem' in parsed)
    throw new LicError(
      'OPTION_INVALID',
      `The proxy is not valid: ${parsed.problem}. Use the format http://host:port or http://user:password@host:port.`,
    );
  const proxy = { scheme: 'http', host: parsed.host, port: parsed.port };
  const authorization =
    parsed.credentials === undefined ? {} : { 'Proxy-Authorization': `Basic ${parsed.credentials}` };
  const named = `the proxy ${formatAddress(proxy.scheme, proxy.host, proxy.port)}`;
  return async ({ address: { host, port }, ...options }) => {
    const target = `${host.includes(':') ? `[${host}]` : host}:${port}`;
    // Loading Node's HTTP client would slow the start of every product, though few have a proxy.
    const { request } = await import('node:http');
    options.signal.throwIfAborted();
    const socket = await connectTcp({ ...options, address: proxy }).catch((cause: unknown) => {
      const why = errorCode(cause) === 'ECONNREFUSED' ? 'connection refused' : errorMessage(cause);
      throw new Error(`${named} can't be reached: ${why}`, { cause });
    });
    const connect = request({
      method: 'CONNECT',
      path: target,
      headers: { Host: target, 'User-Agent': 'lic', ...authorization },
      createConnection: () => socket,
      // Some proxies end their lines with a bare line feed.
      insecureHTTPParser: true,
      signal: options.signal,
    });
    // Node would send `Connection: close`, which is not what a tunnel wants.
    connect.removeHeader('Connection');
    const problem = await problemOfAnswer(connect.end());
    if (problem === undefined) return socket;
    socket.on('error', () => {}).destroy();
    throw new Error(`${named} ${problem}`);
  };
}

/** Waits for the proxy's answer, and leaves what follows it in the socket. Resolves to undefined if the tunnel is open. */
function problemOfAnswer(connect: ClientRequest): Promise<string | undefined> {
  return new Promise((resolve) => {
    connect.on('connect', ({ statusCode = 0 }, socket, head) => {
      if (head.length > 0) socket.unshift(head);
      const isOpen = statusCode >= 200 && statusCode < 300;
      resolve(isOpen ? undefined : `answered with status ${statusCode}${advice[statusCode] ?? ''}`);
    });
    connect.on('error', (error) => {
      const isParseError = errorCode(error).startsWith('HPE_');
      resolve(isParseError ? 'does not respond like an HTTP proxy' : 'closed the connection without a response');
    });
  });
}
