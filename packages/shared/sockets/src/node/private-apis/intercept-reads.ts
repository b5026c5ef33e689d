import { Socket } from 'node:net';
import { expectPrivateApi } from './expect-private-api.ts';

/** Takes what a socket has read, or null at the end of the stream. Returns whether Node may read on. */
type OnRead = (socket: Socket, chunk: Buffer | null) => boolean;

/** Takes what sockets read before their streams get it. */
export class ReadInterceptor {
  /** The replacement for `socket.push`, which all sockets share so that an idle one takes little memory. */
  readonly #push: (this: Socket, chunk: Buffer | null) => boolean;
  #hasIntercepted = false;

  constructor(onRead: OnRead) {
    const intercept: OnRead = (socket, chunk) => {
      this.#hasIntercepted = true;
      return onRead(socket, chunk);
    };
    this.#push = function (chunk) {
      return intercept(this, chunk);
    };
  }

  add(socket: Socket): void {
    socket.push = this.#push;
  }

  /** The socket's stream gets its reads again. */
  remove(socket: Socket): void {
    socket.push = Socket.prototype.push;
  }

  /** Asserts that reads are intercepted. Call it once one of the sockets has delivered a message. */
  check(): void {
    expectPrivateApi(this.#hasIntercepted, 'Node passing each read to socket.push');
  }
}

/** Passes intercepted bytes on to the socket's stream. Returns whether the stream wants more. */
export function passOn(socket: Socket, chunk: Buffer | null): boolean {
  return Socket.prototype.push.call(socket, chunk);
}
