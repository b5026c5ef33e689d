import type { Runtime } from '@lic/interfaces';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import {
  type Caller,
  type CustomerEvent,
  decideService,
  initialState,
  nextState,
  type SaleState,
  type ServerState,
  type Verdict,
} from './customer-state.ts';

interface StateMachineParts {
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly storage: Pick<HostingStorage, 'lossNoticedAtMs'>;
}

/** Holds the state of one customer. The objects that do its I/O report events here, and ask for verdicts. */
export class StateMachine {
  readonly #parts: StateMachineParts;
  #state = initialState;

  constructor(parts: StateMachineParts) {
    this.#parts = parts;
  }

  get sale(): SaleState {
    return this.#state.sale;
  }

  get server(): ServerState {
    return this.#state.server;
  }

  apply(event: CustomerEvent): void {
    this.#state = nextState(this.#state, event);
  }

  /** The verdict is valid only until the next `await`. */
  verdictFor(caller: Caller): Verdict {
    const { runtime, storage } = this.#parts;
    const present = { monotonicMs: runtime.monotonic(), lossNoticedAtMs: storage.lossNoticedAtMs };
    return decideService(this.#state, caller, present);
  }
}
