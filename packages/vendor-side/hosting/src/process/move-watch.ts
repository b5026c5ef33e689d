import { errorMessage, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import type { CustomerPulls } from './customer-pulls.ts';
import { openMoveOf } from './customer-state.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { ServerRunner } from './server-runner.ts';
import type { StateMachine } from './state-machine.ts';

interface MoveWatchParts {
  readonly runtime: Pick<Runtime, 'setTimer'>;
  readonly logger: Logger;
  readonly state: StateMachine;
  readonly runner: Pick<ServerRunner, 'withTenure'>;
}

/** Closes the server of a customer who moves out, and tells the office, which signs no license before that. */
export class MoveWatch {
  readonly #parts: MoveWatchParts;
  #nextPull: Timer | undefined;

  constructor(parts: MoveWatchParts) {
    this.#parts = parts;
  }

  /** Whether the office has yet to sign a move or to call it off. The customer must stay in memory until then. */
  get isWatching(): boolean {
    return this.#nextPull !== undefined;
  }

  /** Puts the stored record's move, or its end, into force. It runs in the runner's queue, and never rejects. */
  async enforce(pulls: CustomerPulls): Promise<void> {
    const { state, logger } = this.#parts;
    const { sale, server } = state;
    if (openMoveOf(sale) === undefined || server.name === 'retired') return this.stop();
    this.#pullLater(pulls);
    if (sale.name !== 'fencing' || !(await this.#fenceOthers())) return;
    state.apply({ kind: 'fence', moveId: sale.moveId });
    logger.info("the customer's server is closed while its seats move to the customer's own servers", {
      move: sale.moveId,
    });
    // The answer is put into force in this queue, so nobody may wait for it here.
    void pulls.refresh();
  }

  stop(): void {
    this.#nextPull?.cancel();
    this.#nextPull = undefined;
  }

  /**
   * The record was stored before this takeover. So the takeover deposes any process that has started the server without
   * knowing of the move, and whoever takes the customer later reads the record first.
   */
  async #fenceOthers(): Promise<boolean> {
    try {
      await this.#parts.runner.withTenure((tenure) => tenure.release(undefined));
      return true;
    } catch (error) {
      this.#parts.logger.warn("the customer's server could not be closed for the move yet", {
        why: errorMessage(error),
      });
      return false;
    }
  }

  /** No product may be left to cause a pull, and the signature has to be stored before the office can lose it. */
  #pullLater(pulls: CustomerPulls): void {
    this.#nextPull?.cancel();
    this.#nextPull = this.#parts.runtime.setTimer(hostingLimits.pullGapMs, () => {
      this.#pullLater(pulls);
      void pulls.refresh();
    });
  }
}
