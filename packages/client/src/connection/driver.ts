import { errorMessage, type Logger, type Runtime, type Timer, type Transport } from '@lic/interfaces';
import type { ClientMessage } from '@lic/protocol';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { ClientLogic } from '../logic/client-logic.ts';
import { entropyBytesMin } from '../logic/entropy.ts';
import type { Clocks, Input, LinkId } from '../logic/inputs.ts';
import type { CallOutput, Output } from '../logic/outputs.ts';
import {
  type HandshakeParts,
  isForeignAnswer,
  linkFailure,
  type OpenedConnection,
  openConnection,
} from './handshake.ts';
import { PageGoodbye } from './page-goodbye.ts';
import type { Trust } from './trust.ts';

/** How many random bytes the logic gets at a time. */
export const entropyBytes = 4 * entropyBytesMin;

/** The logic, and the effects that the driver connects it to. */
export interface DriverParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly logic: ClientLogic;
  readonly trust: Trust;
  readonly agent: string;
  /** What the next hello proves. */
  access?(): HandshakeParts['access'];
  /** Timeout for the dial and the handshake. `acceptedTimeoutMs` replaces it once the connection is accepted. */
  readonly connectTimeoutMs: number;
  readonly acceptedTimeoutMs: number;
  transportFor(address: string): Transport;
  /** Looks up the configured addresses and these learned ones, since the resolver may be down at a failover. */
  prefetch?(learned: readonly string[]): void;
  /** Receives the outputs for calls, grants and listeners. */
  readonly onOutput: (output: CallOutput) => void;
}

/**
 * Connects the pure logic to connections and timers. Inputs are processed one at a time. An input that arises while
 * outputs are carried out, such as a checkin by a listener, is queued, so frames are sent in the order in which they
 * were decided.
 */
export class Driver {
  readonly #parts: DriverParts;
  readonly #links = new SmallMap<LinkId, OpenedConnection | AbortController>();
  /** The links whose license is being fetched. */
  readonly #fetches = new SmallMap<LinkId, AbortController>();
  readonly #inputs: Input[] = [];
  /** The outputs of the current step that have not been carried out. */
  #outputs: Iterable<Output> = [];
  #isBusy = false;
  #keepAlive = true;
  /**
   * Whether the process must stay alive for a grant or a call. `#keepAlive` follows this value, with a delay when it
   * turns false.
   */
  #isWanted = true;
  #isUnrefPending = false;
  #timer: Timer | undefined;
  /** When the timer is due, monotonic ms. If that is long past, the thread has been blocked. */
  #timerAtMs = Infinity;
  /** Removes the exit handler, which is installed while the client may hold seats. */
  #cancelExit: (() => void) | undefined;
  #receipt: string | undefined;
  /** Exists only in a web page. */
  #pageGoodbye: PageGoodbye | undefined;

  constructor(parts: DriverParts) {
    this.#parts = parts;
  }

  clocks(): Clocks {
    const { runtime } = this.#parts;
    return { monotonicMs: runtime.monotonic(), wallMs: runtime.now() };
  }

  input(input: Input): void {
    this.#inputs.push(input);
    if (this.#isBusy) return;
    this.#isBusy = true;
    const { logic } = this.#parts;
    for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
      if (logic.wouldHideLoss(next, this.clocks())) this.#step({ kind: 'wake' });
      this.#step(next);
    }
    this.#isBusy = false;
    if (this.#links.size === 0) this.#unwatchExit();
    this.#arm();
  }

  #step(input: Input): void {
    const { logic, runtime } = this.#parts;
    const clocks = this.clocks();
    logic.blocked.noteLateness(this.#timerAtMs, clocks.monotonicMs);
    if (logic.entropyLeft < entropyBytesMin)
      logic.step({ kind: 'entropy', bytes: runtime.random(entropyBytes) }, clocks);
    this.#outputs = logic.step(input, clocks).values();
    for (const output of this.#outputs) this.#carryOut(output);
    if (input.kind === 'close') this.#pageGoodbye?.clientClosed();
    // A listener of the product may have blocked the thread, while no timer was set.
    logic.blocked.noteLateness(clocks.monotonicMs, runtime.monotonic());
  }

  #carryOut(output: Output): void {
    switch (output.kind) {
      case 'dial':
        void this.#dial(output);
        break;
      case 'fetchLicense':
        void this.#fetchLicense(output);
        break;
      case 'send':
        this.#send(output.link, output.message);
        break;
      case 'hangUp':
        this.#hangUp(output.link, output.isOrderly);
        break;
      case 'keepAlive':
        this.#isWanted = output.on;
        if (output.on) this.#setKeepAlive(true);
        else this.#unrefSoon();
        break;
      default:
        this.#parts.onOutput(output);
    }
  }

  async #dial({ link, address, timeoutFactor }: Extract<Output, { kind: 'dial' }>): Promise<void> {
    const { logger } = this.#parts;
    const abort = new AbortController();
    this.#links.set(link, abort);
    let isUnresolved = false;
    let isAccepted = false;
    try {
      const opened = await openConnection(address, {
        ...this.#handshake(address, abort.signal, timeoutFactor),
        onLookup: (state) => {
          isUnresolved = state !== 'resolved';
          if (state !== 'failed') this.input({ kind: 'lookup', link, address, state });
        },
        onAccepted: () => {
          isAccepted = true;
          this.input({ kind: 'linkAccepted', link });
        },
      });
      const { connection, welcome, licenses, receive } = opened;
      if (this.#links.get(link) !== abort) {
        connection.abort();
        return;
      }
      connection.setKeepAlive(this.#keepAlive);
      this.#links.set(link, opened);
      connection.onClose((reason) => {
        if (!this.#links.delete(link)) return;
        this.#fetches.get(link)?.abort();
        logger.debug('a connection to a license server closed', { address, ...reason });
        this.input({ kind: 'linkDown', link, reason });
      });
      this.input({ kind: 'linkUp', link, welcome, licenses });
      this.#parts.prefetch?.(welcome.servers.flatMap(({ addresses }) => addresses));
      receive((message) => {
        if ('receipt' in message) this.#receipt = message.receipt ?? this.#receipt;
        this.input({ kind: 'message', link, message });
      });
    } catch (error) {
      if (!this.#links.delete(link)) return;
      const failure = linkFailure(error);
      logger.debug('could not reach a license server', { address, ...failure });
      this.input({ kind: 'linkFailed', link, failure, isStranger: isAccepted && isForeignAnswer(error) });
    } finally {
      // The lookup's end is reported after the failure, because a call that now gives up must include that failure.
      if (isUnresolved)
        this.input({ kind: 'lookup', link, address, state: abort.signal.aborted ? 'abandoned' : 'failed' });
    }
  }

  async #fetchLicense({ link, address }: Extract<Output, { kind: 'fetchLicense' }>): Promise<void> {
    const opened = this.#links.get(link);
    if (opened === undefined || !('welcome' in opened)) return;
    const abort = new AbortController();
    this.#fetches.set(link, abort);
    const result = await openConnection(address, this.#handshake(address, abort.signal)).then(
      ({ connection }): Input => {
        connection.close();
        // The address may lead to another server this time.
        const licenses = this.#parts.trust.licensesOf(opened.welcome.server.key);
        return { kind: 'licenseFetched', link, licenses: licenses.length > 0 ? licenses : opened.licenses };
      },
      (error: unknown): Input => ({ kind: 'fetchFailed', link, failure: linkFailure(error) }),
    );
    this.#fetches.delete(link);
    if (!abort.signal.aborted) this.input(result);
  }

  /** Builds the options of one handshake. `timeoutFactor` multiplies its timeouts. */
  #handshake(address: string, signal: AbortSignal, timeoutFactor = 1): HandshakeParts {
    const { runtime, trust, agent, connectTimeoutMs, acceptedTimeoutMs } = this.#parts;
    return {
      runtime,
      trust,
      agent,
      access: this.#parts.access?.(),
      transport: this.#parts.transportFor(address),
      timeoutMs: connectTimeoutMs * timeoutFactor,
      acceptedTimeoutMs: Math.max(acceptedTimeoutMs, connectTimeoutMs * timeoutFactor),
      // The dials of a watching client outlast the call that began them.
      keepAlive: this.#keepAlive && !this.#parts.logic.isWatching,
      signal,
      receipt: this.#receipt,
    };
  }

  #send(link: LinkId, message: ClientMessage): void {
    const opened = this.#links.get(link);
    if (opened === undefined || !('send' in opened)) return;
    if (this.#keepAlive) this.#watchExit();
    const { beacon } = opened.connection;
    if (beacon !== undefined && 'session' in message) {
      this.#pageGoodbye ??= new PageGoodbye(this.#parts.logic, beacon);
      this.#pageGoodbye.beacon = beacon;
    }
    // No check of the high-water mark: requests are small, and a session has a limited number in flight.
    opened.send(message)?.catch((error: unknown) => {
      const { id } = message as Extract<ClientMessage, { id: number }>;
      const refusal = { t: 'error', id, code: 'UNAUTHORIZED', message: errorMessage(error), retryable: false } as const;
      this.input({ kind: 'message', link, message: refusal });
    });
  }

  #hangUp(link: LinkId, isOrderly: boolean): void {
    const opened = this.#links.get(link);
    this.#links.delete(link);
    this.#fetches.get(link)?.abort();
    if (opened === undefined) return;
    if (!('connection' in opened)) opened.abort();
    else if (isOrderly) {
      // The process need not wait until a silent server closes its side.
      opened.connection.setKeepAlive(false);
      opened.connection.close();
    } else opened.connection.abort();
  }

  #watchExit(): void {
    this.#cancelExit ??= this.#parts.runtime.onExit?.(() => this.#sayGoodbye());
  }

  #unwatchExit(): void {
    this.#cancelExit?.();
    this.#cancelExit = undefined;
  }

  /**
   * Ends the session as the process exits, without waiting for the answer. No listener of the product is called: it
   * could change the exit code.
   */
  #sayGoodbye(): void {
    // Node's TLS makes only one more write. So the goodbye replaces the new requests that have not been sent, also
    // those of a step in which a listener has exited, and takes the first of their numbers.
    let seq: number | undefined;
    for (const output of [...this.#outputs, ...this.#parts.logic.step({ kind: 'close', call: 0 }, this.clocks())]) {
      if (output.kind !== 'send' || !('seq' in output.message) || output.message.attempt > 1) continue;
      seq ??= output.message.seq;
      if (output.message.t === 'goodbye') this.#send(output.link, { ...output.message, seq });
    }
    // Closing flushes the frames that a transport has buffered.
    for (const link of this.#links.keys()) this.#hangUp(link, true);
  }

  /** Stops keeping the process alive, but only after a timer, because another checkout often follows a checkin. */
  #unrefSoon(): void {
    if (this.#isUnrefPending) return;
    this.#isUnrefPending = true;
    this.#parts.runtime.setTimer(0, () => {
      this.#isUnrefPending = false;
      this.#setKeepAlive(this.#isWanted);
      this.#arm();
    });
  }

  #setKeepAlive(on: boolean): void {
    if (on === this.#keepAlive) return;
    this.#keepAlive = on;
    if (on) this.#watchExit();
    else this.#unwatchExit();
    for (const opened of this.#links.values()) if ('connection' in opened) opened.connection.setKeepAlive(on);
    this.#timer?.cancel();
    this.#timerAtMs = Infinity;
  }

  /**
   * Sets the wake-up timer, unless an earlier one is set. An early wake-up costs one step, which is cheaper than
   * resetting the timer for every frame.
   */
  #arm(): void {
    const wakeMs = this.#parts.logic.nextWakeMs();
    // The last timer of a closed client would keep the process alive.
    const isDone = wakeMs === Infinity && this.#links.size === 0;
    if (wakeMs >= this.#timerAtMs && !isDone) return;
    this.#timer?.cancel();
    this.#timerAtMs = Infinity;
    if (isDone) return;
    const wake = (): void => this.input({ kind: 'wake' });
    this.#setTimer(wakeMs, (isLate) => {
      // After a block the missing answers may already be in the socket: read them first.
      if (isLate) this.#setTimer(wakeMs, wake);
      else wake();
    });
  }

  #setTimer(atMs: number, callback: (isLate: boolean) => void): void {
    const { logic, runtime } = this.#parts;
    const nowMs = runtime.monotonic();
    const dueMs = Math.max(atMs, nowMs);
    const fire = (): void => {
      this.#timerAtMs = Infinity;
      callback(logic.blocked.noteLateness(dueMs, runtime.monotonic()));
    };
    this.#timerAtMs = dueMs;
    // At least a millisecond: shorter waits may be rounded to 0 and repeat forever.
    this.#timer = runtime.setTimer(Math.max(1, Math.ceil(dueMs - nowMs)), fire, { keepAlive: this.#keepAlive });
  }
}
