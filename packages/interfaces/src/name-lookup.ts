import { isLicError } from '../errors.ts';
import type { Runtime, Timer } from '../runtime.ts';

/** Limits of name lookups. */
export const lookupLimits = {
  /** How long a dial waits for the resolver: glibc asks three name servers twice, for 5 s each. */
  lookupMsMax: 30_000,
  /** How long a dial waits if the name has a previous answer. A lookup that takes longer is slow. */
  waitMs: 200,
  /** How long the answer of a slow lookup is used without asking again. */
  slowAnswerMs: 10_000,
  /**
   * How long the lookup of a name that nobody needs yet is delayed, unless the resolver is quick. A running lookup
   * would delay Node's exit.
   */
  prefetchDelayMs: 30_000,
  /** How many answers are kept. */
  names: 1_024,
} as const;

/** Called with `started` when a connection begins to wait for the resolver, and then once with the outcome. */
export type LookupListener = (state: 'started' | 'resolved' | 'failed') => void;

/**
 * Why a name has no address.
 * - `name-unknown`: the resolver says that the name does not exist.
 * - `resolver-failed`: the resolver has given up, because its name servers are silent or failing.
 * - `resolver-slow`: the resolver has not answered in time.
 */
export type LookupFailure = 'name-unknown' | 'resolver-failed' | 'resolver-slow';

/** Why the lookup behind this error, or behind one of its causes, has failed. Undefined for any other error. */
export function lookupFailureOf(error: unknown): LookupFailure | undefined {
  const failure = isLicError(error) ? (error.details['lookup'] as LookupFailure | undefined) : undefined;
  return failure ?? (error instanceof Error ? lookupFailureOf(error.cause) : undefined);
}

/** A timeout for a server. It stops while a name is looked up, and starts again afterwards. */
export interface ServerTimer extends Timer {
  readonly onLookup: LookupListener;
}

/** Starts a {@link ServerTimer}. */
export function setServerTimer(runtime: Pick<Runtime, 'setTimer'>, delayMs: number, callback: () => void): ServerTimer {
  let timer: Timer | undefined = runtime.setTimer(delayMs, callback);
  return {
    onLookup(state) {
      timer?.cancel();
      if (timer !== undefined && state !== 'started') timer = runtime.setTimer(delayMs, callback);
    },
    cancel() {
      timer?.cancel();
      timer = undefined;
    },
  };
}
