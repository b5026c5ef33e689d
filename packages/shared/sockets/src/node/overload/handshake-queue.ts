import type { Socket } from 'node:net';
import type { Server as TlsServer } from 'node:tls';
import type { Listener, Runtime } from '@lic/interfaces';
import { FairQueue, limits } from '@lic/overload';
import { takeOverHandshakes } from '../private-apis/tls.ts';

/**
 * The application protocol (ALPN) of connections between servers. It is in the first message, which is not encrypted.
 */
export const peerProtocol = 'lic-peer';

export interface HandshakeQueueOptions {
  readonly runtime: Runtime;
  /** How long an accepted connection may be silent before its handshake. */
  readonly silentMsMax: number;
  /**
   * Receives connections that don't begin with a TLS handshake, with all that was read. Absent: their handshakes fail.
   */
  readonly takePlain?: (socket: Socket) => void;
  /** Called before the handshake of a connection begins. */
  readonly onBegin?: (socket: Socket) => void;
  /** See `ListenOptions.isSecondary`. */
  readonly isSecondary?: () => boolean;
  /** See `SocketOptions.limitKeyOf`. */
  readonly limitKeyOf?: ((address: string) => string) | undefined;
}

/**
 * The first byte of a TLS connection: the type of a handshake record (RFC 8446, 5.1). Neither HTTP nor a frame of lic
 * begins with it.
 */
const tlsHandshakeByte = 0x16;

/**
 * Queues the TLS handshakes of a server, since each blocks the event loop for about a millisecond. Addresses are served
 * round-robin, and other servers have their own queue. A connection is queued after its first message, so that its
 * close is noticed while it waits. Call this function before anything else listens to `connection`.
 */
export function queueHandshakes(server: TlsServer, options: HandshakeQueueOptions): Pick<Listener, 'longestWaitMs'> {
  const begin = takeOverHandshakes(server);
  const queue = new HandshakeQueue(options, (socket) => {
    options.onBegin?.(socket);
    begin(socket);
  });
  server.on('connection', (socket: Socket) => queue.add(socket));
  server.on('secureConnection', (socket: Socket) => queue.ended(nameOf(socket)));
  return { longestWaitMs: () => queue.longestWaitMs() };
}

/** Identifies a connection of a server by its other end. */
const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

interface Waiting {
  readonly socket: Socket;
  readonly name: string;
  readonly limitKey: string;
  /** When the connection was accepted, in monotonic milliseconds. */
  readonly sinceMs: number;
  /** Stops reading, and returns what was read. */
  take(): Buffer;
}

/** Waiting connections of about the same age. Addresses are served round-robin. */
class Stage {
  readonly #queue = new FairQueue<Waiting>();
  /** The same connections as in the queue, oldest first. */
  readonly #byAge = new Set<Waiting>();

  get size(): number {
    return this.#byAge.size;
  }

  add(waiting: Waiting): void {
    this.#queue.add(waiting.limitKey, waiting);
    this.#byAge.add(waiting);
  }

  next(): Waiting | undefined {
    const next = this.#queue.next();
    if (next !== undefined) this.#byAge.delete(next);
    return next;
  }

  delete(waiting: Waiting): boolean {
    return this.#byAge.delete(waiting) && this.#queue.delete(waiting.limitKey, waiting);
  }

  /** Moves the connections that have waited since before `sinceMs` to the next stage. */
  moveOlder(sinceMs: number, to: Stage): void {
    for (const waiting of this.#byAge) {
      if (waiting.sinceMs >= sinceMs) return;
      this.delete(waiting);
      to.add(waiting);
    }
  }
}

/** The queue for clients or for servers, with its handshakes in flight. */
class Lane {
  readonly #fresh = new Stage();
  /**
   * Connections whose clients may give up soon, as some do after five seconds. They come last, since their handshakes
   * may be wasted.
   */
  readonly #expiring = new Stage();
  /** Connections whose clients have waited so long that they are not expected to give up. */
  readonly #patient = new Stage();
  #isPatientNext = true;
  /** Handshakes in flight, with their start times, oldest first. */
  readonly inFlight = new Map<string, number>();
  readonly inFlightMax: number;

  constructor(inFlightMax: number) {
    this.inFlightMax = inFlightMax;
  }

  hasDue(nowMs: number): boolean {
    for (const [name, begunMs] of this.inFlight) {
      if (nowMs - begunMs < limits.handshakes.countedMsMax) break;
      this.inFlight.delete(name);
    }
    return this.hasWaiting && this.inFlight.size < this.inFlightMax;
  }

  get hasWaiting(): boolean {
    return this.#size > 0;
  }

  get #size(): number {
    return this.#fresh.size + this.#expiring.size + this.#patient.size;
  }

  add(waiting: Waiting): void {
    this.#fresh.add(waiting);
  }

  /**
   * Takes the next connection for a handshake. In a storm, a standby (`isSecondary`) serves only the patient ones,
   * since most other clients are served by the leader meanwhile, and leave.
   */
  next(nowMs: number, isSecondary: boolean): Waiting | undefined {
    this.#fresh.moveOlder(nowMs - limits.handshakes.freshMsMax, this.#expiring);
    this.#expiring.moveOlder(nowMs - limits.handshakes.givingUpMsMax, this.#patient);
    if (isSecondary && this.#size >= limits.storm.clientsMin) return this.#patient.next();
    this.#isPatientNext = !this.#isPatientNext;
    const [first, second] = this.#isPatientNext ? [this.#patient, this.#fresh] : [this.#fresh, this.#patient];
    return first.next() ?? second.next() ?? this.#expiring.next();
  }

  delete(waiting: Waiting): boolean {
    return [this.#fresh, this.#expiring, this.#patient].some((stage) => stage.delete(waiting));
  }
}

class HandshakeQueue {
  readonly #options: HandshakeQueueOptions;
  readonly #begin: (socket: Socket) => void;
  readonly #peers = new Lane(limits.handshakes.peersInFlightMax);
  readonly #clients = new Lane(limits.handshakes.inFlightMax);
  /** All waiting connections, oldest first. */
  readonly #waiting = new Set<Waiting>();
  #begunInIteration = 0;
  #isCheckScheduled = false;

  constructor(options: HandshakeQueueOptions, begin: (socket: Socket) => void) {
    this.#options = options;
    this.#begin = begin;
  }

  add(socket: Socket): void {
    let received: Buffer[] = [];
    let lane: Lane | undefined;
    const onData = (bytes: Buffer): void => {
      received.push(bytes);
      silence.cancel();
      if (takePlain !== undefined && received[0]?.[0] !== tlsHandshakeByte) {
        socket.unshift(waiting.take());
        takePlain(socket);
      } else if (socket.bytesRead > limits.handshakes.helloBytesMax) socket.destroy();
      else if (lane === undefined) {
        lane = bytes.includes(peerProtocol) ? this.#peers : this.#clients;
        lane.add(waiting);
        this.#waiting.add(waiting);
        this.#beginDue();
      }
    };
    const { runtime, silentMsMax, takePlain, limitKeyOf = (ip: string) => ip } = this.#options;
    const silence = runtime.setTimer(silentMsMax, () => socket.destroy(), { keepAlive: false });
    const waiting: Waiting = {
      socket,
      name: nameOf(socket),
      limitKey: limitKeyOf(socket.remoteAddress ?? ''),
      sinceMs: runtime.monotonic(),
      take: () => {
        socket.off('data', onData).pause();
        const bytes = Buffer.concat(received);
        received = [];
        return bytes;
      },
    };
    socket.on('data', onData);
    socket.on('error', () => {});
    socket.on('close', () => {
      silence.cancel();
      this.#waiting.delete(waiting);
      if (lane?.delete(waiting) !== true) this.ended(waiting.name);
    });
  }

  longestWaitMs(): number {
    const [first] = this.#waiting;
    return first === undefined ? 0 : this.#options.runtime.monotonic() - first.sinceMs;
  }

  /** Frees the slot of a handshake that has succeeded, or whose connection has closed. */
  ended(name: string): void {
    if (this.#clients.inFlight.delete(name) || this.#peers.inFlight.delete(name)) this.#beginDue();
  }

  #beginDue(): void {
    const { runtime } = this.#options;
    while (this.#begunInIteration < limits.handshakes.perIterationMax) {
      const nowMs = runtime.monotonic();
      const lane = this.#peers.hasDue(nowMs) ? this.#peers : this.#clients;
      const isSecondary = lane === this.#clients && this.#options.isSecondary?.() === true;
      const next = lane.hasDue(nowMs) ? lane.next(nowMs, isSecondary) : undefined;
      if (next === undefined) {
        this.#checkLater();
        return;
      }
      this.#waiting.delete(next);
      lane.inFlight.set(next.name, nowMs);
      this.#countBegun();
      next.socket.unshift(next.take());
      this.#begin(next.socket);
    }
  }

  /** Checks again when handshakes in flight may have stopped counting. */
  #checkLater(): void {
    if (this.#isCheckScheduled || !(this.#clients.hasWaiting || this.#peers.hasWaiting)) return;
    this.#isCheckScheduled = true;
    const check = (): void => {
      this.#isCheckScheduled = false;
      this.#beginDue();
    };
    this.#options.runtime.setTimer(limits.handshakes.countedMsMax / 4, check, { keepAlive: false });
  }

  #countBegun(): void {
    this.#begunInIteration++;
    if (this.#begunInIteration > 1) return;
    const endIteration = (): void => {
      this.#begunInIteration = 0;
      this.#beginDue();
    };
    this.#options.runtime.setTimer(0, endIteration, { keepAlive: false });
  }
}
