import { checkSignal } from '../options/arguments.ts';

/** The calls that wait on one signal. */
interface Waiters {
  readonly callbacks: Set<(reason: unknown) => void>;
  readonly listener: () => void;
}

const waitersBySignal = new WeakMap<AbortSignal, Waiters>();

/**
 * Calls `callback` with the reason when the signal aborts, unless it has aborted already. Returns a function that cancels this.
 *
 * All calls share one listener. With a listener each, a service's long-lived signal would make Node warn of a leak at
 * eleven concurrent calls, and take quadratic time for thousands.
 */
export function onAbort(signal: AbortSignal, callback: (reason: unknown) => void): () => void {
  const { callbacks, listener } = waitersBySignal.get(signal) ?? newWaiters(signal);
  if (callbacks.size === 0) signal.addEventListener('abort', listener);
  callbacks.add(callback);
  return () => {
    callbacks.delete(callback);
    if (callbacks.size === 0) signal.removeEventListener('abort', listener);
  };
}

function newWaiters(signal: AbortSignal): Waiters {
  const callbacks = new Set<(reason: unknown) => void>();
  const listener = (): void => {
    for (const callback of callbacks) callback(signal.reason);
  };
  const waiters = { callbacks, listener };
  waitersBySignal.set(signal, waiters);
  return waiters;
}

/** Settles like `work`, or rejects with the signal's reason as soon as it has aborted. The work continues. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
  if (!signal) return work;
  return new Promise((resolve, reject) => {
    let unlisten: (() => void) | undefined;
    work.finally(() => unlisten?.()).then(resolve, reject);
    checkSignal(signal);
    unlisten = onAbort(signal, reject);
  });
}
