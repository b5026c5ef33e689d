import type { Runtime, Timer } from '@lic/interfaces';
import { type Inbox, limits } from '@lic/overload';

export interface RequestParkingParts {
  readonly runtime: Pick<Runtime, 'setTimer'>;
  readonly status: {
    /** See `ServerStatus.comingTerm`. */
    readonly comingTerm: number | undefined;
    onChange(listener: () => void): void;
    changed(): void;
  };
}

/**
 * The time in which an elected server asks clients for their requests although it does not serve yet, which saves them
 * a round trip (guarantee F2 Server states). The requests stay unhandled in the inboxes of their connections, which keep
 * their order and limit their number and size. Afterwards they are handled as if they had just arrived.
 */
export class RequestParking {
  readonly #parts: RequestParkingParts;
  readonly #inboxes = new Set<Pick<Inbox, 'unpark'>>();
  /** The last term in which requests were parked. That happens once in each term. */
  #term: number | undefined;
  #timer: Timer | undefined;

  constructor(parts: RequestParkingParts) {
    this.#parts = parts;
    parts.status.onChange(() => this.#follow());
  }

  get isActive(): boolean {
    // A server that stops calls no listener, so the timer alone does not tell.
    return this.#timer !== undefined && this.#parts.status.comingTerm === this.#term;
  }

  /** Returns a message to its inbox until the parking ends. */
  park(inbox: Pick<Inbox, 'park' | 'unpark'>, message: string): void {
    this.#inboxes.add(inbox);
    inbox.park(message);
  }

  #follow(): void {
    const { runtime, status } = this.#parts;
    const term = status.comingTerm;
    if (term === this.#term) return;
    this.#end();
    if (term === undefined) return;
    this.#term = term;
    const expire = (): void => {
      this.#end();
      status.changed();
    };
    this.#timer = runtime.setTimer(limits.election.parkedMsMax, expire, { keepAlive: false });
  }

  #end(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const inbox of this.#inboxes) inbox.unpark();
    this.#inboxes.clear();
  }
}
