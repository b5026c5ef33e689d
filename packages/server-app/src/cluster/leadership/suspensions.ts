import type { Consensus } from '@lic/interfaces';

/** A reason that may keep a server from taking part in consensus. */
export type SuspensionCause = 'identity' | 'clone' | 'state' | 'superseded';

/** Suspends consensus while there is any cause for it. Consensus reports the reason of the oldest cause. */
export class Suspensions {
  readonly #consensus: Pick<Consensus<unknown>, 'suspend'>;
  readonly #reasons = new Map<SuspensionCause, string>();
  #current: string | null = null;

  constructor(consensus: Pick<Consensus<unknown>, 'suspend'>) {
    this.#consensus = consensus;
  }

  get isSuspended(): boolean {
    return this.#current !== null;
  }

  /** Sets the reason of one cause; null if that cause has ended. */
  set(cause: SuspensionCause, why: string | null): void {
    if (why === null) this.#reasons.delete(cause);
    else this.#reasons.set(cause, why);
    const [first = null] = this.#reasons.values();
    if (first === this.#current) return;
    this.#current = first;
    this.#consensus.suspend(first);
  }
}
