import type { Covered, EndReason, SeatsTaken } from '@lic/core';
import type { WireGrant } from '@lic/protocol';
import type { WantedFeature } from '../inputs.ts';
import type { Licensed } from './known-license.ts';

/** Where a seat or a feature comes from. */
export interface SeatSource {
  /** `file`: a license without servers. `trial`: the one that the product ships. */
  readonly kind: 'server' | 'borrow' | 'file' | 'trial';
  /** The absolute path of a file that the customer's setting names. */
  readonly path?: string;
}

/** A grant, as the logic keeps it. */
export interface Holding {
  readonly id: string;
  readonly feature: string;
  readonly version: string;
  readonly count: number;
  readonly sinceMs: number;
  readonly leaseMs: number;
  readonly reclaim: 'lease' | 'disconnect';
  /** When the license expires; undefined if it is permanent. */
  readonly expiresAtMs: number | undefined;
  /** When the borrow expires, if the seats are borrowed. */
  readonly borrowedUntilMs?: number;
  /** Undefined for the servers. */
  readonly source: SeatSource | undefined;
  /** Granted in the grace period. */
  readonly inGrace: boolean;
  /** The grant exceeds the licensed count. */
  readonly overdraft: boolean;
  /** The vendor's data for the product, from the license. */
  readonly vendorData: string | undefined;
  /** Grants with the same `share` use the same seats. Undefined if they are not shared. */
  readonly share: string | undefined;
  /** The suite seats or tokens that it takes. Undefined if it takes seats of the feature itself. */
  readonly takes: SeatsTaken | undefined;
  /** Undefined for a client that trusts any server. */
  readonly licensee: string | undefined;
  readonly licenseId: string | undefined;
  /** The request that this grant answers. */
  request: WantedFeature | undefined;
  /** The newest license that is known to cover it. */
  licensed: Licensed | undefined;
  /** The grant is not held from this time on, by the wall clock, ms; Infinity if its license is permanent. */
  validUntilMs: number;
  /** The last reported activity, monotonic ms; null if the product reports none: then the grant is never idle. */
  activeMs: number | null;
  /** `lost` was emitted, and neither `resumed` nor `ended` since. */
  isLost: boolean;
  /** Final. */
  end: { readonly code: EndReason; readonly note?: string } | null;
}

/** The state of a grant. It certainly holds a seat in `holding`, and in `reconnecting` while `holds` is true. */
export type GrantState = 'holding' | 'reconnecting' | 'lost' | 'ended';

/** With `coverage`, the license's values replace those that the server sent. */
export function newHolding(grant: Omit<WireGrant, 'state' | 'checkoutSeq'>, coverage?: Covered): Holding {
  const { expiresAtMs, takes, vendorData } = coverage ?? grant;
  return {
    id: grant.id,
    feature: grant.feature,
    version: grant.version,
    count: grant.count,
    sinceMs: grant.sinceMs,
    leaseMs: grant.leaseMs,
    reclaim: grant.reclaim,
    expiresAtMs,
    inGrace: coverage === undefined ? (grant.inGrace ?? false) : grant.sinceMs >= (expiresAtMs ?? Infinity),
    overdraft: grant.overdraft ?? false,
    share: coverage !== undefined && coverage.use.share === undefined ? undefined : grant.share,
    takes,
    vendorData,
    licensee: coverage?.licensee,
    licenseId: coverage?.licenseId,
    source: undefined,
    request: undefined,
    licensed: undefined,
    validUntilMs: Infinity,
    activeMs: null,
    isLost: false,
    end: null,
  };
}
