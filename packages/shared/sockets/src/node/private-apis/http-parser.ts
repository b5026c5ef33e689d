import { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { expectPrivateApi } from './expect-private-api.ts';

const ignore = (): void => {};

/**
 * Makes the HTTP parser of a new connection read from the socket's stream. It reads from the native handle, past the
 * read scheduler, until somebody else has listened for data.
 */
export function parseFromStream(socket: Socket & { readonly parser?: { readonly _consumed?: boolean } }): void {
  if (socket.destroyed) return;
  socket.on('data', ignore).off('data', ignore);
  expectPrivateApi(socket.parser?._consumed === false, "the HTTP parser releasing a socket to a 'data' listener");
}

/**
 * A request that can stop Node's HTTP parser, which otherwise works through all bytes that it has read: 64 KiB hold
 * thousands of requests. The parser of Node 20 stops only at an upgrade, even after the socket was destroyed. That of
 * Node 26.15 stops at a destroyed socket, but not at an upgrade that the client did not ask for. So a request that has
 * to stop the parser destroys its socket and claims to be an upgrade. It may arrive in the server's `upgrade` event.
 */
export abstract class StoppableRequest extends IncomingMessage {
  /** Whether the client asks for an upgrade. Only declared, since Node sets it before fields are initialised. */
  declare protected offersUpgrade: boolean;

  constructor(socket: Socket) {
    super(socket);
    expectPrivateApi('offersUpgrade' in this, 'IncomingMessage.upgrade');
  }

  protected abstract get stopsParser(): boolean;

  get upgrade(): boolean {
    return this.stopsParser;
  }

  set upgrade(offersUpgrade: boolean) {
    this.offersUpgrade = offersUpgrade;
    if (this.socket.destroyed) stopAfterHeaders(this.socket);
  }
}

/** llhttp's code for "no body follows, and no further message". */
const upgradeCode = 2;

/** Node 26.10 stops neither at a destroyed socket nor at a claimed upgrade, so its parser is told directly. */
function stopAfterHeaders({ parser }: Socket & { readonly parser?: { onIncoming: () => number } | null }): void {
  if (parser) parser.onIncoming = () => upgradeCode;
}
