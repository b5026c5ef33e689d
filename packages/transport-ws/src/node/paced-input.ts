import type { Server, Socket } from 'node:net';
import { FairLine, type Runtime } from '@lic/interfaces';

/** Connections whose bytes are parsed in one turn of the event loop. It is above the connections that a listener accepts in a turn. */
export const parsedPerTurnMax = 8;

/**
 * Gives what arrives to the HTTP parser in fair turns. By itself Node parses the requests of all connections in one turn of the event loop, which takes
 * longer than an election timeout if thousands send at once.
 */
export class PacedInput {
  readonly #runtime: Runtime;
  readonly #line = new FairLine<() => void>();
  readonly #upgraded = new WeakSet<Socket>();
  #parsed = 0;

  /** `event`: that by which the HTTP server gets its sockets. */
  constructor(runtime: Runtime, server: Server, event: 'connection' | 'secureConnection') {
    this.#runtime = runtime;
    server.prependListener(event, (socket: Socket) => this.#pace(socket));
    // The parser reads past the stream until somebody else has listened for data.
    const listen = (): void => {};
    server.on(event, (socket: Socket) => socket.on('data', listen).off('data', listen));
  }

  /** The socket has become a WebSocket, whose messages have turns of their own. */
  release(socket: Socket): void {
    this.#upgraded.add(socket);
  }

  #pace(socket: Socket): void {
    const push = socket.push.bind(socket);
    const held: (Buffer | null)[] = [];
    const parse = (): void => {
      for (const chunk of held.splice(0)) if (!socket.destroyed) push(chunk);
    };
    socket.push = (chunk: Buffer | null): boolean => {
      if (held.length === 0 && (this.#upgraded.has(socket) || this.#takeTurn())) return push(chunk);
      if (held.push(chunk) === 1) this.#line.add(socket.remoteAddress ?? '', parse);
      // The socket reads no more until the stream asks for it.
      return false;
    };
    // A listener that takes connections with and without TLS has read the first bytes.
    if (socket.readableLength > 0) socket.push(socket.read());
  }

  #takeTurn(): boolean {
    if (this.#parsed === parsedPerTurnMax) return false;
    if (this.#parsed++ === 0) this.#runtime.setTimer(0, () => this.#nextTurn());
    return true;
  }

  #nextTurn(): void {
    this.#parsed = 0;
    while (this.#line.size > 0 && this.#takeTurn()) this.#line.next()?.();
  }
}
