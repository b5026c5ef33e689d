import type { Runtime } from '@lic/interfaces';

/**
 * The clients that are notified in one event-loop iteration. It is a count and not a time, since the transports write
 * after the sender has returned.
 */
export const notifiedAtOnceMax = 512;

/**
 * Spreads messages to many clients over several event-loop iterations. Each client costs a system call, so a handover
 * or a revoke would otherwise block the server.
 */
export class Notifications<Link> {
  readonly #runtime: Runtime;
  readonly #write: (link: Link, text: string) => void;
  readonly #waiting = new Map<Link, string[]>();
  /** It refills only once it is used up, so that single messages need no timer. */
  #budget = notifiedAtOnceMax;
  #isScheduled = false;

  constructor(runtime: Runtime, write: (link: Link, text: string) => void) {
    this.#runtime = runtime;
    this.#write = write;
  }

  /** Writes the message now or soon, after the link's earlier ones. */
  add(link: Link, text: string): void {
    const texts = this.#waiting.get(link) ?? [];
    texts.push(text);
    this.#waiting.set(link, texts);
    if (!this.#isScheduled) this.#run();
  }

  /** Writes what waits for this link. Must be called before any other message is sent on it, and before it is closed. */
  flush(link: Link): void {
    const texts = this.#waiting.get(link);
    if (texts === undefined) return;
    this.#waiting.delete(link);
    for (const text of texts) this.#write(link, text);
  }

  #run(): void {
    for (const link of this.#waiting.keys()) {
      if (this.#budget === 0) break;
      this.#budget--;
      this.flush(link);
    }
    if (this.#waiting.size > 0) this.#schedule();
  }

  #schedule(): void {
    this.#isScheduled = true;
    this.#runtime.setTimer(0, () => {
      this.#isScheduled = false;
      this.#budget = notifiedAtOnceMax;
      this.#run();
    });
  }
}
