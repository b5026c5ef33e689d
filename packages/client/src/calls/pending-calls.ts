import type { Runtime } from '@lic/interfaces';
import { SmallMap } from '@lic/runtime/internal/collections';
import { errorOf } from '../errors/errors.ts';
import { boundToCaller } from '../events/async-context.ts';
import type { CallId } from '../logic/inputs.ts';
import type { Failure } from '../logic/outputs.ts';
import type { CheckoutOptions } from '../options/options.ts';
import { onAbort } from './aborts.ts';
import { StackBudget } from './stack-budget.ts';

export type CallOptions = Pick<CheckoutOptions, 'signal' | 'onQueued'>;

/** A promise that the product waits for. */
export interface Call {
  resolve(value: unknown): void;
  reject(error: unknown): void;
  readonly onQueued: CheckoutOptions['onQueued'];
  /** Removes the listener from the signal. */
  readonly unlisten: (() => void) | undefined;
  /** Captures the stack trace of the product's call. */
  readonly site: Error | undefined;
}

/**
 * The promises of pending calls, which the logic settles by id. A rejection's stack trace shows the product's call
 * site.
 */
export class PendingCalls {
  readonly #stacks: StackBudget;
  readonly #onAborted: (call: CallId) => void;
  readonly #calls = new SmallMap<CallId, Call>();
  #nextCall = 1;

  constructor(runtime: Runtime, onAborted: (call: CallId) => void) {
    this.#stacks = StackBudget.of(runtime);
    this.#onAborted = onAborted;
  }

  start<Value>(begin: (call: CallId) => void, { signal, onQueued }: CallOptions): Promise<Value> {
    const call = this.#nextCall++;
    const site = this.#stacks.take() ? new Error() : undefined;
    return new Promise<Value>((resolve, reject) => {
      signal?.throwIfAborted();
      const unlisten = signal && this.#giveUpOn(signal, call);
      this.#calls.set(call, { resolve, reject, onQueued: onQueued && boundToCaller(onQueued), unlisten, site });
      begin(call);
    });
  }

  get(call: CallId): Call | undefined {
    return this.#calls.get(call);
  }

  /** Removes a call in order to settle it. Undefined if it was aborted. */
  take(call: CallId): Call | undefined {
    const waiting = this.#calls.get(call);
    this.#calls.delete(call);
    waiting?.unlisten?.();
    return waiting;
  }

  fail(call: CallId, failure: Failure): void {
    const waiting = this.take(call);
    if (waiting?.site === undefined) waiting?.resolve(throwBelowAwaiters(failure));
    else waiting.reject(withStackOf(waiting.site, errorOf(failure)));
  }

  /** Rejects the call when the signal is aborted. Returns a function that stops this. */
  #giveUpOn(signal: AbortSignal, call: CallId): () => void {
    const giveUp = (): void => {
      const waiting = this.take(call);
      if (waiting === undefined) return;
      waiting.reject(signal.reason);
      this.#onAborted(call);
    };
    return onAbort(signal, giveUp);
  }
}

/** Gives an error the stack trace of `site`, which is formatted only if somebody reads it. */
function withStackOf(site: Error, error: Error): Error {
  let stack: string | undefined;
  return Object.defineProperty(error, 'stack', {
    configurable: true,
    get: () => (stack ??= `${error.name}: ${error.message}\n${site.stack?.replace(/^Error.*\n/, '') ?? ''}`),
    set: (text: string) => {
      stack = text;
    },
  });
}

/**
 * Throws asynchronously, so that the engine adds the awaiting functions to the stack trace. Unlike capturing the call
 * site, this costs a successful call nothing.
 */
async function throwBelowAwaiters(failure: Failure): Promise<never> {
  // The call's promise adopts this promise only after a microtask.
  await Promise.resolve();
  await Promise.resolve();
  throw errorOf(failure);
}
