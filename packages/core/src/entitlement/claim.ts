import type { SeatsTaken } from '../ledger/contract/views.ts';
import type { PoolUse } from './seat-tally.ts';

/** What a product has asked for. */
export interface ClaimRequest {
  readonly feature: string;
  /** The lowest acceptable version. */
  readonly version?: string | undefined;
  readonly releasedAt?: string | undefined;
  readonly display?: string | undefined;
  readonly shareKey?: string | undefined;
  /** The user that the request names. Undefined for the client's own user. */
  readonly user?: string | undefined;
  readonly count: number;
  readonly countMin?: number | undefined;
}

/** What a server says that it has granted. */
export interface ClaimAnswer {
  readonly feature: string;
  readonly version: string;
  readonly count: number;
  /**
   * The suite or token pool that the server names. It only selects among the pools that can serve the feature; the
   * price comes from the license.
   */
  readonly takes?: Pick<SeatsTaken, 'feature' | 'version'> | undefined;
}

/** An answer of a server, with the request that it answers. */
export type Claim =
  | { readonly kind: 'grant'; readonly request: ClaimRequest; readonly answer: ClaimAnswer }
  | {
      readonly kind: 'consumption';
      readonly request: ClaimRequest;
      readonly answer: ClaimAnswer & { readonly resetsAtMs?: number | undefined };
    }
  | {
      readonly kind: 'borrow';
      readonly request: ClaimRequest;
      readonly answer: ClaimAnswer & { readonly sinceMs: number; readonly untilMs: number };
    }
  /**
   * A grant that is held already. It continues under a smaller license, so only feature, version and expiry are
   * checked.
   */
  | { readonly kind: 'renewal'; readonly answer: ClaimAnswer };

/** The license covers the claim. All values are those of the license. */
export interface Covered {
  readonly isCovered: true;
  /** The id of the license file whose seats or units last longest. */
  readonly licenseId: string;
  readonly licensee: string;
  readonly vendorData: string | undefined;
  /** The expiry of the feature, without its grace period; undefined if it is permanent. */
  readonly expiresAtMs: number | undefined;
  /** The time, by the client's clock, at which the coverage ends; Infinity if the feature is permanent. */
  readonly validUntilMs: number;
  /** The suite seats or tokens that are taken; undefined for the feature's own seats. */
  readonly takes: SeatsTaken | undefined;
  /** The seats or units that the client adds to its `SeatTally`. */
  readonly use: PoolUse;
}

/** The checks of a claim, in their order. Each names the reason of a refusal. */
export const coverageChecks = ['REQUEST', 'FEATURE', 'VERSION', 'RELEASE', 'EXPIRED', 'BORROW', 'COUNT'] as const;

/** The license does not cover the claim. */
export interface NotCovered {
  readonly isCovered: false;
  readonly reason: (typeof coverageChecks)[number];
  /** One or two sentences for people. */
  readonly message: string;
}

export type Coverage = Covered | NotCovered;
