import type { Logger, Runtime, Timer } from '@lic/interfaces';
import type { Gateway } from '../gateway/gateway.ts';
import { EtcdRefusal } from '../gateway/refusal.ts';
import { createdAt, modifiedAt, put, read, remove, type Transaction, touch, transact } from '../gateway/transaction.ts';
import { type Trouble, troubleOf } from '../gateway/trouble.ts';
import type { Keys } from '../keys.ts';
import { type ElectionConfig, ElectionCore, type ElectionInput, type ElectionStep } from './election-core.ts';
import { challengeValue, type ElectionView, holderValue, viewOf } from './election-view.ts';

/** The timeout of a transaction. After it, the decision is made again. */
const stepMsMax = 1_000;
/** A timer that is this late shows that this process was stalled. Milliseconds. */
const stallMs = 50;
/** Time for the event loop to handle what arrived meanwhile. Milliseconds. */
const catchUpMs = 10;
/** Pause after a failure. Milliseconds. */
const retryMs = 100;

export interface ElectionDriverParts {
  readonly gateway: Gateway;
  readonly keys: Keys;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly config: ElectionConfig;
  /** The lease that this server's leadership is bound to, or null. */
  lease(): string | null;
  /** A transaction has read the election keys. */
  onView(view: ElectionView): void;
  /** An input may have changed the leader. */
  onStep(input: ElectionInput): void;
  /** etcd refused a transaction. */
  onRefused(trouble: Trouble): void;
}

/** Carries out the decisions of a {@link ElectionCore}, one transaction at a time. */
export class ElectionDriver {
  readonly #parts: ElectionDriverParts;
  readonly #core: ElectionCore;
  readonly #stopping = new AbortController();
  #timer: Timer | undefined;
  #isBusy = false;

  constructor(parts: ElectionDriverParts) {
    this.#parts = parts;
    this.#core = new ElectionCore(parts.config, parts.runtime.monotonic());
  }

  get term(): number {
    return this.#core.term;
  }

  get view(): ElectionView {
    return this.#core.view;
  }

  /** Passes an input to the core, and acts on its decision. */
  step(input: ElectionInput): void {
    if (this.#stopping.signal.aborted) return;
    this.#core.step(input, this.#parts.runtime.monotonic());
    this.#parts.onStep(input);
    this.#act();
  }

  stop(): void {
    this.#stopping.abort();
    this.#timer?.cancel();
  }

  #act(): void {
    if (this.#isBusy || this.#stopping.signal.aborted) return;
    const { runtime } = this.#parts;
    const now = runtime.monotonic();
    const step = this.#core.next(now);
    this.#timer?.cancel();
    if (step !== null) {
      this.#isBusy = true;
      void this.#carryOut(step);
      return;
    }
    const wakeAt = this.#core.wakeAt();
    if (wakeAt !== Number.POSITIVE_INFINITY) this.#timer = runtime.setTimer(wakeAt - now, () => this.#onTimer(wakeAt));
  }

  /** After a stall of this process, messages that arrived meanwhile are handled first: the others were not silent. */
  #onTimer(wakeAt: number): void {
    const { runtime } = this.#parts;
    if (runtime.monotonic() - wakeAt <= stallMs) this.#act();
    else this.#timer = runtime.setTimer(catchUpMs, () => this.#act());
  }

  async #carryOut(step: ElectionStep): Promise<void> {
    const { gateway, runtime, logger, onView, onRefused } = this.#parts;
    const { signal } = this.#stopping;
    const began = runtime.monotonic();
    let backoffMs = 0;
    try {
      if (step.kind !== 'confirm') logger.debug('leader election uses etcd', { step: step.kind });
      let attemptMs = 0;
      const onAnswer = (ms: number): void => {
        attemptMs = ms;
      };
      const outcome = await transact(gateway, this.#transactionOf(step), { signal, forMs: stepMsMax, onAnswer });
      onView(viewOf(this.#parts.keys, outcome));
      const tookMs = runtime.monotonic() - began;
      this.step({ kind: 'done', step, succeeded: outcome.succeeded, tookMs, attemptMs });
    } catch (error) {
      if (signal.aborted) return;
      backoffMs = retryMs;
      // An expired lease is replaced anyway.
      if (error instanceof EtcdRefusal && error.remedy !== 'lease') onRefused(troubleOf(error));
    }
    if (backoffMs === 0) {
      this.#isBusy = false;
      this.#act();
      return;
    }
    this.#timer = runtime.setTimer(backoffMs, () => {
      this.#isBusy = false;
      this.#act();
    });
  }

  #transactionOf(step: ElectionStep): Transaction {
    const { keys, config } = this.#parts;
    const look = read(keys.control.from, { end: keys.control.end });
    const guarded = (compare: Transaction['compare'], ...changes: Transaction['success']): Transaction => ({
      compare,
      success: [...changes, look],
      failure: [look],
    });
    switch (step.kind) {
      case 'campaign': {
        const holder = put(keys.holder, holderValue(config.self, config.life), this.#parts.lease() ?? '0');
        const isFree = [createdAt(keys.holder, 0), modifiedAt(keys.transfer, step.over)];
        return guarded(isFree, holder, remove(keys.transfer));
      }
      case 'challenge':
        return guarded([createdAt(keys.holder, step.holder.term)], put(keys.challenge, challengeValue(config.self)));
      case 'depose': {
        const { term, confirmed } = step.holder;
        return guarded([createdAt(keys.holder, term), modifiedAt(keys.holder, confirmed)], remove(keys.holder));
      }
      case 'accept': {
        const isOffered = modifiedAt(keys.transfer, step.transfer.modified);
        return guarded([createdAt(keys.holder, step.holder.term), isOffered], remove(keys.holder));
      }
      case 'confirm':
        return guarded([createdAt(keys.holder, step.term)], touch(keys.holder));
      case 'release':
        return guarded([createdAt(keys.holder, step.term)], remove(keys.holder));
    }
  }
}
