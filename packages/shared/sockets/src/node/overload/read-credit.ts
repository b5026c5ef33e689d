import type { Socket } from 'node:net';
import type { Runtime } from '@lic/interfaces';
import { LowPriorityScheduler, limits, MemoryLimit } from '@lic/overload';
import { passOn } from '../private-apis/intercept-reads.ts';
import { startReading, stopReading } from '../private-apis/socket-handle.ts';

const { creditBytesMax, creditPerByte, readBytesMin, parseBytesMin, parseMsMax } = limits.reads;

/** The scheduler and the memory limit for the sockets of one listener that have no credit. */
export class SlowReads {
  readonly runtime: Runtime;
  readonly scheduler: LowPriorityScheduler;
  readonly held = new MemoryLimit<Socket>(limits.memory.unparsedBytesMax, (socket) => socket.destroy());

  constructor(runtime: Runtime) {
    this.runtime = runtime;
    this.scheduler = new LowPriorityScheduler(runtime, limits.lowPriority.parsingShare);
  }
}

/**
 * Meters what a socket reads before its protocol parses it (guarantee B2 Fair shares). The server's
 * rate limits count messages, so they never see probes, fragments, HTTP, or what follows a close, and 64 KiB of those
 * take up to 10 ms to parse. So bytes cost credit, and complete messages earn it. A socket without credit stops
 * reading, and its bytes are parsed at low priority.
 */
export class ReadCredit {
  hasSession = false;
  readonly #socket: Socket;
  readonly #slow: SlowReads;
  readonly #limitKeyOf: ((address: string) => string) | undefined;
  /** The key is cached, since a pause needs those of all sockets. A proxy may name another address later. */
  #keyed: { readonly address: string; readonly key: string } | undefined;
  #credit: number = creditBytesMax;
  /** The chunks that were read but not passed on yet. A null marks the end of the stream. */
  #held: (Buffer | null)[] | undefined;

  constructor(socket: Socket, slow: SlowReads, limitKeyOf?: (address: string) => string) {
    this.#socket = socket;
    this.#slow = slow;
    this.#limitKeyOf = limitKeyOf;
  }

  /** The socket's key in the limits of one address. */
  get limitKey(): string {
    const address = this.#socket.remoteAddress ?? '';
    if (this.#limitKeyOf === undefined) return address;
    if (this.#keyed?.address !== address) this.#keyed = { address, key: this.#limitKeyOf(address) };
    return this.#keyed.key;
  }

  /** The socket's key in round-robin queues. Each address has one, and a second one for its sockets with a session. */
  get queueKey(): string {
    return this.hasSession ? `session ${this.limitKey}` : this.limitKey;
  }

  /** Whether the socket must not read, since it has unparsed bytes. */
  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  /** Holds back all bytes of a new socket for `delayMs`. */
  delay(delayMs: number): void {
    if (delayMs === 0) return;
    this.#held = [];
    const onOver = (): void => {
      if (this.#held?.length === 0) this.#held = undefined;
      this.#passCredited();
      this.#continue();
    };
    this.#slow.runtime.setTimer(delayMs, onOver, { keepAlive: false });
  }

  /** Adds the credit for a delivered message of this length. */
  earn(bytes: number): void {
    this.#credit = Math.min(this.#credit + creditPerByte * bytes, creditBytesMax);
  }

  /** The socket needs no credit from now on. */
  exempt(): void {
    this.#credit = Number.POSITIVE_INFINITY;
    if (this.isHeld) this.#slow.runtime.setTimer(0, () => this.#parseSlice());
  }

  /** Lets the socket read, unless it has unparsed bytes. */
  resume(): void {
    if (!this.isHeld) startReading(this.#socket);
  }

  /** Takes what the socket has read. Returns whether Node may read on. */
  push(chunk: Buffer | null): boolean {
    if (this.#held !== undefined) this.#held.push(chunk);
    else if (chunk === null || chunk.length <= this.#credit) return this.#pass(chunk);
    else {
      this.#held = [chunk];
      const wantsMore = this.#passCredited();
      if (this.#held === undefined) return wantsMore;
      this.#scheduleSlice();
    }
    stopReading(this.#socket);
    this.#countHeld();
    return true;
  }

  /** Drops the held bytes after the socket has closed. */
  drop(): void {
    this.#held = undefined;
    this.#countHeld();
  }

  #pass(chunk: Buffer | null): boolean {
    this.#credit -= Math.max(chunk?.length ?? 0, readBytesMin);
    return passOn(this.#socket, chunk);
  }

  /** Passes on as many held bytes as the credit allows. Returns whether the stream wants more. */
  #passCredited(): boolean {
    let wantsMore = true;
    while (this.#held !== undefined && this.#credit > 0) {
      const [chunk = null] = this.#held;
      const sliceBytes = Math.max(this.#credit, parseBytesMin);
      if (chunk !== null && chunk.length > sliceBytes) this.#held[0] = chunk.subarray(sliceBytes);
      else this.#held.shift();
      if (this.#held.length === 0 || this.#socket.destroyed) this.#held = undefined;
      wantsMore = this.#pass(chunk?.subarray(0, sliceBytes) ?? null);
    }
    return wantsMore;
  }

  #scheduleSlice(): void {
    // A paused stream would collect the slices, and parse them all at once later.
    if (this.#socket.isPaused()) this.#socket.once('resume', () => this.#scheduleSlice());
    else void this.#slow.scheduler.run(this.queueKey, () => this.#parseSlice());
  }

  #parseSlice(): void {
    if (this.#held === undefined) return;
    const { runtime } = this.#slow;
    const endMs = runtime.monotonic() + parseMsMax;
    // Slices grow while they are quick to parse, as those of a long message are.
    let sliceBytes: number = parseBytesMin;
    do {
      this.#credit = Math.max(this.#credit, Math.min(sliceBytes, this.#held[0]?.length ?? 1));
      this.#passCredited();
      sliceBytes *= 2;
    } while (this.#held !== undefined && !this.#socket.isPaused() && runtime.monotonic() < endMs);
    this.#continue();
  }

  #continue(): void {
    this.#countHeld();
    if (this.#held === undefined) startReading(this.#socket);
    else this.#scheduleSlice();
  }

  /** Reports the held bytes to the memory limit. A slice counts as its whole chunk, which it keeps in memory. */
  #countHeld(): void {
    const bytes = this.#held?.reduce((sum, chunk) => sum + (chunk?.buffer.byteLength ?? 0), 0) ?? 0;
    this.#slow.held.hold(this.#socket, bytes);
  }
}
