import type { Server, Socket } from 'node:net';
import type { Logger } from '@lic/interfaces';
import { KeyedCounter, limits } from '@lic/overload';
import { resetSocket } from '../private-apis/reset-socket.ts';
import type { ProxiedClients } from '../proxies/proxied-clients.ts';

export interface ConnectionCountOptions {
  readonly connectionsMax: number;
  readonly logger: Logger;
  /** The listener's address, for the log. */
  readonly address: () => string;
  /** A trusted proxy's connections count for no address, until they are known to carry one client. */
  readonly proxied?: ProxiedClients | undefined;
  /** See `SocketOptions.limitKeyOf`. */
  readonly limitKeyOf?: ((address: string) => string) | undefined;
}

/**
 * Calls `take` for each connection of a server up to the limit, and refuses the others. A connection counts from the
 * moment it is accepted. Some connections are reserved, so that one address can't lock out other clients and servers.
 */
export function countConnections(
  server: Server,
  { connectionsMax, logger, address, proxied, limitKeyOf = (ip) => ip }: ConnectionCountOptions,
  take: (socket: Socket) => void,
): void {
  const { reservedMax, reservedShareMax } = limits.connections;
  const perAddressMax = connectionsMax - Math.min(reservedMax, Math.floor(connectionsMax * reservedShareMax));
  const byAddress = new KeyedCounter();
  let open = 0;
  const refuse = (socket: Socket, why: string): void => {
    logger.warn('connection refused: connectionsMax reached', { connectionsMax, address: address(), why });
    socket.on('error', () => {});
    resetSocket(socket);
  };
  // These listeners are shared by all sockets, so that an idle one takes little memory. Node remembers an address that
  // was read once.
  function onClose(): void {
    open--;
  }
  function onCloseOfAddress(this: Socket): void {
    byAddress.add(limitKeyOf(this.remoteAddress ?? ''), -1);
  }
  const countForAddress = (socket: Socket): boolean => {
    const from = limitKeyOf(socket.remoteAddress ?? '');
    if (byAddress.get(from) >= perAddressMax) {
      refuse(socket, `${from} has reached the limit per address`);
      return false;
    }
    byAddress.add(from, 1);
    socket.on('close', onCloseOfAddress);
    return true;
  };
  proxied?.admitWith(countForAddress);
  server.on('connection', (socket: Socket) => {
    if (open >= connectionsMax) return refuse(socket, 'all are in use');
    if (proxied?.isProxy(socket) !== true && !countForAddress(socket)) return;
    open++;
    socket.on('close', onClose);
    take(socket);
  });
}
