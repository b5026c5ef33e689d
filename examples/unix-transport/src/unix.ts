import { once } from 'node:events';
import { rm, stat } from 'node:fs/promises';
import { createConnection, createServer, type Socket } from 'node:net';
import { errorCode, errorMessage, LicError, type TransportFactory } from '@lic/interfaces';
import { UnixConnection, type UnixLimits } from './unix-connection.ts';

/** Options of {@link unix}. */
export interface UnixOptions extends Partial<UnixLimits> {
  /** Connections accepted at once, where `listen` names no other bound. */
  readonly connectionsMax?: number;
}

const defaults: Required<UnixOptions> = {
  frameBytesMax: 16 * 1024 * 1024,
  highWaterBytes: 256 * 1024,
  lowWaterBytes: 64 * 1024,
  sendBufferBytesMax: 32 * 1024 * 1024,
  lingerMsMax: 1_000,
  connectionsMax: 10_000,
};

/** Longer paths don't fit into a socket's address on every system. */
const pathBytesMax = 103;

/** Frames over Unix sockets, for clients and servers on one machine: `unix:///run/lic.sock`. */
export function unix(options: UnixOptions = {}): TransportFactory {
  const limits = { ...defaults, ...options };
  return ({ runtime, logger }) => ({
    schemes: ['unix'],

    async dial(address, { signal } = {}) {
      const path = pathOf(address);
      signal?.throwIfAborted();
      const socket = await connect(path, signal).catch((cause: unknown) => {
        signal?.throwIfAborted();
        const isRefused = ['ENOENT', 'ECONNREFUSED'].includes(errorCode(cause));
        throw new LicError(
          isRefused ? 'DIAL_REFUSED' : 'DIAL_FAILED',
          `can't connect to ${address}: ${isRefused ? 'connection refused' : errorMessage(cause)}`,
          { retryable: true, cause },
        );
      });
      return new UnixConnection(socket, { address, limits, runtime });
    },

    async listen(address, { onConnection, connectionsMax = limits.connectionsMax }) {
      const path = pathOf(address);
      const server = createServer((socket) => onConnection(new UnixConnection(socket, { address, limits, runtime })));
      server.maxConnections = connectionsMax;
      try {
        await removeAbandoned(path);
        await once(server.listen(path), 'listening');
      } catch (cause) {
        throw new LicError('LISTEN_FAILED', `can't listen on ${address}: ${errorMessage(cause)}`, { cause });
      }
      server.on('error', (error) => logger.warn('a connection could not be accepted', { address, err: error }));
      return {
        address,
        async close() {
          // The path is free at once. Node would call back only after the last connection has ended, but connections
          // stay open.
          server.close();
        },
      };
    },
  });
}

function pathOf(address: string): string {
  const path = /^unix:\/\/(\/.+)$/.exec(address)?.[1];
  if (path !== undefined && Buffer.byteLength(path) <= pathBytesMax) return path;
  throw new LicError(
    'ADDRESS_INVALID',
    `"${address}" is not the address of a Unix socket: expected unix:// and an absolute path of at most ${pathBytesMax} bytes, such as unix:///run/lic.sock`,
  );
}

async function connect(path: string, signal?: AbortSignal): Promise<Socket> {
  const socket = createConnection({ path });
  try {
    await once(socket, 'connect', { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** A killed process leaves its socket file behind. The file is removed if no process listens there. */
async function removeAbandoned(path: string): Promise<void> {
  const isSocket = await stat(path).then(
    (found) => found.isSocket(),
    () => false,
  );
  if (!isSocket) return;
  const code = await connect(path).then((socket) => void socket.destroy(), errorCode);
  if (code === 'ECONNREFUSED') await rm(path);
}
