import type { PeerLink } from '@lic/interfaces';
import { FairQueue, KeyedCounter } from '@lic/overload';

/**
 * Buffers the frames that wait for a peer link, in one named queue for each relay. The queues are served round-robin,
 * and the link gets no more than it accepts without backpressure. So neither a flood of one client nor a slow link
 * delays other clients or consensus.
 */
export class FairOutbox {
  readonly #link: PeerLink;
  readonly #frames = new FairQueue<{ readonly name: string; readonly frame: Uint8Array }>();
  readonly #bytes = new KeyedCounter();
  readonly #emptyWaiters = new Map<string, (() => void)[]>();
  #isFull = false;

  constructor(link: PeerLink) {
    this.#link = link;
  }

  /** Returns the number of bytes that wait in a queue. */
  waitingBytes(name: string): number {
    return this.#bytes.get(name);
  }

  add(name: string, frames: readonly Uint8Array[]): void {
    for (const frame of frames) {
      this.#frames.add(name, { name, frame });
      this.#bytes.add(name, frame.length);
    }
    this.#flush();
  }

  /** Resolves once the queue is empty. */
  empty(name: string): Promise<void> {
    if (this.#frames.waiting(name) === 0) return Promise.resolve();
    return new Promise((resolve) => this.#emptyWaiters.set(name, [...(this.#emptyWaiters.get(name) ?? []), resolve]));
  }

  /** Drops a queue. */
  drop(name: string): void {
    this.#frames.clear(name);
    this.#bytes.add(name, -this.#bytes.get(name));
    for (const resolve of this.#emptyWaiters.get(name) ?? []) resolve();
    this.#emptyWaiters.delete(name);
  }

  #flush(): void {
    while (!this.#isFull) {
      const next = this.#frames.next();
      if (next === undefined) return;
      const { name, frame } = next;
      this.#bytes.add(name, -frame.length);
      if (this.#frames.waiting(name) === 0) this.drop(name);
      if (!this.#link.send(frame)) void this.#awaitDrain();
    }
  }

  async #awaitDrain(): Promise<void> {
    this.#isFull = true;
    await this.#link.drained();
    this.#isFull = false;
    this.#flush();
  }
}
