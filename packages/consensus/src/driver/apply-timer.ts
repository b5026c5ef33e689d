import type { Runtime } from '@lic/interfaces';
import type { RaftState } from '../core/state.ts';

/**
 * The delay after which a follower applies committed commands as a batch. Under load, this needs a fifth less CPU time
 * than a delay of 1 ms.
 */
export const applyAfterMs = 20;

/**
 * Delays the applying of entries on a follower. No client waits for that, so disk writes and acknowledgements come
 * first.
 */
export class ApplyTimer {
  readonly #runtime: Runtime;
  readonly #state: Pick<RaftState, 'term'>;
  readonly #apply: () => void;
  #isSet = false;

  constructor(runtime: Runtime, state: Pick<RaftState, 'term'>, apply: () => void) {
    this.#runtime = runtime;
    this.#state = state;
    this.#apply = apply;
  }

  /** Starts the timer, unless it is running already. */
  set(): void {
    if (this.#isSet) return;
    this.#isSet = true;
    const { term } = this.#state;
    const onDue = (): void => {
      this.#isSet = false;
      // After an election the timer starts again, because clients wait for this follower's first acknowledgements.
      if (this.#state.term === term) this.#apply();
      else this.set();
    };
    this.#runtime.setTimer(applyAfterMs, onDue, { keepAlive: false });
  }
}
