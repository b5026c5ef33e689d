import type { Socket } from 'node:net';

/**
 * One direction of a connection through a `TcpProxy`. It forwards the sender's bytes with backpressure, and then its
 * close as a FIN. A test injects faults in three places: whether the flow reads ({@link pause}), what it forwards
 * ({@link onChunk}), and when that arrives ({@link schedule}).
 */
export class TcpFlow {
  /** Gets each chunk that the flow reads. A chunk that it doesn't {@link send} is lost. */
  onChunk: (chunk: Buffer) => void = (chunk) => this.send(chunk);
  /** Gets the delivery of each chunk and of the FIN. It may run them later, in the same order, or never. */
  schedule: (deliver: () => void) => void = (deliver) => deliver();
  readonly #from: Socket;
  readonly #to: Socket;
  #isPaused = false;

  constructor(from: Socket, to: Socket) {
    this.#from = from;
    this.#to = to;
    from.on('data', (chunk: Buffer) => this.onChunk(chunk));
    from.on('close', () => this.end());
    to.on('drain', () => this.#adjustReading());
    to.on('close', () => this.#adjustReading());
  }

  /** Sends bytes to the receiver, unless it has closed or the flow has ended. */
  send(bytes: Uint8Array): void {
    this.schedule(() => {
      if (this.#to.writable) this.#to.write(bytes);
      this.#adjustReading();
    });
  }

  /** Sends a FIN to the receiver, after all that was sent. The opposite flow continues. */
  end(): void {
    this.schedule(() => this.#to.end());
  }

  /** Stops reading, so the sender's buffers fill as in a network outage. A close that follows no unread bytes still passes. */
  pause(): void {
    this.#isPaused = true;
    this.#adjustReading();
  }

  resume(): void {
    this.#isPaused = false;
    this.#adjustReading();
  }

  #adjustReading(): void {
    if (this.#isPaused || this.#to.writableNeedDrain) this.#from.pause();
    else this.#from.resume();
  }
}
