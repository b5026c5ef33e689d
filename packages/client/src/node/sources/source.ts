import type { LicError } from '@lic/interfaces';
import { onAbort } from '../../calls/aborts.ts';
import type { ServerClient } from '../../client.ts';
import type { ProductClient } from '../../client-interface.ts';
import type { SeatSource } from '../../grants/grant.ts';
import type { AbortOptions } from '../../options/options.ts';

/** The calls that every source serves. */
export type SourceCalls = Pick<
  ProductClient,
  'connect' | 'checkout' | 'checkoutAll' | 'consume' | 'features' | 'close'
>;

/** What a source hands to a call. */
export interface Seats {
  /** Only a client of servers has a health of its own. */
  readonly client: SourceCalls & Partial<Pick<ProductClient, 'health'>>;
  /** Aborts when the source ends the call, as hosted seats do once the vendor has confirmed a refusal. */
  readonly stop?: AbortSignal;
}

/** What a source with servers hands to a call. Its client can also borrow, book and administer. */
export type ServerSeats = ServerClient & Pick<Seats, 'stop'>;

/** One place where a client looks for seats. */
export interface Source<Served extends Seats = Seats> {
  /** A license without servers, a setting's servers, a key's hosted seats, or a setting or file that can't be used. */
  readonly kind: 'license' | 'servers' | 'hosted' | 'unusable';
  /** How grants and errors name the source. */
  readonly name: SeatSource;
  /** Present for the kinds `servers` and `hosted`. */
  readonly servers?: ServersState;
  /** Whether the source is a file with another vendor's license. */
  readonly isForeign?: boolean | undefined;
  /** Present if this is one call's second try at that source. Its failure replaces that of the first try. */
  readonly secondTryOf?: Source;
  /** Makes a call with the source's seats, or rejects with the reason why it has none. */
  run<Result>(call: (seats: Served) => Promise<Result>, context: CallContext<Served>): Promise<Result>;
}

/** The trial that a product ships. */
export interface Trial<Served extends Seats = Seats> extends Source<Served> {
  hasBegun(): Promise<boolean>;
}

/** What is known of a source's servers. */
export interface ServersState {
  /** Whether one of the servers was ever trusted, so that a request may have arrived there. */
  wasReached: boolean;
  /** Why the servers could not be used, and until when that is assumed to last, monotonic ms. */
  outage?: { readonly error: LicError; readonly untilMs: number } | undefined;
}

/**
 * The remedy for a call that may have failed because of an outdated record or license file. It waits a limited time for
 * the vendor's service, and resolves to the sources that the call should ask again.
 */
export type Refresh<Served extends Seats = Seats> = () => Promise<readonly Source<Served>[]>;

/** What a source that depends on the vendor's service needs to know of a call. */
export interface CallContext<Served extends Seats = Seats> {
  /** When the call began, monotonic ms. All its sources share one wait for the refreshes that are due. */
  readonly beganMs: number;
  readonly signal: AbortSignal | undefined;
  /** Whether a waiting checkout repeats the call. Its failure then causes no refresh. */
  readonly isPoll?: boolean | undefined;
  /** A source calls this before it fails. The call waits for the refresh only if no other source serves it. */
  readonly offer: (refresh: Refresh<Served>) => void;
}

/** A source at which every call fails with this error. */
export function unusableSource(name: SeatSource, error: LicError): Source<never> {
  return { kind: 'unusable', name, run: () => Promise.reject(error) };
}

/** Whether a source has servers, or is a setting that should have named some. */
export const isServerSource = (source: Source): source is Source<ServerSeats> => source.name.kind === 'server';

/** Makes a call with options that `stop` also aborts. Invalid options stay as they are, for the call to report. */
export function withStop<Options extends AbortOptions | undefined, Result>(
  options: Options,
  stop: AbortSignal | undefined,
  call: (options: Options) => Promise<Result>,
): Promise<Result> {
  if (stop === undefined || options === null || !['object', 'undefined'].includes(typeof options)) return call(options);
  const own = options?.signal ?? stop;
  if (!(own instanceof AbortSignal) || own.aborted) return call(options);
  if (own === stop || stop.aborted) return call({ ...options, signal: stop });
  // `AbortSignal.any` would leave an entry in a long-lived signal for each call, permanently under Node 20.
  const either = new AbortController();
  const unlistens = [own, stop].map((signal) => onAbort(signal, (reason) => either.abort(reason)));
  return call({ ...options, signal: either.signal }).finally(() => {
    for (const unlisten of unlistens) unlisten();
  });
}
