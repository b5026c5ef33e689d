import { Buffer } from 'node:buffer';
import type { Server, Socket } from 'node:net';
import type { Logger, Runtime } from '@lic/interfaces';
import { ReadInterceptor } from '../private-apis/intercept-reads.ts';
import { takeOverHandshakes } from '../private-apis/tls.ts';
import type { ProxiedClients } from './proxied-clients.ts';
import { parseProxyHeader } from './proxy-header.ts';

/** Options of {@link acceptProxyHeaders}. */
export interface ProxyHeaderOptions {
  readonly proxied: ProxiedClients;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** How long a connection may take for its header. */
  readonly silentMsMax: number;
  /** How many connections may be waiting for their headers. */
  readonly pendingMax: number;
}

/** The interval between warnings, since a misconfigured proxy sends a bad header with every connection. */
const warnEveryMs = 60_000;

/**
 * Hides each connection of a trusted proxy from the server until its PROXY header is read, so that all limits see the
 * client's address. The header is optional, since commands and other servers may connect from the proxy's machine. Call
 * this function after everything else listens to `connection`.
 */
export function acceptProxyHeaders(server: Server, options: ProxyHeaderOptions): void {
  const { proxied, runtime, logger, silentMsMax, pendingMax } = options;
  const begin = takeOverHandshakes(server);
  let pending = 0;
  let warnedMs = Number.NEGATIVE_INFINITY;
  const refuse = (socket: Socket, why: string): void => {
    if (runtime.monotonic() - warnedMs >= warnEveryMs) {
      warnedMs = runtime.monotonic();
      logger.warn(`the PROXY header of a trusted proxy is invalid: ${why}`, { remote: socket.remoteAddress });
    }
    socket.destroy();
  };
  const readHeader = (socket: Socket): void => {
    let received = Buffer.alloc(0);
    const silence = runtime.setTimer(silentMsMax, () => socket.destroy(), { keepAlive: false });
    const settle = (): void => {
      pending--;
      silence.cancel();
      socket.off('close', settle);
    };
    // The stream stays untouched, so the protocol finds it as if it had just been accepted.
    const reads = new ReadInterceptor((_, chunk) => {
      if (chunk === null) {
        socket.destroy();
        return false;
      }
      received = Buffer.concat([received, chunk]);
      const header = parseProxyHeader(received);
      if (header.kind === 'invalid') refuse(socket, header.why);
      if (header.kind === 'invalid' || header.kind === 'incomplete') return true;
      settle();
      reads.remove(socket);
      if (header.kind === 'header') proxied.tookHeader(socket, header.client);
      begin(socket);
      const rest = received.subarray(header.kind === 'header' ? header.bytes : 0);
      return rest.length === 0 || socket.destroyed || socket.push(rest);
    });
    pending++;
    reads.add(socket);
    socket.on('error', ignore).on('close', settle).read(0);
  };
  server.on('connection', (socket: Socket) => {
    if (!proxied.isProxy(socket)) begin(socket);
    else if (pending >= pendingMax) socket.on('error', ignore).resetAndDestroy();
    else readHeader(socket);
  });
  server.prependListener('secureConnection', (socket: Socket) => proxied.secured(socket));
}

function ignore(): void {}
