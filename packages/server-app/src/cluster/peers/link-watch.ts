import type { Runtime, Timer } from '@lic/interfaces';
import { peerLimits } from './peer-frames.ts';

/** The link that a {@link LinkWatch} observes. */
export interface WatchedLink {
  /** See `Connection.heardBytes`. */
  heardBytes(): number | undefined;
  /** Resolves to whether the pong has arrived. */
  ping(): Promise<boolean>;
  /** Called at each check at which the link is silent. */
  onSilent(): void;
}

/** A frame of this size may hold up a ping on a slow link for longer than an election timeout. */
const bulkBytesMin = 32 * 1024;
/** The first quiet check sends a ping, and the second shows that the ping has got no answer. */
const quietChecksMax = 2;

/**
 * Notices that a link has died silently, as when a firewall forgets its connections. It counts checks instead of
 * elapsed time, so that a pause of this process is not mistaken for silence of the peer.
 *
 * A slow link that carries a snapshot is not silent. Its receiver counts bytes instead of whole frames, and its sender
 * leaves the decision to the receiver until a pong shows that the large frames have arrived.
 */
export class LinkWatch {
  readonly #runtime: Runtime;
  readonly #link: WatchedLink;
  #timer: Timer | undefined;
  #checkedBytes: number | undefined;
  #quietChecks = 0;
  #bulkSentMs = -Infinity;

  constructor(runtime: Runtime, link: WatchedLink) {
    this.#runtime = runtime;
    this.#link = link;
  }

  /** Whether a ping is overdue, and no byte has arrived since it was sent. */
  get isSilent(): boolean {
    return this.#quietChecks >= quietChecksMax && this.#link.heardBytes() === this.#checkedBytes;
  }

  /** Checks the link every `everyMs`. A transport that counts no bytes is left to its own silence limit. */
  start(everyMs: number): void {
    this.#checkedBytes = this.#link.heardBytes();
    if (this.#checkedBytes !== undefined) this.#checkAfter(everyMs);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  noteSent(frameBytes: number): void {
    if (frameBytes >= bulkBytesMin) this.#bulkSentMs = this.#runtime.monotonic();
  }

  #checkAfter(everyMs: number): void {
    const check = (): void => {
      this.#checkAfter(everyMs);
      this.#check();
    };
    this.#timer = this.#runtime.setTimer(everyMs, check, { keepAlive: false });
  }

  #check(): void {
    const heardBytes = this.#link.heardBytes();
    const isSendingBulk = this.#runtime.monotonic() - this.#bulkSentMs < peerLimits.silenceMsMax;
    const isQuiet = heardBytes === this.#checkedBytes && !isSendingBulk;
    this.#checkedBytes = heardBytes;
    this.#quietChecks = isQuiet ? this.#quietChecks + 1 : 0;
    if (this.isSilent) this.#link.onSilent();
    else if (isQuiet || isSendingBulk) void this.#ping();
  }

  async #ping(): Promise<void> {
    const bulkSentMs = this.#bulkSentMs;
    const isAnswered = await this.#link.ping();
    if (isAnswered && this.#bulkSentMs === bulkSentMs) this.#bulkSentMs = -Infinity;
  }
}
