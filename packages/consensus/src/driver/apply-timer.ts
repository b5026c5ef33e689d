import type { Runtime } from '@lic/interfaces';
import type { RaftState } from '../core/state.ts';

/** A stand-by applies committed commands after so long, in batches. Under load it needs a fifth less processor time than with 1 ms. Milliseconds. */
export const applyAfterMs = 20;

/** Delays what a stand-by applies. Nobody waits for that, so its disk and its acknowledgements come first. */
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

  /** Does nothing if the timer is set already. */
  set(): void {
    if (this.#isSet) return;
    this.#isSet = true;
    const { term } = this.#state;
    const onDue = (): void => {
      this.#isSet = false;
      // Clients wait for the first acknowledgements after an election.
      if (this.#state.term === term) this.#apply();
      else this.set();
    };
    this.#runtime.setTimer(applyAfterMs, onDue, { keepAlive: false });
  }
}
