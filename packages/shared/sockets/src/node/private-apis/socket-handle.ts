import type { Socket } from 'node:net';
import { expectPrivateApi } from './expect-private-api.ts';

/** Node's native side of a socket. */
interface Handle {
  /** Whether Node wants to read. It is never changed here, so that Node does not restart a handle that was stopped. */
  readonly reading?: boolean;
  readStart(): void;
  readStop(): void;
  /** Returns 0, or the code of an error. Unlike `remoteAddress`, the result is not cached. */
  getpeername?(address: object): number;
}

/** The socket's native handle, or null if the socket is not connected. */
function handleOf(socket: Socket & { readonly _handle?: Handle | null }): Handle | null {
  expectPrivateApi(socket._handle !== undefined, 'socket._handle');
  return socket._handle;
}

/** Checks an accepted socket immediately, since {@link stopReading} is first called under overload. */
export function checkReadControl(socket: Socket): void {
  const handle = handleOf(socket);
  if (handle === null) return;
  const hasMethods = typeof handle.readStop === 'function' && typeof handle.readStart === 'function';
  expectPrivateApi(
    hasMethods && typeof handle.reading === 'boolean',
    'reading, readStop and readStart of socket._handle',
  );
}

/** Leaves arriving bytes in the kernel. Returns whether Node wants to read from the socket. */
export function stopReading(socket: Socket): boolean {
  const handle = handleOf(socket);
  if (handle?.reading !== true) return false;
  handle.readStop();
  return true;
}

/** Undoes {@link stopReading}. */
export function startReading(socket: Socket): void {
  const handle = handleOf(socket);
  if (handle?.reading === true) handle.readStart();
}

/** Checks an accepted socket immediately, since {@link wasReset} decides whether its client's seats are freed. */
export function checkResetDetection(socket: Socket): void {
  const handle = handleOf(socket);
  expectPrivateApi(handle === null || typeof handle.getpeername === 'function', 'socket._handle.getpeername');
}

/**
 * Whether a socket whose stream has just ended was reset. Node reports a reset that arrives together with data as the
 * end of the stream, like a FIN. But after a reset the socket has no peer.
 */
export function wasReset(socket: Socket & { readonly _handle?: Handle | null }): boolean {
  return socket._handle?.getpeername?.({}) !== 0;
}
