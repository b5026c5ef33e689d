import type { LicError } from '@lic/interfaces';
import type { ProductClient } from '../../client-interface.ts';
import type { SeatSource } from '../../grant.ts';
import type { ActivationCalls } from '../activation/activation.ts';

export type SourceCalls = Pick<ProductClient, 'checkout' | 'checkoutAll' | 'consume' | 'features' | 'close'>;

/** The client of one setting's servers, and what is known of them. */
export interface Servers {
  readonly client: ProductClient;
  /** Whether one of the servers was ever trusted, so that a request may have arrived there. */
  wasReached: boolean;
  /** Why the servers could not be used, and until when that is assumed to last, monotonic ms. */
  outage?: { readonly error: LicError; readonly untilMs: number } | undefined;
}

/** A local license or a setting's servers, or the reason why a setting or one of its files can't be used. */
export interface Source {
  readonly name: SeatSource;
  readonly calls: SourceCalls | LicError;
  readonly servers?: Servers;
  /** Whether the source is a file with another vendor's license. */
  readonly isForeign?: boolean | undefined;
}

export interface Trial extends Source {
  hasBegun(): Promise<boolean>;
}

/** All sources of a client together. */
export interface AllSources extends SourceCalls {
  /** The calls for license keys, if the product has the option `activation`. */
  readonly activations: (ActivationCalls & { awaitsRefresh(): Promise<boolean> }) | undefined;
  /** Makes a call at the first servers that are reachable and trusted. */
  atServers<Result>(call: (client: ProductClient) => Promise<Result>): Promise<Result>;
}
