import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { formatAddress } from '../../address.ts';
import { connectTcp, type Tunnel } from '../open-socket.ts';
import { parseProxyUrl } from './proxy-url.ts';

/** The maximum size of the status line and the headers of a proxy's answer. */
const answerBytesMax = 16 * 1024;

const advice: Readonly<Record<string, string>> = {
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
  const authorization = parsed.credentials === undefined ? '' : `Proxy-Authorization: Basic ${parsed.credentials}\r\n`;
  const named = `the proxy ${formatAddress(proxy.scheme, proxy.host, proxy.port)}`;
  return async ({ address: { host, port }, ...options }) => {
    const target = `${host.includes(':') ? `[${host}]` : host}:${port}`;
    const socket = await connectTcp({ ...options, address: proxy }).catch((cause: unknown) => {
      const why = errorCode(cause) === 'ECONNREFUSED' ? 'connection refused' : errorMessage(cause);
      throw new Error(`${named} can't be reached: ${why}`, { cause });
    });
    socket.write(`CONNECT ${target} HTTP/1.1\r\nHost: ${target}\r\nUser-Agent: lic\r\n${authorization}\r\n`);
    const problem = await problemOfAnswer(socket, options.signal);
    if (problem === undefined) return socket;
    socket.on('error', () => {}).destroy();
    throw new Error(`${named} ${problem}`);
  };
}

/** Reads the proxy's answer, and nothing after it. Resolves to undefined if the tunnel is open. */
function problemOfAnswer(socket: Socket, signal: AbortSignal): Promise<string | undefined> {
  return new Promise((resolve) => {
    let received = '';
    const settle = (problem: string | undefined): void => {
      signal.removeEventListener('abort', onEnd);
      socket.off('readable', onReadable).off('error', onEnd).off('close', onEnd);
      resolve(problem);
    };
    const onEnd = (): void => settle('closed the connection without a response');
    const onReadable = (): void => {
      for (let chunk: unknown = socket.read(); Buffer.isBuffer(chunk); chunk = socket.read())
        received += chunk.toString('latin1');
      const [head, status] = /^HTTP\/1\.\d (\d{3}).*?\r?\n\r?\n/s.exec(received) ?? [];
      if (head === undefined || status === undefined) {
        if (received.length > answerBytesMax || !'HTTP/1.'.startsWith(received.slice(0, 7)))
          settle('does not respond like an HTTP proxy');
        return;
      }
      settle(status.startsWith('2') ? undefined : `answered with status ${status}${advice[status] ?? ''}`);
      if (received.length > head.length) socket.unshift(Buffer.from(received.slice(head.length), 'latin1'));
    };
    signal.addEventListener('abort', onEnd);
    socket.on('readable', onReadable).on('error', onEnd).on('close', onEnd);
    if (signal.aborted) onEnd();
  });
}
