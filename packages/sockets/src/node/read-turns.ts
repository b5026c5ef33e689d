import { Socket } from 'node:net';
import { FairLine, type Runtime } from '@lic/interfaces';

/** Limits of reading from the sockets of a listener in one turn of the event loop. */
export const readLimits = {
  /** After so long all sockets pause, ms. */
  turnMsMax: 10,
  /** A pause takes time for each socket, so a turn may take 1 ms more for every so many of them. */
  socketsPerMs: 500,
  /** The clock is read after so many reads, or so many bytes. */
  readsPerCheck: 8,
  bytesPerCheck: 8 * 1024,
  /** Sockets that resume in the first turn after a pause. Their number doubles with each turn, up to `resumedMax`. */
  resumedMin: 8,
  resumedMax: 1_024,
} as const;

/**
 * Node's handle of a socket. `pause()` is no substitute: a paused socket still reads 64 KiB. `reading` is whether Node wants to read, and is left as it is, so
 * that Node does not start a handle that was stopped here.
 */
interface Handle {
  readonly reading?: boolean;
  readStart(): void;
  readStop(): void;
}

const handleOf = (socket: Socket): Handle | null => (socket as unknown as { _handle: Handle | null })._handle;

/**
 * Keeps turns of the event loop short (docs/guarantees.md, B1 Servers come first). Node reads from all sockets that have data or have closed before it runs a
 * timer, which takes seconds if thousands send at once. So when a turn takes too long, all sockets pause, and what they have not read stays with the system.
 * They resume a few at a time: addresses take turns, and within one the socket that was read longest ago is first.
 */
export class ReadTurns {
  readonly #runtime: Runtime;
  /** Each with its lane: its address, of which those with a session have a second one. The socket that was read longest ago is first. */
  readonly #sockets = new Map<Socket, string>();
  readonly #paused = new FairLine<Socket>();
  /** Shared by all sockets, so that an idle one takes little memory. */
  readonly #hooks: {
    push(this: Socket, chunk: Buffer | null): boolean;
    onError(this: Socket): void;
    onClose(this: Socket): void;
  };
  /** Since the last check. */
  #reads = 0;
  #bytes = 0;
  /** The first check in this turn, monotonic ms. */
  #turnSinceMs: number | undefined;
  /** Since when sockets wait without interruption, monotonic ms. */
  #pausedSinceMs: number | undefined;
  #resumedNext: number = readLimits.resumedMin;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    const onRead = (socket: Socket, bytes = 0): void => this.#onRead(socket, bytes);
    const remove = (socket: Socket): void => this.remove(socket);
    this.#hooks = {
      push(chunk) {
        onRead(this, chunk?.length);
        return Socket.prototype.push.call(this, chunk);
      },
      // A read that finds a reset pushes nothing.
      onError() {
        onRead(this);
      },
      onClose() {
        remove(this);
      },
    };
  }

  /** The socket reads in turns until it closes or is removed. */
  add(socket: Socket): void {
    if (this.#sockets.has(socket) || socket.destroyed) return;
    this.#sockets.set(socket, socket.remoteAddress ?? '');
    socket.push = this.#hooks.push;
    socket.on('error', this.#hooks.onError).on('close', this.#hooks.onClose);
  }

  /** The socket never pauses from now on. */
  remove(socket: Socket): void {
    const lane = this.#sockets.get(socket);
    this.#sockets.delete(socket);
    if (lane !== undefined && this.#paused.delete(lane, socket)) resume(socket);
  }

  /** As `Connection` has it. */
  markAs(socket: Socket, kind: 'peer' | 'session'): void {
    if (!this.#sockets.has(socket)) return;
    this.remove(socket);
    if (kind === 'session') this.#sockets.set(socket, `session ${socket.remoteAddress}`);
  }

  /** How long sockets have been waiting to be read, ms; 0 if none waits. */
  longestWaitMs(): number {
    return this.#pausedSinceMs === undefined ? 0 : this.#runtime.monotonic() - this.#pausedSinceMs;
  }

  #onRead(socket: Socket, bytes: number): void {
    const lane = this.#sockets.get(socket);
    if (lane === undefined) return;
    this.#sockets.delete(socket);
    this.#sockets.set(socket, lane);
    this.#bytes += bytes;
    if (++this.#reads < readLimits.readsPerCheck && this.#bytes < readLimits.bytesPerCheck) return;
    this.#reads = 0;
    this.#bytes = 0;
    const nowMs = this.#runtime.monotonic();
    const turnMsMax = readLimits.turnMsMax + this.#sockets.size / readLimits.socketsPerMs;
    if (this.#turnSinceMs === undefined) {
      this.#turnSinceMs = nowMs;
      this.#runtime.setTimer(0, () => (this.#turnSinceMs = undefined), { keepAlive: false });
    } else if (nowMs - this.#turnSinceMs > turnMsMax) this.#pauseAll();
  }

  #pauseAll(): void {
    for (const [socket, lane] of this.#sockets) {
      const handle = handleOf(socket);
      if (handle?.reading !== true) continue;
      handle.readStop();
      this.#paused.add(lane, socket);
    }
    this.#turnSinceMs = this.#runtime.monotonic();
    this.#resumedNext = readLimits.resumedMin;
    if (this.#pausedSinceMs !== undefined) return;
    this.#pausedSinceMs = this.#turnSinceMs;
    this.#resumeSoon();
  }

  #resumeSoon(): void {
    this.#runtime.setTimer(0, () => this.#resumeSome(), { keepAlive: false });
  }

  #resumeSome(): void {
    for (let count = 0; count < this.#resumedNext; count++) {
      const socket = this.#paused.next();
      if (socket === undefined) {
        this.#pausedSinceMs = undefined;
        return;
      }
      resume(socket);
    }
    this.#resumedNext = Math.min(2 * this.#resumedNext, readLimits.resumedMax);
    this.#resumeSoon();
  }
}

function resume(socket: Socket): void {
  const handle = handleOf(socket);
  if (handle?.reading === true) handle.readStart();
}
