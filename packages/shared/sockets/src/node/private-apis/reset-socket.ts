import { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { expectPrivateApi } from './expect-private-api.ts';

/** The TCP socket under each TLS socket that this side has dialled. Node resets only TCP sockets. */
const tcpSockets = new WeakMap<Socket, Socket>();

/** What `resetAndDestroy` sets. Calling that method under a TLS socket frees the TLS state in use, and crashes. */
const resetFlag = { resetAndClosing: true };
let isFlagHonoured = false;

const { bun, deno } = process.versions;
/** Bun and Deno ignore the flag under a TLS socket, but their `resetAndDestroy` is safe there. Before 1.4, Bun's sends a FIN. */
const hasPublicReset = deno !== undefined || (bun !== undefined && !/^1\.[0-3]\./.test(bun));

/** Checks once that Node resets a socket with the flag, by destroying a probe socket that has a fake handle. */
export function checkResetFlag(probe?: Socket): void {
  // The fake handle would crash Bun.
  if (hasPublicReset) return;
  if (isFlagHonoured && probe === undefined) return;
  let isReset = false;
  const handle = {
    reset() {
      isReset = true;
    },
    close() {},
  };
  Object.assign(probe ?? new Socket(), resetFlag, { _handle: handle }).destroy();
  expectPrivateApi(isReset, 'socket.resetAndClosing');
  isFlagHonoured = true;
}

/** Lets {@link resetSocket} reset a TLS socket. */
export function rememberTcpSocket(secured: TLSSocket, tcp: Socket): void {
  tcpSockets.set(secured, tcp);
}

/**
 * Destroys a socket with a TCP reset, so that the other side can tell it from the FIN of a process that has exited
 * (guarantee L6 Release on disconnect). An accepted TLS socket ends with a FIN, and so does a
 * socket that has begun to close, since Node can reset neither.
 */
export function resetSocket(socket: Socket): void {
  const tcp = socket instanceof TLSSocket ? tcpSockets.get(socket) : socket;
  if (tcp !== undefined && !socket.writableEnded) {
    if (!hasPublicReset) Object.assign(tcp, resetFlag);
    else if (!tcp.destroyed) tcp.resetAndDestroy();
  }
  socket.destroy();
}
