import type { LedgerCommand } from '@lic/core';
import { type Consensus, consensusErrors } from '@lic/interfaces';

type Kind = LedgerCommand['kind'];
/** What a leader waits for: the commit of a command, the result of one that is applied, or a read barrier. */
type Step = 'commits' | 'results' | 'barriers';

const decoder = new TextDecoder();

/** Delays and fails what the servers ask of consensus. The leader keeps its term meanwhile. */
export class LogControl {
  readonly #proposed: LedgerCommand[] = [];
  readonly #held = new Map<Step, (() => void)[]>();
  readonly #failures = new Map<Kind | 'barrier', Error>();

  /** The proposed commands of one kind, also those that are held or have failed. */
  proposals<Of extends Kind>(kind: Of): Extract<LedgerCommand, { kind: Of }>[] {
    return this.#proposed.filter((command): command is Extract<LedgerCommand, { kind: Of }> => command.kind === kind);
  }

  /** Holds this step from now on. The returned function lets all go on in order: held commits form one batch. */
  hold(step: Step = 'commits'): () => void {
    const waiting: (() => void)[] = [];
    this.#held.set(step, waiting);
    return () => {
      // A later hold of the same step stays.
      if (this.#held.get(step) === waiting) this.holdNoMore(step);
      for (const resume of waiting.splice(0)) resume();
    };
  }

  /** Lets this step pass from now on. What is held already stays held until it is released. */
  holdNoMore(step: Step): void {
    this.#held.delete(step);
  }

  /** Fails commands of this kind instead of committing them, or read barriers, until the returned function is called. */
  fail(kind: Kind | 'barrier', error: Error = consensusErrors.busy('a test')): () => void {
    this.#failures.set(kind, error);
    return () => void this.#failures.delete(kind);
  }

  /** Puts an engine under this control. */
  attach<Result>(engine: Consensus<Result>): Consensus<Result> {
    const propose = engine.propose.bind(engine);
    const readBarrier = engine.readBarrier.bind(engine);
    engine.propose = async (bytes, options) => {
      const command = JSON.parse(decoder.decode(bytes)) as LedgerCommand;
      this.#proposed.push(command);
      await this.#pass('commits');
      this.#throwIfFailing(command.kind);
      const applied = await propose(bytes, options);
      await this.#pass('results');
      return applied;
    };
    engine.readBarrier = async (options) => {
      await readBarrier(options);
      await this.#pass('barriers');
      this.#throwIfFailing('barrier');
    };
    return engine;
  }

  #pass(step: Step): Promise<void> {
    const waiting = this.#held.get(step);
    return waiting === undefined ? Promise.resolve() : new Promise((resolve) => waiting.push(resolve));
  }

  #throwIfFailing(kind: Kind | 'barrier'): void {
    const error = this.#failures.get(kind);
    if (error !== undefined) throw error;
  }
}
