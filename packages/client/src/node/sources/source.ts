import type { LicError } from '@lic/interfaces';
import type { ProductClient } from '../../client-interface.ts';
import type { SeatSource } from '../../grants/grant.ts';
import type { ActivationCalls } from '../activation/activation.ts';

export type SourceCalls = Pick<ProductClient, 'checkout' | 'checkoutAll' | 'consume' | 'features' | 'close'>;

/** What is known of a source's servers. */
export interface ServersState {
  /** Whether one of the servers was ever trusted, so that a request may have arrived there. */
  wasReached: boolean;
  /** Why the servers could not be used, and until when that is assumed to last, monotonic ms. */
  outage?: { readonly error: LicError; readonly untilMs: number } | undefined;
}

/** The client of one setting's servers, and what is known of them. */
export interface Servers extends ServersState {
  readonly client: ProductClient;
}

/** What limits a call's waits for the vendor's service. */
export interface CallLimits {
  /** When the call began, monotonic ms. All its sources share one wait for the refreshes that are due. */
  readonly beganMs: number;
  readonly signal: AbortSignal | undefined;
  /** Whether a waiting checkout repeats the call. Its failure then causes no refresh. */
  readonly isPoll?: boolean | undefined;
}

/** What remains to be done for a call that has reached no hosted server, if no other source serves it. */
export interface SecondTry<Result> {
  /** Resolves when the record is as new as it can be. */
  readonly refreshed: Promise<void>;
  /** Repeats the call if the record now leads elsewhere. Otherwise it rejects with what the service has said. */
  run(): Promise<Result>;
}

/** The seats of a hosted key. Their client follows the key's record. */
export interface HostedSeats {
  /**
   * Makes a call with the key's client. `stop` aborts once the vendor has confirmed a refusal. A call that reaches no
   * server offers a second try, and fails without waiting for the service.
   */
  run<Result>(
    call: (client: ProductClient, stop: AbortSignal) => Promise<Result>,
    limits: CallLimits,
    offer: (second: SecondTry<Result>) => void,
  ): Promise<Result>;
}

/** A local license, hosted seats or a setting's servers, or the reason why a setting or one of its files can't be used. */
export interface Source {
  readonly name: SeatSource;
  readonly calls: SourceCalls | HostedSeats | LicError;
  readonly servers?: ServersState & Partial<Servers>;
  /** Whether the source is a file with another vendor's license. */
  readonly isForeign?: boolean | undefined;
}

export const isHosted = ({ calls }: Source): boolean => 'run' in calls;

/** The options of a call that `stop` also aborts. Invalid options stay as they are, for the call to report. */
export function withStop<Options extends { readonly signal?: AbortSignal } | undefined>(
  options: Options,
  stop: AbortSignal | undefined,
): Options {
  if (stop === undefined || options === null || !['object', 'undefined'].includes(typeof options)) return options;
  const own = options?.signal ?? stop;
  return own instanceof AbortSignal ? { ...options, signal: AbortSignal.any([own, stop]) } : options;
}

export interface Trial extends Source {
  hasBegun(): Promise<boolean>;
}

/** All sources of a client together. */
export interface AllSources extends SourceCalls, Pick<ProductClient, 'borrow' | 'returnBorrow' | 'presentBorrow'> {
  /** The calls for license keys, if the product has the option `activation`. */
  readonly activations: (ActivationCalls & { awaitsRefresh(): Promise<boolean> }) | undefined;
  /** Makes a call at the first servers that are reachable and trusted. */
  atServers<Result>(call: (client: ProductClient, stop?: AbortSignal) => Promise<Result>): Promise<Result>;
}
