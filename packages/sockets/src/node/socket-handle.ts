import type { Socket } from 'node:net';

/**
 * Node's handle of a socket. `pause()` is no substitute: a paused socket still reads 64 KiB. `reading` is whether Node wants to read, and is left as it is, so
 * that Node does not start a handle that was stopped here.
 */
interface Handle {
  readonly reading?: boolean;
  readStart(): void;
  readStop(): void;
  /** Returns 0, or the code of an error. Node's `remoteAddress` is cached. */
  getpeername?(address: object): number;
}

const handleOf = (socket: Socket): Handle | null => (socket as unknown as { _handle: Handle | null })._handle;

/** Leaves what arrives with the system. Returns whether Node wants to read from the socket. */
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

/**
 * Whether a socket whose stream has just ended was reset. Node reports a reset that arrives together with data as the end of the stream, like a FIN. But
 * after a reset the socket has no peer.
 */
export function wasReset(socket: Socket): boolean {
  return handleOf(socket)?.getpeername?.({}) !== 0;
}
