import type { Runtime } from '@lic/interfaces';
import { deliver, work } from './memory-connection.ts';
import type { MemoryLink } from './memory-link.ts';

export interface AcceptQueueParts {
  readonly runtime: Runtime;
  /** The CPU time of one handshake. */
  readonly acceptMs: number;
  /** Whether the link comes from a host that listens itself. Such links are accepted first. */
  readonly isPeer: (link: MemoryLink) => boolean;
  readonly accept: (link: MemoryLink) => void;
}

/**
 * The queue of connections that wait for their handshake. The process handles its other events between two handshakes.
 */
export class AcceptQueue {
  readonly #parts: AcceptQueueParts;
  readonly #waiting: MemoryLink[] = [];
  #isScheduled = false;

  constructor(parts: AcceptQueueParts) {
    this.#parts = parts;
  }

  add(link: MemoryLink): void {
    link.isQueued = true;
    link.down.push({ kind: 'queued' });
    this.#waiting.push(link);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length === 0) return;
    this.#isScheduled = true;
    const { runtime } = this.#parts;
    const acceptNext = (): void => {
      this.#isScheduled = false;
      this.#acceptNext();
      this.#schedule();
    };
    // Runs after the events that arrived during the previous handshake.
    deliver(runtime, () => deliver(runtime, acceptNext));
  }

  #acceptNext(): void {
    const { runtime, acceptMs, isPeer, accept } = this.#parts;
    const [link] = this.#waiting.splice(Math.max(0, this.#waiting.findIndex(isPeer)), 1);
    if (link === undefined) return;
    link.isQueued = false;
    // An abandoned dial needs no handshake.
    if (link.isGivenUp) link.down.push({ kind: 'refused' });
    else {
      work(runtime, acceptMs);
      accept(link);
    }
  }
}
