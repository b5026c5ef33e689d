import type { Grant } from '../grants/grant.ts';

/**
 * The message of the tracing channel `lic:client` of `node:diagnostics_channel`. All events of one call get the same
 * object (docs/reference/javascript-client.md, Tracing).
 */
export interface CallTrace {
  /** The method that the product has called. */
  readonly call: 'checkout' | 'checkoutAll' | 'withLicense' | 'consume' | 'book' | 'borrow';
  /** The requested features. */
  readonly features: readonly string[];
  /** The call's option `user`. */
  readonly user: string | undefined;
  /** The call's option `project`. */
  readonly project: string | undefined;
  /** The call's option `label`. */
  readonly label: string | undefined;
  /** The grants, once the call has them. It stays empty for `consume` and `borrow`. */
  grants: readonly Grant[];
  /** The value that the call has resolved to. */
  result?: unknown;
  /** The reason why the call has rejected. */
  error?: unknown;
}
