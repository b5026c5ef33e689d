import { connect, type Socket } from 'node:net';
import { type Listener, listen } from './listener.ts';

/** The answer with which a proxy opens a tunnel. */
const usualAnswer = 'HTTP/1.1 200 OK\r\n\r\n';

/** The same answer from proxies that end some or all lines with a bare line feed. */
export const answersWithLineFeeds = [
  'HTTP/1.0 200 Connection established\n\n',
  'HTTP/1.1 200 OK\r\nVia: 1.1 gate\r\n\n',
  'HTTP/1.1 200 OK\nVia: 1.1 gate\n\r\n',
] as const;

/** An HTTP proxy that knows one `host:port`, as a name for the server at `address` on loopback. */
export function listenAsProxy(
  target: string,
  address: string,
  credentials: string,
  answer?: string,
): Promise<Listener> {
  return listen(proxyTo([target], address, credentials, answer));
}

/** Serves a connection as such a proxy, with several names for the server. */
export function proxyTo(
  targets: readonly string[],
  address: string,
  credentials: string,
  answer = usualAnswer,
): (near: Socket) => void {
  return (near) => {
    let head = '';
    const read = (bytes: Buffer): void => {
      head += bytes.toString();
      if (!head.endsWith('\r\n\r\n')) return;
      near.off('data', read);
      if (!targets.some((target) => head.startsWith(`CONNECT ${target} HTTP/1.`)))
        near.end('HTTP/1.1 403 Forbidden\r\n\r\n');
      else if (!head.includes(`: Basic ${btoa(credentials)}\r\n`)) near.end('HTTP/1.1 407 Who are you\r\n\r\n');
      else {
        const far = connect(Number(new URL(address).port), '127.0.0.1').on('error', () => near.destroy());
        near.on('close', () => far.destroy()).write(answer);
        near.pipe(far).pipe(near);
      }
    };
    near.on('data', read);
  };
}
