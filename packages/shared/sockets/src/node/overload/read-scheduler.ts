import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { ListenOptions, Runtime } from '@lic/interfaces';
import { AddressRateLimiter, FairQueue, limits } from '@lic/overload';
import { ReadInterceptor } from '../private-apis/intercept-reads.ts';
import { checkReadControl, checkResetDetection, stopReading } from '../private-apis/socket-handle.ts';
import type { ProxiedClients } from '../proxies/proxied-clients.ts';
import { ReadCredit, SlowReads } from './read-credit.ts';

const { sliceMsMax, socketsPerMs, readsPerCheck, bytesPerCheck, resumedMin, resumedMax } = limits.reads;
/** What a socket that was cut off counts in the rate limit of its address. */
const cutOffWeight = limits.rates.address.perSecond / limits.connections.cutOffPerSecond;

/** A socket keeps its credit after it is removed, since the credit may still hold bytes. */
const ownCredit = Symbol('credit');
type CreditedSocket = Socket & { [ownCredit]?: ReadCredit };

interface ReadSchedulerOptions extends Pick<ListenOptions, 'expectsFloods'> {
  readonly proxied?: ProxiedClients | undefined;
  /** See `SocketOptions.limitKeyOf`. */
  readonly limitKeyOf?: ((address: string) => string) | undefined;
}

/**
 * Keeps event-loop iterations short (guarantee B1 Servers come first). Node reads from all sockets
 * that have data or have closed before it runs a timer, which takes seconds if thousands send simultaneously. So when
 * reading takes too long, all sockets pause, and unread bytes stay in the kernel. The sockets then resume a few at a
 * time, round-robin by address. Within an address, the socket that was read longest ago is first.
 */
export class ReadScheduler {
  readonly #runtime: Runtime;
  readonly #expectsFloods: boolean;
  readonly #proxied: ProxiedClients | undefined;
  readonly #limitKeyOf: ReadSchedulerOptions['limitKeyOf'];
  /** The scheduled sockets with their credit, least recently read first. */
  readonly #sockets = new Map<Socket, ReadCredit>();
  readonly #slow: SlowReads;
  /** Delays the new sockets of an address whose sockets keep being cut off, since each costs work until then. */
  readonly #cutOff: AddressRateLimiter;
  readonly #paused = new FairQueue<CreditedSocket>();
  readonly #interceptor = new ReadInterceptor((socket: CreditedSocket, chunk) => {
    this.#onRead(socket, chunk?.length ?? 0);
    return socket[ownCredit]?.push(chunk) ?? false;
  });
  /** The event listeners, which all sockets share so that an idle one takes little memory. */
  readonly #hooks: {
    onError(this: Socket): void;
    onClose(this: Socket): void;
  };
  /** Reads and bytes since the last check of the clock. */
  #reads = 0;
  #bytes = 0;
  /** The first check in this iteration, monotonic ms. */
  #sliceSinceMs: number | undefined;
  /** Since when sockets wait without interruption, monotonic ms. */
  #pausedSinceMs: number | undefined;
  #resumedNext: number = resumedMin;

  constructor(runtime: Runtime, { expectsFloods = false, proxied, limitKeyOf }: ReadSchedulerOptions = {}) {
    this.#proxied = proxied;
    this.#limitKeyOf = limitKeyOf;
    this.#expectsFloods = expectsFloods;
    this.#runtime = runtime;
    this.#slow = new SlowReads(runtime);
    this.#cutOff = new AddressRateLimiter(runtime);
    const onRead = (socket: Socket): void => this.#onRead(socket, 0);
    const onClose = (socket: Socket): void => this.#onClose(socket);
    this.#hooks = {
      // A read that finds a reset pushes nothing.
      onError() {
        onRead(this);
      },
      onClose() {
        onClose(this);
      },
    };
  }

  /** Schedules the socket's reads until it closes or is removed. */
  add(socket: CreditedSocket): void {
    if (this.#sockets.has(socket) || socket.destroyed) return;
    checkReadControl(socket);
    checkResetDetection(socket);
    const credit = new ReadCredit(socket, this.#slow, this.#limitKeyOf);
    this.#sockets.set(socket, credit);
    socket[ownCredit] = credit;
    if (!this.#expectsFloods) credit.exempt();
    // The TCP socket under a TLS socket has already been delayed. A proxy's sockets carry many clients.
    else if (!(socket instanceof TLSSocket) && this.#proxied?.isProxy(socket) !== true)
      credit.delay(this.#cutOff.reserve(credit.limitKey));
    this.#interceptor.add(socket);
    socket.on('error', this.#hooks.onError).on('close', this.#hooks.onClose);
  }

  /** Stops scheduling a socket, so that it is never paused again. */
  remove(socket: Socket): void {
    const credit = this.#sockets.get(socket);
    if (credit === undefined) return;
    this.#sockets.delete(socket);
    credit.exempt();
    if (this.#paused.delete(credit.queueKey, socket)) credit.resume();
  }

  /** See `Connection.markAs`. */
  markAs(socket: Socket, kind: 'peer' | 'session'): void {
    const credit = this.#sockets.get(socket);
    if (credit === undefined || kind === 'peer') {
      this.remove(socket);
      return;
    }
    if (this.#paused.delete(credit.queueKey, socket)) credit.resume();
    credit.hasSession = true;
  }

  /** Credits the socket for a complete message of this length. */
  delivered(socket: Socket, bytes: number): void {
    if (!this.#expectsFloods) return;
    this.#interceptor.check();
    this.#sockets.get(socket)?.earn(bytes);
  }

  /** How long sockets have been waiting to be read, ms; 0 if none waits. */
  longestWaitMs(): number {
    return this.#pausedSinceMs === undefined ? 0 : this.#runtime.monotonic() - this.#pausedSinceMs;
  }

  #onClose(socket: CreditedSocket): void {
    const credit = this.#sockets.get(socket);
    if (credit !== undefined && (credit.isHeld || wasCutOff(socket))) this.#cutOff.count(credit.limitKey, cutOffWeight);
    socket[ownCredit]?.drop();
    this.remove(socket);
  }

  #onRead(socket: Socket, bytes: number): void {
    const credit = this.#sockets.get(socket);
    if (credit === undefined) return;
    this.#sockets.delete(socket);
    this.#sockets.set(socket, credit);
    this.#bytes += bytes;
    if (++this.#reads < readsPerCheck && this.#bytes < bytesPerCheck) return;
    this.#reads = 0;
    this.#bytes = 0;
    const nowMs = this.#runtime.monotonic();
    const allowedMs = sliceMsMax + this.#sockets.size / socketsPerMs;
    if (this.#sliceSinceMs === undefined) {
      this.#sliceSinceMs = nowMs;
      this.#runtime.setTimer(0, () => (this.#sliceSinceMs = undefined), { keepAlive: false });
    } else if (nowMs - this.#sliceSinceMs > allowedMs) this.#pauseAll();
  }

  #pauseAll(): void {
    for (const [socket, { queueKey, isHeld }] of this.#sockets)
      if (!isHeld && stopReading(socket)) this.#paused.add(queueKey, socket);
    this.#sliceSinceMs = this.#runtime.monotonic();
    this.#resumedNext = resumedMin;
    if (this.#pausedSinceMs !== undefined) return;
    this.#pausedSinceMs = this.#sliceSinceMs;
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
      socket[ownCredit]?.resume();
    }
    this.#resumedNext = Math.min(2 * this.#resumedNext, resumedMax);
    this.#resumeSoon();
  }
}

/**
 * Whether this side has destroyed a socket that had sent something. A socket with a timeout was just idle between HTTP
 * requests.
 */
function wasCutOff(socket: Socket): boolean {
  return socket.bytesRead > 0 && !socket.readableEnded && !socket.writableEnded && !socket.errored && !socket.timeout;
}
