import { isLicError } from './errors.ts';
import type { Runtime } from './runtime.ts';

/** Called with `started` when a connection begins to wait for the resolver, and then once with the outcome. */
export type LookupListener = (state: 'started' | 'resolved' | 'failed') => void;

/** How one caller waits for a name. */
export interface LookupOptions {
  readonly runtime: Pick<Runtime, 'setTimer'>;
  readonly signal?: AbortSignal | undefined;
  /**
   * The longest wait for the resolver. Default: 30 s. The lookup itself continues, and its answer serves
   * the next caller.
   */
  readonly lookupMsMax?: number | undefined;
  readonly onLookup?: LookupListener | undefined;
}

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
