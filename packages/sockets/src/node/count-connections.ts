import type { Server, Socket } from 'node:net';
import type { Logger } from '@lic/interfaces';

/** Connections that one address can't take, so that others still get some, above all the other servers. At most a fifth of all. */
export const keptForOthersMax = 1_000;
const keptPartMax = 0.2;

export interface ConnectionCountOptions {
  readonly connectionsMax: number;
  readonly logger: Logger;
  /** The listener's address, for the log. */
  readonly address: () => string;
}

/**
 * Calls `take` for each connection of a server up to the limit, and refuses others. Connections count from the start, also in their handshake.
 */
export function countConnections(
  server: Server,
  { connectionsMax, logger, address }: ConnectionCountOptions,
  take: (socket: Socket) => void,
): void {
  const perAddressMax = connectionsMax - Math.min(keptForOthersMax, Math.floor(connectionsMax * keptPartMax));
  const byAddress = new Map<string, number>();
  let open = 0;
  const turnAway = (socket: Socket, why: string): void => {
    logger.warn('connection refused: connectionsMax reached', { connectionsMax, address: address(), why });
    socket.on('error', () => {});
    socket.resetAndDestroy();
  };
  // One listener for all sockets, so that an idle one takes little memory. Node remembers an address that was read once.
  function onClose(this: Socket): void {
    const from = this.remoteAddress ?? '';
    open--;
    const left = (byAddress.get(from) ?? 0) - 1;
    if (left > 0) byAddress.set(from, left);
    else byAddress.delete(from);
  }
  server.on('connection', (socket: Socket) => {
    const from = socket.remoteAddress ?? '';
    const ofAddress = byAddress.get(from) ?? 0;
    if (open >= connectionsMax) return turnAway(socket, 'all are in use');
    if (ofAddress >= perAddressMax) return turnAway(socket, `${from} has as many as one address may`);
    open++;
    byAddress.set(from, ofAddress + 1);
    socket.on('close', onClose);
    take(socket);
  });
}
