import type { Socket } from 'node:net';
import type { Server as TlsServer } from 'node:tls';
import { FairLine, type Listener, type Runtime } from '@lic/interfaces';

/**
 * Limits of concurrent TLS handshakes. Each blocks the event loop for about a millisecond, which delays all other connections, above all those between
 * servers.
 */
export const handshakeLimits = {
  /** Started in one turn of the event loop. */
  perTurnMax: 2,
  /** Under way at once. One that takes longer than `countedMsMax` waits for its client, and does not count. */
  underWayMax: 32,
  countedMsMax: 250,
  /** The same for connections of other servers, which have their own queue. */
  peersUnderWayMax: 8,
  /** Connections that have waited longer come last, ms. Some clients give up after five seconds, which would waste the handshake. */
  freshMsMax: 3_000,
  /** Clients that have waited longer than this do not give up, ms. Their connections take turns with fresh ones. */
  givingUpMsMax: 6_000,
  /** A stand-by with so many waiting clients serves only those that do not give up: most of the others are served by the server in control, and leave. */
  standbyCrowdMin: 64,
  /** A waiting connection that sends more is closed. The first message of TLS is shorter. */
  helloBytesMax: 16 * 1024,
} as const;

/** The application protocol (ALPN) of connections between servers. It is in the first message, which is not encrypted. */
export const peerProtocol = 'lic-peer';

export interface HandshakeLineOptions {
  readonly runtime: Runtime;
  /** How long an accepted connection may be silent before its handshake. */
  readonly silentMsMax: number;
  /** Takes connections that don't begin with a TLS handshake, with all that was read. Absent: their handshakes fail. */
  readonly takePlain?: (socket: Socket) => void;
  /** Called before the handshake of a connection begins. */
  readonly onBegin?: (socket: Socket) => void;
  /** As `ListenOptions` has it. */
  readonly isSecondary?: () => boolean;
}

/** The first byte of a TLS connection: the type of a handshake record (RFC 8446, 5.1). Neither HTTP nor a frame of lic begins with it. */
const tlsHandshakeByte = 0x16;

/**
 * Queues the TLS handshakes of a server, so that few are under way at once. A connection is queued after its first message, so one that closes is noticed. Addresses
 * take turns, and other servers have their own queue. Call it before anything else listens to `connection`.
 */
export function lineUpHandshakes(server: TlsServer, options: HandshakeLineOptions): Pick<Listener, 'longestWaitMs'> {
  // Node's own listener begins the handshake.
  const listeners = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  const line = new HandshakeLine(options, (socket) => {
    options.onBegin?.(socket);
    for (const listener of listeners) listener.call(server, socket);
  });
  server.on('connection', (socket: Socket) => line.add(socket));
  server.on('secureConnection', (socket: Socket) => line.ended(nameOf(socket)));
  return { longestWaitMs: () => line.longestWaitMs() };
}

/** Identifies a connection of a server by its other end. */
const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

interface Waiting {
  readonly socket: Socket;
  readonly name: string;
  readonly address: string;
  /** Monotonic ms. */
  readonly sinceMs: number;
  /** Stops reading, and returns what was read. */
  take(): Buffer;
}

/** Waiting connections of about the same age. Addresses take turns. */
class Stage {
  readonly #line = new FairLine<Waiting>();
  /** Oldest first. */
  readonly #byAge = new Set<Waiting>();

  get size(): number {
    return this.#byAge.size;
  }

  add(waiting: Waiting): void {
    this.#line.add(waiting.address, waiting);
    this.#byAge.add(waiting);
  }

  next(): Waiting | undefined {
    const next = this.#line.next();
    if (next !== undefined) this.#byAge.delete(next);
    return next;
  }

  delete(waiting: Waiting): boolean {
    return this.#byAge.delete(waiting) && this.#line.delete(waiting.address, waiting);
  }

  /** Hands on those that have waited since before `sinceMs`. */
  moveOlder(sinceMs: number, to: Stage): void {
    for (const waiting of this.#byAge) {
      if (waiting.sinceMs >= sinceMs) return;
      this.delete(waiting);
      to.add(waiting);
    }
  }
}

/** The queue for clients or for servers, with its handshakes under way. */
class Lane {
  readonly #fresh = new Stage();
  /** They may give up at any moment. */
  readonly #tired = new Stage();
  readonly #patient = new Stage();
  #isPatientNext = true;
  /** Handshakes with their start, oldest first. */
  readonly underWay = new Map<string, number>();
  readonly underWayMax: number;

  constructor(underWayMax: number) {
    this.underWayMax = underWayMax;
  }

  hasDue(nowMs: number): boolean {
    for (const [name, begunMs] of this.underWay) {
      if (nowMs - begunMs < handshakeLimits.countedMsMax) break;
      this.underWay.delete(name);
    }
    return this.hasWaiting && this.underWay.size < this.underWayMax;
  }

  get hasWaiting(): boolean {
    return this.#size > 0;
  }

  get #size(): number {
    return this.#fresh.size + this.#tired.size + this.#patient.size;
  }

  add(waiting: Waiting): void {
    this.#fresh.add(waiting);
  }

  /** `isSecondary`: other servers can do more for these clients. */
  next(nowMs: number, isSecondary: boolean): Waiting | undefined {
    this.#fresh.moveOlder(nowMs - handshakeLimits.freshMsMax, this.#tired);
    this.#tired.moveOlder(nowMs - handshakeLimits.givingUpMsMax, this.#patient);
    if (isSecondary && this.#size >= handshakeLimits.standbyCrowdMin) return this.#patient.next();
    this.#isPatientNext = !this.#isPatientNext;
    const [first, second] = this.#isPatientNext ? [this.#patient, this.#fresh] : [this.#fresh, this.#patient];
    return first.next() ?? second.next() ?? this.#tired.next();
  }

  delete(waiting: Waiting): boolean {
    return [this.#fresh, this.#tired, this.#patient].some((stage) => stage.delete(waiting));
  }
}

class HandshakeLine {
  readonly #options: HandshakeLineOptions;
  readonly #begin: (socket: Socket) => void;
  readonly #peers = new Lane(handshakeLimits.peersUnderWayMax);
  readonly #clients = new Lane(handshakeLimits.underWayMax);
  /** All that wait, oldest first. */
  readonly #waiting = new Set<Waiting>();
  #begunInTurn = 0;
  #isLooking = false;

  constructor(options: HandshakeLineOptions, begin: (socket: Socket) => void) {
    this.#options = options;
    this.#begin = begin;
  }

  add(socket: Socket): void {
    let heard: Buffer[] = [];
    let lane: Lane | undefined;
    const onData = (bytes: Buffer): void => {
      heard.push(bytes);
      silence.cancel();
      if (takePlain !== undefined && heard[0]?.[0] !== tlsHandshakeByte) {
        socket.unshift(waiting.take());
        takePlain(socket);
      } else if (socket.bytesRead > handshakeLimits.helloBytesMax) socket.destroy();
      else if (lane === undefined) {
        lane = bytes.includes(peerProtocol) ? this.#peers : this.#clients;
        lane.add(waiting);
        this.#waiting.add(waiting);
        this.#beginDue();
      }
    };
    const { runtime, silentMsMax, takePlain } = this.#options;
    const silence = runtime.setTimer(silentMsMax, () => socket.destroy(), { keepAlive: false });
    const waiting: Waiting = {
      socket,
      name: nameOf(socket),
      address: socket.remoteAddress ?? '',
      sinceMs: runtime.monotonic(),
      take: () => {
        socket.off('data', onData).pause();
        const bytes = Buffer.concat(heard);
        heard = [];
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

  /** A handshake has succeeded, or its connection has closed. */
  ended(name: string): void {
    if (this.#clients.underWay.delete(name) || this.#peers.underWay.delete(name)) this.#beginDue();
  }

  #beginDue(): void {
    const { runtime } = this.#options;
    while (this.#begunInTurn < handshakeLimits.perTurnMax) {
      const nowMs = runtime.monotonic();
      const lane = this.#peers.hasDue(nowMs) ? this.#peers : this.#clients;
      const isSecondary = lane === this.#clients && this.#options.isSecondary?.() === true;
      const next = lane.hasDue(nowMs) ? lane.next(nowMs, isSecondary) : undefined;
      if (next === undefined) {
        this.#lookAgain();
        return;
      }
      this.#waiting.delete(next);
      lane.underWay.set(next.name, nowMs);
      this.#countBegun();
      next.socket.unshift(next.take());
      this.#begin(next.socket);
    }
  }

  /** Checks again when handshakes under way may stop to count. */
  #lookAgain(): void {
    if (this.#isLooking || !(this.#clients.hasWaiting || this.#peers.hasWaiting)) return;
    this.#isLooking = true;
    const look = (): void => {
      this.#isLooking = false;
      this.#beginDue();
    };
    this.#options.runtime.setTimer(handshakeLimits.countedMsMax / 4, look, { keepAlive: false });
  }

  #countBegun(): void {
    this.#begunInTurn++;
    if (this.#begunInTurn > 1) return;
    const endTurn = (): void => {
      this.#begunInTurn = 0;
      this.#beginDue();
    };
    this.#options.runtime.setTimer(0, endTurn, { keepAlive: false });
  }
}
